package io.thalweg.cli.mirror.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.cli.copy.SchemaSource.VersionKey;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads another registry subject by subject, because not every implementation has {@code GET /schemas}. A version is
 * downloaded once, and stays in memory. For one thread.
 */
final class RegistryReader {

    private static final int MAX_REFERENCE_DEPTH = 64;
    private static final int MAX_LIST_ENTRIES = 1_000_000;

    /** A server may limit the length of a list, so one of this length is checked for a further page. */
    private static final int MIN_TRUNCATED_ENTRIES = 100;

    private record Subject(SubjectSummary settings, List<SchemaVersion> versions) {}

    private final Function<String, @Nullable Object> get;
    private final Predicate<String> selected;
    private final boolean withoutRules;
    private final Consumer<String> notes;
    private final Map<VersionKey, SchemaVersion> downloaded = new ConcurrentHashMap<>();
    private final Map<Integer, UUID> guids = new ConcurrentHashMap<>();
    private final Map<String, Boolean> normalize = new ConcurrentHashMap<>();

    /** @param get returns the JSON at a path, or null if there is none; it is called from several threads */
    RegistryReader(
            Function<String, @Nullable Object> get,
            Predicate<String> selected,
            boolean withoutRules,
            Consumer<String> notes) {
        this.withoutRules = withoutRules;
        this.get = get;
        this.selected = selected;
        this.notes = notes;
    }

    /** Returns the selected subjects, and the versions that they reference. */
    SchemaSource.Part read() {
        normalize.clear();
        Set<String> names = list("/subjects?deleted=true", String.class);
        if (names.isEmpty() && get.apply("/subjects") == null) {
            throw RegistryConnection.unexpected("the registry has no path /subjects");
        }
        List<String> chosen = names.stream().filter(selected).toList();
        Map<String, Subject> subjects = new TreeMap<>();
        List<Subject> found = Workers.map(chosen, this::subject);
        found.forEach(subject -> subjects.put(subject.settings().subject(), subject));
        Map<VersionKey, SchemaVersion> ordered = new LinkedHashMap<>();
        found.stream()
                .flatMap(subject -> subject.versions().stream())
                .sorted(Comparator.comparingInt(SchemaVersion::id))
                .forEach(version -> addAfterReferences(version, subjects, ordered, 0));
        downloaded.keySet().retainAll(ordered.keySet());
        guids.keySet()
                .retainAll(ordered.values().stream().map(SchemaVersion::id).collect(Collectors.toSet()));
        List<SubjectSummary> settings = new ArrayList<>();
        settings.add(SubjectSummary.forImport(
                SchemaAdmin.GLOBAL, readConfig(SchemaAdmin.GLOBAL, "the global configuration"), null, 0));
        subjects.values().forEach(subject -> settings.add(subject.settings()));
        int highestId =
                ordered.values().stream().mapToInt(SchemaVersion::id).max().orElse(0);
        return new SchemaSource.Part(
                List.copyOf(ordered.values()), settings, highestId, new SchemaExtras(normalize, guids, Set.of()));
    }

    boolean hasId(int id) {
        try {
            return get.apply("/schemas/ids/" + id) != null;
        } catch (CommandFailure e) {
            if (!e.reason().equals("FORBIDDEN")) {
                throw e;
            }
            // The data may only resemble an id, so this must not stop the mirror.
            notes.accept("a record may have a schema that is not copied: " + e.getMessage());
            return false;
        }
    }

    /** A subject that is deleted permanently can start again at version 1, with another schema. */
    void forgetVersions() {
        downloaded.clear();
    }

    private void addAfterReferences(
            SchemaVersion version, Map<String, Subject> subjects, Map<VersionKey, SchemaVersion> ordered, int depth) {
        if (ordered.containsKey(VersionKey.of(version))) {
            return;
        }
        if (depth > MAX_REFERENCE_DEPTH) {
            throw unsupported(describe(VersionKey.of(version)) + " has circular or too deeply nested references");
        }
        for (VersionKey key : VersionKey.referencedBy(version)) {
            Subject known = subjects.get(key.subject());
            if (known == null || known.settings().highestVersion() < key.version()) {
                known = subject(key.subject());
                subjects.put(key.subject(), known);
            }
            SchemaVersion referenced = known.versions().stream()
                    .filter(each -> each.version() == key.version())
                    .findFirst()
                    .orElseThrow(() -> unsupported(describe(VersionKey.of(version)) + " references " + describe(key)
                            + ", which the registry does not have"));
            addAfterReferences(referenced, subjects, ordered, depth + 1);
        }
        ordered.put(VersionKey.of(version), version);
    }

    private Subject subject(String name) {
        if (name.startsWith(":.")) {
            throw unsupported("subject " + Words.printable(name) + " is in a context, which Thalweg does not support");
        }
        // In this order, a version that is registered in between does not appear to be deleted.
        Set<Long> all = new TreeSet<>(list(versionsPath(name) + "?deleted=true", Long.class));
        Set<Long> live = list(versionsPath(name) + "?deleted=false", Long.class);
        List<SchemaVersion> versions = new ArrayList<>();
        int highest = 0;
        for (Long number : all) {
            highest = number(number);
            var key = new VersionKey(name, highest);
            SchemaVersion version = downloaded.containsKey(key) ? downloaded.get(key) : download(key);
            if (version != null) {
                downloaded.put(key, version);
                versions.add(new SchemaVersion(name, highest, version.id(), version.schema(), !live.contains(number)));
            }
        }
        Compatibility level = readConfig(name, "the configuration of subject " + Words.printable(name));
        return new Subject(SubjectSummary.forImport(name, level, null, highest), versions);
    }

