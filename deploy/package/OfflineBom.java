import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A build step that lists the jars of the distribution and their licenses, from the poms in the local repository. Maven
 * skips the CycloneDX plugin in offline mode, so {@code BillOfMaterials} then reads this list instead. The license
 * identifiers and texts come from the plugin's library. Unlike the plugin's list, this one has no dependency graph.
 *
 * <pre>java -cp 'JARS/*' OfflineBom.java ROOT_POM VERSION REPOSITORY DEPENDENCY_LIST CYCLONEDX_JAR OUTPUT</pre>
 */
final class OfflineBom {
    private static final String OWN_GROUP = "io.thalweg";

    /** A line of {@code dependency:list}: the group, name, optional classifier, and version. */
    private static final Pattern DEPENDENCY =
            Pattern.compile("([\\w.-]+):([\\w.-]+):jar:(?:([\\w.-]+):)?([\\w.+-]+):(?:compile|runtime)");

    private final Path rootPom;
    private final Path repository;
    private final ZipFile cyclonedx;

    /** SPDX identifiers and expressions, by the {@link #normalize normalized} names and URLs of their licenses. */
    private final Map<String, String> spdxByAlias = new HashMap<>();

    private OfflineBom(Path rootPom, Path repository, ZipFile cyclonedx) throws IOException {
        this.rootPom = rootPom;
        this.repository = repository;
        this.cyclonedx = cyclonedx;
        for (JsonNode license : json("licenses/licenses.json").get("licenses")) {
            if (!license.get("isDeprecatedLicenseId").asBoolean()) {
                String id = license.get("licenseId").asString();
                addAliases(id, List.of(license.get("licenseId"), license.get("name")));
                addAliases(id, license.path("seeAlso"));
            }
        }
        for (JsonNode mapping : json("license-mapping.json")) {
            addAliases(mapping.get("exp").asString(), mapping.get("names"));
        }
    }

    public static void main(String[] args) throws Exception {
        ObjectNode bom = JsonMapper.shared().createObjectNode();
        bom.put("bomFormat", "CycloneDX").put("specVersion", "1.6").put("version", 1);
        try (var cyclonedx = new ZipFile(args[4])) {
            var poms = new OfflineBom(Path.of(args[0]), Path.of(args[2]), cyclonedx);
            ObjectNode main = poms.component(OWN_GROUP, "thalweg-cli", args[1], "");
            bom.putObject("metadata").set("component", main.put("type", "application"));
            ArrayNode components = bom.putArray("components");
            String dependencies = Files.readString(Path.of(args[3]));
            for (MatchResult jar : DEPENDENCY.matcher(dependencies).results().toList()) {
                String qualifier = jar.group(3) == null ? "" : "classifier=" + jar.group(3) + "&";
                components.add(poms.component(jar.group(1), jar.group(2), jar.group(4), qualifier));
            }
        }
        JsonMapper.shared().writeValue(Path.of(args[5]), bom);
    }

    private ObjectNode component(String group, String name, String version, String qualifier) throws Exception {
        String purl = "pkg:maven/" + group + "/" + name + "@" + version + "?" + qualifier + "type=jar";
        ObjectNode component = JsonMapper.shared().createObjectNode();
        component.put("type", "library").put("bom-ref", purl).put("purl", purl);
        component.put("group", group).put("name", name).put("version", version);
        // The modules of this build are not in the repository, and inherit the license of the root.
        Element pom = parse(group.equals(OWN_GROUP) ? rootPom : pomFile(group, name, version));
        ArrayNode licenses = component.putArray("licenses");
        for (Element license : inherited(pom, "licenses").map(all -> children(all, "license")).orElse(List.of())) {
            addLicense(licenses.addObject(), text(license, "name"), text(license, "url"));
        }
        inherited(pom, "url")
                .map(url -> url.getTextContent().strip())
                .filter(url -> !url.isEmpty() && !url.contains("${"))
                .ifPresent(url -> component
                        .putArray("externalReferences")
                        .addObject()
                        .put("type", "website")
                        .put("url", url));
        return component;
    }

    private void addLicense(ObjectNode choice, String name, String url) throws IOException {
        String spdx = spdxByAlias.getOrDefault(normalize(name), spdxByAlias.getOrDefault(normalize(url), ""));
        if (spdx.contains(" ")) {
            choice.put("expression", spdx);
            return;
        }
        ObjectNode license = choice.putObject("license");
        if (spdx.isEmpty()) {
            license.put("name", name);
        } else {
            license.put("id", spdx);
            String text = Base64.getEncoder().encodeToString(read("licenses/" + spdx + ".txt"));
            license.putObject("text").put("encoding", "base64").put("content", text);
        }
        if (!url.isEmpty()) {
            license.put("url", url);
        }
    }

    private void addAliases(String spdx, Iterable<JsonNode> aliases) {
        aliases.forEach(alias -> spdxByAlias.putIfAbsent(normalize(alias.asString()), spdx));
    }

    private static String normalize(String nameOrUrl) {
        return nameOrUrl.toLowerCase(Locale.ROOT).replaceFirst("^https?://", "");
    }

    /** Returns the element of a pom, or else that of its nearest parent. */
    private Optional<Element> inherited(Element pom, String name) throws Exception {
        Optional<Element> own = children(pom, name).stream().findFirst();
        List<Element> parents = children(pom, "parent");
        if (own.isPresent() || parents.isEmpty()) {
            return own;
        }
        Element parent = parents.get(0);
        return inherited(
                parse(pomFile(text(parent, "groupId"), text(parent, "artifactId"), text(parent, "version"))), name);
    }

    private Path pomFile(String group, String name, String version) {
        return repository.resolve(Path.of(group.replace('.', '/'), name, version, name + "-" + version + ".pom"));
    }

    private static Element parse(Path pom) throws Exception {
        DocumentBuilderFactory factory = DocumentBuilderFactory.newDefaultInstance();
        factory.setFeature("http://apache.org/xml/features/disallow-doctype-decl", true);
        return factory.newDocumentBuilder().parse(pom.toFile()).getDocumentElement();
    }

    private static List<Element> children(Element parent, String name) {
        List<Element> found = new ArrayList<>();
        for (Node node = parent.getFirstChild(); node != null; node = node.getNextSibling()) {
            if (node instanceof Element child && child.getTagName().equals(name)) {
                found.add(child);
            }
        }
        return found;
    }

    private static String text(Element parent, String name) {
        List<Element> found = children(parent, name);
        return found.isEmpty() ? "" : found.get(0).getTextContent().strip();
    }

    private JsonNode json(String name) throws IOException {
        return JsonMapper.shared().readTree(read(name));
    }

    private byte[] read(String name) throws IOException {
        ZipEntry entry = cyclonedx.getEntry(name);
        if (entry == null) {
            throw new IOException(cyclonedx.getName() + " has no " + name);
        }
        try (InputStream in = cyclonedx.getInputStream(entry)) {
            return in.readAllBytes();
        }
    }
}
