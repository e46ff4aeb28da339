package io.thalweg.cli.apply.file;

import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import io.thalweg.client.api.access.rule.RoleRule;
import io.thalweg.metadata.model.TopicConfig;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.snakeyaml.engine.v2.api.DumpSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Present;
import org.snakeyaml.engine.v2.api.lowlevel.Serialize;
import org.snakeyaml.engine.v2.common.FlowStyle;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Writes a file that {@link DeclarationReader} reads back. Passwords are never written. */
public final class DeclarationWriter {
    /** Kafka's other settings do not accept units. */
    private static final Set<String> WITH_UNITS =
            Set.copyOf(TopicConfig.DEFAULT.everySetting().keySet());

    private record Unit(String suffix, long size) {}

    private static final List<Unit> MILLIS =
            List.of(new Unit("d", 86_400_000), new Unit("h", 3_600_000), new Unit("m", 60_000), new Unit("s", 1_000));
    private static final List<Unit> BYTES =
            List.of(new Unit("GiB", 1 << 30), new Unit("MiB", 1 << 20), new Unit("KiB", 1 << 10));

    private DeclarationWriter() {}

    /** Returns the document as maps, lists and scalars. */
    public static Map<String, Object> tree(Declaration declaration) {
        Map<String, Object> tree = new LinkedHashMap<>();
        Map<String, Object> defaults = new TreeMap<>();
        declaration.topicDefaults().config().values().forEach((key, value) -> defaults.put(key, setting(key, value)));
        tree.put(Declaration.TOPIC_DEFAULTS, defaults);
        tree.put(
                Declaration.TOPICS,
                declaration.topics().stream().map(DeclarationWriter::topic).toList());
        tree.put(
                Declaration.QUEUES,
                declaration.queues().stream()
                        .map(queue -> group(queue.name(), queue.config()))
                        .toList());
        tree.put(
                Declaration.GROUPS,
                declaration.groups().stream()
                        .map(group -> group(group.name(), group.config()))
                        .toList());
        tree.put(
                Declaration.USERS,
                declaration.users().stream().map(DeclarationWriter::user).toList());
        tree.put(Declaration.ACLS, acls(declaration.acls()));
        tree.put(
                Declaration.QUOTAS,
                declaration.quotas().stream().map(entry -> quota(entry.quota())).toList());
        tree.put(
                Declaration.SCHEMAS,
                declaration.schemas().stream().map(DeclarationWriter::schema).toList());
        tree.keySet().retainAll(declaration.sections());
        return tree;
    }

    public static String yaml(Declaration declaration) {
        Map<String, Object> document = tree(declaration);
        DumpSettings settings = DumpSettings.builder()
                .setSchema(new CoreSchema())
                .setUseUnicodeEncoding(YamlText.confusable(document.toString()) == null)
                .setIndicatorIndent(2)
                .setIndentWithIndicator(true)
                .setSplitLines(false)
                .setExplicitEnd(declaration.terminated())
                .build();
        return new Present(settings)
                .emitToString(
                        new Serialize(settings).serializeOne(node(document)).iterator());
    }

