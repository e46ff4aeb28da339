import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A build step that adds the libraries inside the jars to Maven's bill of materials, and writes {@code bom.cdx.json}
 * and {@code THIRD-PARTY.txt}. It fails if a jar, a shaded class, a license or a copyright notice is unaccounted for.
 * The notices that the jars lack are in {@code notices.txt}, beside {@code bundled.txt}.
 *
 * <pre>java -cp 'JARS/*' BillOfMaterials.java MAVEN_BOM OFFLINE_BOM bundled.txt JARS TARGET</pre>
 */
final class BillOfMaterials {
    private static final Pattern CLASSIFIER = Pattern.compile("classifier=([^&]+)");
    private static final Pattern DEPENDENCY = Pattern.compile("([\\w.-]+):([\\w.-]+):(?:jar|bundle):(\\S+)");
    private static final Pattern SHADED = Pattern.compile("/(shaded?|third_?party|repackaged|vendor)/.*\\.class$");
    private static final Pattern NOTICE = Pattern.compile("(?i)(licen[cs]e|notice|copying)[^/]*(?<!\\.class)$");

    /** The licenses whose standard text suffices, because it names no copyright holder that must be reproduced. */
    private static final Set<String> STANDARD_TEXT_SUFFICES = Set.of("Apache-2.0", "CC0-1.0", "MIT-0");

    /** A line of {@code bundled.txt}. */
    private record Rule(Pattern entry, String license, String name) {}

    private final List<Rule> rules;
    private final Map<String, String> noticeByLibrary = new TreeMap<>();
    private final Set<String> libraries = new TreeSet<>();
    private final Set<String> problems = new TreeSet<>();
    private final StringBuilder list = new StringBuilder();

    /** Each distinct license or notice, with the places that it comes from. */
    private final Map<String, Set<String>> texts = new LinkedHashMap<>();