    private @Nullable SchemaVersion download(VersionKey key) {
        Object response = get.apply(versionsPath(key.subject()) + "/" + key.version() + "?deleted=true");
        if (response == null) {
            notes.accept(describe(key) + " is not copied, because the registry lists it but does not return it");
            return null;
        }
        Map<?, ?> json = as(Map.class, response);
        checkFeatures(json, describe(key));
        List<SchemaReference> references = new ArrayList<>();
        if (json.get("references") != null) {
            for (Object each : as(List.class, json.get("references"))) {
                Map<?, ?> reference = as(Map.class, each);
                references.add(new SchemaReference(
                        as(String.class, reference.get("name")),
                        as(String.class, reference.get("subject")),
                        number(reference.get("version"))));
            }
        }
        if (json.get("guid") instanceof String text) {
            guids.put(number(json.get("id")), guid(text));
        }
        Object type = json.get("schemaType");
        var schema = new SchemaDefinition(
                type == null ? SchemaType.AVRO : constant(SchemaType.values(), type, describe(key)),
                as(String.class, json.get("schema")),
                references);
        return new SchemaVersion(key.subject(), key.version(), number(json.get("id")), schema, false);
    }

    private static UUID guid(String text) {
        try {
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            throw RegistryConnection.unexpected("the registry returned a GUID that is not a UUID");
        }
    }

    /** Records the setting {@code normalize}, and returns the level. */
    private @Nullable Compatibility readConfig(String subject, String owner) {
        Object response = get.apply(subject.equals(SchemaAdmin.GLOBAL) ? "/config" : "/config/" + encode(subject));
        Map<?, ?> json = response == null ? Map.of() : as(Map.class, response);
        checkFeatures(json, owner);
        if (json.get("normalize") instanceof Boolean value) {
            normalize.put(subject, value);
        }
        Object level = json.get("compatibilityLevel");
        return level == null ? null : constant(Compatibility.values(), level, owner);
    }

    /** Without its rules, a serializer would write fields unencrypted, so rules stop the mirror by default. */
    private void checkFeatures(Map<?, ?> json, String owner) {
        if (Stream.of("ruleSet", "defaultRuleSet", "overrideRuleSet").anyMatch(name -> hasContent(json.get(name)))) {
            if (!withoutRules) {
                throw unsupported(owner
                        + " has a ruleSet, which Thalweg does not support"
                        + " (if no client needs the rules, add --without-rules)");
            }
            notes.accept(owner
                    + " is copied without its rules, so clients no longer encrypt, decrypt, check or migrate its data");
        }
        Stream.of("metadata", "defaultMetadata", "overrideMetadata", "alias", "compatibilityGroup")
                .filter(name -> hasContent(json.get(name)))
                .forEach(name ->
                        notes.accept(owner + " is copied without '" + name + "', which Thalweg does not store"));
    }

    private static boolean hasContent(@Nullable Object json) {
        return json instanceof Map<?, ?> map
                ? map.values().stream().anyMatch(RegistryReader::hasContent)
                : json != null && !List.of(false, "", List.of()).contains(json);
    }

    private <T> Set<T> list(String path, Class<T> type) {
        Set<T> entries = new LinkedHashSet<>();
        int before;
        do {
            before = entries.size();
            if (before > MAX_LIST_ENTRIES) {
                throw RegistryConnection.unexpected(path + " has more than " + MAX_LIST_ENTRIES + " entries");
            }
            Object response = get.apply(before == 0 ? path : path + "&offset=" + before);
            List<?> page = response == null ? List.of() : as(List.class, response);
            page.forEach(entry -> entries.add(as(type, entry)));
        } while (entries.size() - before >= MIN_TRUNCATED_ENTRIES);
        return entries;
    }

    private static <T extends Enum<T>> T constant(T[] known, Object name, String owner) {
        return Stream.of(known)
                .filter(constant -> constant.name().equals(name))
                .findFirst()
                .orElseThrow(() -> unsupported(
                        owner + " uses " + Words.printable(name.toString()) + ", which Thalweg does not support"));
    }

    private static int number(@Nullable Object json) {
        long number = as(Long.class, json);
        if (number != (int) number) {
            throw RegistryConnection.unexpected("the registry returned an id or a version that exceeds 32 bits");
        }
        return (int) number;
    }

    private static <T> T as(Class<T> type, @Nullable Object json) {
        if (!type.isInstance(json)) {
            throw RegistryConnection.unexpected(
                    "a response of the registry lacks a field, or has one of the wrong type");
        }
        return requireNonNull(type.cast(json));
    }

    private static String versionsPath(String subject) {
        return "/subjects/" + encode(subject) + "/versions";
    }

    private static String encode(String subject) {
        return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }

    private static String describe(VersionKey key) {
        return "version " + key.version() + " of subject " + Words.printable(key.subject());
    }

    private static CommandFailure unsupported(String problem) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "SCHEMA_INVALID",
                problem,
                "skip the subject or its topic with --exclude, or keep using that registry and omit --from-registry");
    }
}