    private static Map<String, Object> topic(Declaration.Topic topic) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("name", topic.name());
        entry.put("partitions", topic.spec().partitions());
        entry.put("replicas", topic.spec().replicas());
        putConfig(entry, topic.spec().config());
        return entry;
    }

    private static Map<String, Object> group(String name, Map<String, String> config) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("name", name);
        putConfig(entry, config);
        return entry;
    }

    private static Map<String, Object> schema(Declaration.Schema schema) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("subject", schema.subject());
        if (schema.compatibility() != null) {
            entry.put("compatibility", schema.compatibility().name());
        }
        if (schema.normalize() != null) {
            entry.put("normalize", schema.normalize());
        }
        if (schema.label() != null) {
            entry.put("label", schema.label());
        }
        if (!schema.references().isEmpty()) {
            entry.put(
                    "references",
                    schema.references().stream()
                            .map(DeclarationWriter::reference)
                            .toList());
        }
        if (schema.definition() != null) {
            entry.put("type", schema.definition().type().name());
            entry.put("schema", schema.definition().text().strip() + "\n");
        }
        return entry;
    }

    private static Object reference(Declaration.Reference reference) {
        return reference.label() == null
                ? Json.object("name", reference.name(), "subject", reference.subject(), "version", reference.version())
                : Json.object("name", reference.name(), "label", reference.label());
    }

    private static void putConfig(Map<String, Object> entry, Map<String, String> settings) {
        Map<String, Object> config = new TreeMap<>();
        settings.forEach((key, value) -> config.put(key, setting(key, value)));
        if (!config.isEmpty()) {
            entry.put("config", config);
        }
    }

    /** Returns a setting's value with the largest unit that represents it exactly. */
    public static Object setting(String key, String value) {
        if (!value.matches("0|-?[1-9]\\d{0,14}")) {
            return value;
        }
        long number = Long.parseLong(value);
        if (WITH_UNITS.contains(key) && key.endsWith(".ms")) {
            return withUnit(number, MILLIS);
        }
        return WITH_UNITS.contains(key) && key.endsWith(".bytes") ? withUnit(number, BYTES) : number;
    }

    private static Object withUnit(long number, List<Unit> units) {
        for (Unit unit : units) {
            if (number > 0 && number % unit.size() == 0 && number < 1L << 52) {
                return number / unit.size() + unit.suffix();
            }
        }
        return number;
    }

    private static Map<String, Object> user(Declaration.User user) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("name", user.name());
        if (user.superUser()) {
            entry.put("super", true);
        }
        if (Boolean.TRUE.equals(user.disabled())) {
            entry.put("disabled", true);
        }
        return entry;
    }

    private static List<Map<String, Object>> acls(List<Declaration.Acl> acls) {
        Map<List<Object>, List<AclEntry>> byGranteeAndResource = acls.stream()
                .map(Declaration.Acl::rule)
                .collect(Collectors.groupingBy(
                        rule -> List.of(grantee(rule), rule.resource()), LinkedHashMap::new, Collectors.toList()));
        return byGranteeAndResource.values().stream()
                .map(DeclarationWriter::acl)
                .toList();
    }

    private static Map<String, String> grantee(AclEntry acl) {
        Map<String, String> entry = new LinkedHashMap<>();
        switch (acl) {
            case AccessRule rule -> entry.put("user", rule.user());
            case RoleRule rule -> entry.put("role", rule.role());
        }
        return entry;
    }

    private static Map<String, Object> acl(List<AclEntry> rules) {
        Resource resource = rules.get(0).resource();
        Map<String, Object> entry = new LinkedHashMap<>(grantee(rules.get(0)));
        entry.put(ResourceKeys.of(resource), resource.type() == ResourceType.CLUSTER ? true : resource.name());
        for (Permission permission : Permission.values()) {
            List<String> operations = rules.stream()
                    .filter(rule -> rule.permission() == permission)
                    .map(rule -> Words.of(rule.operation()))
                    .toList();
            if (!operations.isEmpty()) {
                entry.put(Words.of(permission), operations);
            }
        }
        return entry;
    }

    private static Map<String, Object> quota(Quota quota) {
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("user", quota.user());
        entry.put("clientId", quota.clientId());
        entry.values().removeIf(""::equals);
        entry.putAll(limits(quota));
        return entry;
    }

    /** Returns the limits that a quota has, by their keys in the file. */
    public static Map<String, Object> limits(Quota quota) {
        Map<String, Object> limits = new LinkedHashMap<>();
        limits.put("produce", withUnit(quota.produceBytesPerSecond(), BYTES));
        limits.put("consume", withUnit(quota.fetchBytesPerSecond(), BYTES));
        limits.put("connections", (long) quota.connections());
        limits.values().removeIf(limit -> limit.equals(0L));
        return limits;
    }

    private static Node node(Object value) {
        if (value instanceof Map<?, ?> map) {
            List<NodeTuple> entries = map.entrySet().stream()
                    .map(entry -> new NodeTuple(node(entry.getKey()), node(entry.getValue())))
                    .toList();
            return new MappingNode(Tag.MAP, entries, FlowStyle.BLOCK);
        }
        if (value instanceof List<?> list) {
            boolean words = list.stream().allMatch(String.class::isInstance);
            return new SequenceNode(
                    Tag.SEQ,
                    list.stream().map(DeclarationWriter::node).toList(),
                    words ? FlowStyle.FLOW : FlowStyle.BLOCK);
        }
        if (value instanceof String text) {
            // The reader changes tabs and removes comment lines, even within a block.
            if (text.endsWith("\n")
                    && text.lines()
                            .noneMatch(
                                    line -> line.contains("\t") || line.strip().startsWith("#"))) {
                return new ScalarNode(Tag.STR, text, ScalarStyle.LITERAL);
            }
            // Helm reads YAML 1.1, in which these words are booleans, and text such as 1_000 is a number.
            boolean plain =
                    text.matches("[A-Za-z][\\w.,-]*|\\d+([dhms]|[KMG]iB)") && !text.matches("(?i)y|n|yes|no|on|off");
            return new ScalarNode(Tag.STR, text, plain ? ScalarStyle.PLAIN : ScalarStyle.DOUBLE_QUOTED);
        }
        return new ScalarNode(value instanceof Boolean ? Tag.BOOL : Tag.INT, value.toString(), ScalarStyle.PLAIN);
    }
}