    private BillOfMaterials(Path rulesFile) throws IOException {
        rules = Files.readAllLines(rulesFile).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.split(" +"))
                .map(fields -> new Rule(Pattern.compile(fields[0]), fields[1], fields[2]))
                .toList();
        String[] sections = Files.readString(rulesFile.resolveSibling("notices.txt")).split("(?m)^== ");
        for (int i = 1; i < sections.length; i++) {
            String[] namesAndText = sections[i].split("\\R", 2);
            for (String library : namesAndText[0].split(" ")) {
                noticeByLibrary.put(library, namesAndText[1]);
            }
        }
    }

    public static void main(String[] args) throws IOException {
        // In offline mode, Maven's bill of materials is missing, or is that of an earlier build.
        Path source = Path.of(args[Boolean.getBoolean("maven.offline") ? 1 : 0]);
        if (!Files.exists(source)) {
            fail(source + " is missing; build thalweg-cli with -Pdist");
        }
        JsonNode bom = JsonMapper.shared().readTree(source);
        var bill = new BillOfMaterials(Path.of(args[2]));
        bill.complete(bom, Path.of(args[3]));
        if (!bill.problems.isEmpty()) {
            fail(String.join("\n", bill.problems));
        }
        JsonMapper.shared().writerWithDefaultPrettyPrinter().writeValue(Path.of(args[4], "bom.cdx.json"), bom);
        Files.writeString(Path.of(args[4], "THIRD-PARTY.txt"), bill.thirdParty());
    }

    private static void fail(String message) {
        System.err.println(message);
        System.exit(1);
    }

    private void complete(JsonNode bom, Path jars) throws IOException {
        // Scanners read only the list of components, which lacks the jar of the main component.
        ObjectNode main = (ObjectNode) bom.at("/metadata/component");
        bom.withArrayProperty("components").add(main.deepCopy().put("bom-ref", fileOf(main)));
        main.remove(List.of("hashes", "licenses"));

        Map<String, ObjectNode> components = new TreeMap<>();
        bom.get("components").forEach(component -> components.put(fileOf(component), (ObjectNode) component));
        try (Stream<Path> files = Files.list(jars)) {
            for (Path jar : files.sorted().toList()) {
                ObjectNode component = components.remove(jar.getFileName().toString());
                if (component == null) {
                    problems.add(jar + " is not in Maven's bill of materials; build again with -Pdist");
                } else {
                    describe(jar, component);
                }
            }
        }
        components.keySet().forEach(file -> problems.add(file + " is not in " + jars + "; build again with -Pdist"));
        noticeByLibrary.forEach((library, text) -> {
            addText(text, "The notice of " + library);
            if (!libraries.contains(library)) {
                problems.add("no jar contains " + library + "; remove it from notices.txt");
            }
        });
    }

    private static String fileOf(JsonNode component) {
        Matcher classifier = CLASSIFIER.matcher(component.get("purl").asString());
        return component.get("name").asString() + "-" + component.get("version").asString()
                + (classifier.find() ? "-" + classifier.group(1) : "") + ".jar";
    }

    private void describe(Path jar, ObjectNode component) throws IOException {
        String file = jar.getFileName().toString();
        // StripNatives changes the jars, so the hashes would not hold for every package.
        component.remove("hashes");
        component.putObject("evidence").putArray("occurrences").addObject().put("location", file);
        list.append('\n').append(file).append('\n');
        addLicenses(file, component);
        try (var zip = new ZipFile(jar.toFile())) {
            List<String> entries = zip.stream().map(ZipEntry::getName).sorted().toList();
            for (String entry : entries) {
                if (NOTICE.matcher(entry).find()) {
                    addText(read(zip, entry), file + ": " + entry);
                }
                if (SHADED.matcher(entry).find()
                        && rules.stream().noneMatch(rule -> rule.entry().matcher(entry).find())) {
                    problems.add(file + " shades " + Path.of(entry).getParent() + "; add the library to bundled.txt");
                }
            }
            Map<String, String> declared = declaredVersions(zip, entries);
            for (Rule rule : rules) {
                find(rule, entries, declared).forEach((name, version) -> addBundled(component, name, version, rule));
            }
            List<String> notices = entries.stream().filter(NOTICE.asPredicate()).toList();
            requireNotice(component, !notices.isEmpty());
            for (JsonNode bundled : component.path("components")) {
                String name = bundled.get("name").asString();
                requireNotice(bundled, notices.stream().anyMatch(path -> path.toLowerCase(Locale.ROOT).contains(name)));
            }
        }
    }

    private void requireNotice(JsonNode library, boolean inJar) {
        String name = library.get("name").asString();
        libraries.add(name);
        boolean required = library.path("licenses")
                .valueStream()
                .anyMatch(choice -> !STANDARD_TEXT_SUFFICES.contains(choice.at("/license/id").asString("")));
        if (required && !inJar && !noticeByLibrary.containsKey(name)) {
            problems.add(name + " has no copyright notice in its jar; add the notice and the license to notices.txt");
        }
    }

    private void addLicenses(String file, ObjectNode component) {
        if (component.path("licenses").isEmpty()) {
            problems.add("the pom of " + file + " names no license");
        }
        for (JsonNode choice : component.path("licenses")) {
            JsonNode license = choice.path("license");
            // JLine's pom links to BSD-3-Clause, under a name that the plugin takes for BSD-4-Clause.
            if (file.startsWith("jline-") && license.path("id").asString("").equals("BSD-4-Clause")) {
                ((ObjectNode) license).removeAll().put("id", "BSD-3-Clause");
            }
            String name = Stream.of(choice.path("expression"), license.path("id"), license.path("name"))
                    .map(node -> node.asString(""))
                    .collect(Collectors.joining());
            list.append(("  " + name + " " + license.path("url").asString("")).stripTrailing()).append('\n');
            if (license.has("text")) {
                String encoded = ((ObjectNode) license).remove("text").get("content").asString();
                addText(new String(Base64.getDecoder().decode(encoded), UTF_8), "The standard text of " + name);
            }
        }
        for (JsonNode reference : component.path("externalReferences")) {
            if (reference.get("type").asString().equals("website")) {
                list.append("  from ").append(reference.get("url").asString()).append('\n');
            }
        }
    }

    /** The artifacts that a jar's metadata names. The jar need not contain all of them. */
    private static Map<String, String> declaredVersions(ZipFile zip, List<String> entries) throws IOException {
        Map<String, String> versions = new TreeMap<>();
        for (String entry : entries) {
            if (entry.equals("META-INF/DEPENDENCIES")) {
                DEPENDENCY
                        .matcher(read(zip, entry))
                        .results()
                        .forEach(each -> versions.put("maven/" + each.group(1) + "/" + each.group(2), each.group(3)));
            } else if (entry.endsWith("/pom.properties")) {
                var pom = new Properties();
                pom.load(new StringReader(read(zip, entry)));
                versions.put("maven/" + pom.get("groupId") + "/" + pom.get("artifactId"), pom.getProperty("version"));
            }
        }
        return versions;
    }

    /** The libraries of a rule that a jar contains, with their versions. An unknown version is empty. */
    private Map<String, String> find(Rule rule, List<String> entries, Map<String, String> declared) {
        Matcher match = rule.entry().matcher("");
        if (entries.stream().noneMatch(entry -> match.reset(entry).find())) {
            return Map.of();
        }
        if (match.groupCount() > 0) {
            return Map.of(rule.name(), match.group(1).replace('_', '.'));
        }
        String[] parts = rule.name().split("[@*]");
        if (parts.length > 1) {
            return Map.of(parts[0], Objects.requireNonNull(System.getProperty(parts[1]), parts[1] + " is not set"));
        }
        if (!rule.name().endsWith("*")) {
            return Map.of(rule.name(), declared.getOrDefault(rule.name(), ""));
        }
        Map<String, String> found = new TreeMap<>(declared);
        found.keySet().removeIf(name -> !name.startsWith(parts[0]));
        if (found.isEmpty()) {
            problems.add("a jar has " + rule.entry() + ", but declares no " + rule.name() + "; name it in bundled.txt");
        }
        return found;
    }

    private void addBundled(ObjectNode jar, String name, String version, Rule rule) {
        if (jar.get("purl").asString().startsWith("pkg:" + name + "@")) {
            return;
        }
        String[] parts = name.split("/");
        String purl = "pkg:" + name + (version.isEmpty() ? "" : "@" + version);
        ObjectNode library = jar.withArrayProperty("components").addObject().put("type", "library");
        if (parts.length > 2) {
            library.put("group", parts[1]);
        }
        library.put("name", parts[parts.length - 1]).put("purl", purl);
        if (!version.isEmpty()) {
            library.put("version", version);
        }
        library.putArray("licenses").addObject().putObject("license").put("id", rule.license());
        list.append("  contains ").append(purl).append(": ").append(rule.license()).append('\n');
    }

    private void addText(String text, String origin) {
        texts.computeIfAbsent(text.replace("\r", "").strip(), key -> new TreeSet<>()).add(origin);
    }

    private String thirdParty() {
        List<String> sections = new ArrayList<>();
        sections.add("""
                Third-party licenses

                This file lists each jar of Thalweg with its licenses and the libraries that it contains. The license
                texts and the notices follow the list. For the identifiers, see https://spdx.org/licenses/.

                HdrHistogram, Logback and RocksDB offer a choice between the licenses that are listed for them.
                """ + list);
        texts.forEach((text, origins) -> sections.add(String.join("\n", origins) + "\n\n" + text + "\n"));
        return String.join("\n" + "=".repeat(100) + "\n", sections);
    }

    private static String read(ZipFile zip, String entry) throws IOException {
        try (InputStream in = zip.getInputStream(zip.getEntry(entry))) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
