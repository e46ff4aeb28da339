package io.thalweg.cli.apply.file;

import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.cli.quota.QuotaEntity;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.cli.value.Limits;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.metadata.model.GroupSetting;
import io.thalweg.metadata.model.SchemaValidation;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicConfigParse;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.TopicLimits;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.model.access.UserNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Reads a file, and reports every error that can be found without a cluster. */
public final class DeclarationReader {
    private static final List<String> SECTIONS = List.of(
            Declaration.TOPICS,
            Declaration.QUEUES,
            Declaration.USERS,
            Declaration.ACLS,
            Declaration.QUOTAS,
            Declaration.GROUPS,
            Declaration.SCHEMAS,
            Declaration.TOPIC_DEFAULTS);
    private static final List<String> TOPIC_KEYS = List.of("name", "partitions", "replicas", "config");
    private static final List<String> QUEUE_KEYS = List.of("name", "config");
    private static final int MAX_GROUP_BYTES = 249;
    private static final List<String> USER_KEYS =
            List.of("name", "super", "disabled", PasswordReader.FILE, PasswordReader.VARIABLE);
    private static final List<String> QUOTA_KEYS = List.of("user", "clientId", "produce", "consume", "connections");

    private final Problems problems;
    private final PasswordReader passwords;
    private final List<Declaration.Topic> topics = new ArrayList<>();
    private final List<Declaration.Queue> queues = new ArrayList<>();
    private final List<Declaration.Group> groups = new ArrayList<>();
    private final List<Declaration.User> users = new ArrayList<>();
    private final List<Declaration.Acl> acls = new ArrayList<>();
    private final List<Declaration.UserQuota> quotas = new ArrayList<>();
    private final Set<String> sections = new HashSet<>();
    private final Map<String, Integer> firstLines = new HashMap<>();

    private DeclarationReader(Problems problems, PasswordReader passwords) {
        this.problems = problems;
        this.passwords = passwords;
    }

    /**
     * Reads a file. The result is usable only if no error was added to {@code problems}. After a syntax error, this
     * method throws their failure.
     *
     * @param directory the base of relative paths in the file
     */
    public static Declaration read(InputStream in, Path directory, Map<String, String> environment, Problems problems)
            throws IOException {
        var text = new YamlText(in.readNBytes(YamlText.MAX_BYTES + 1), problems);
        return new DeclarationReader(problems, new PasswordReader(directory, environment))
                .read(text, new SchemaReader(directory, problems));
    }

    private Declaration read(YamlText text, SchemaReader schemas) {
        Fields root = Fields.of(text.document(), SECTIONS, problems);
        section(root, Declaration.TOPICS, TOPIC_KEYS, this::topic);
        section(root, Declaration.QUEUES, QUEUE_KEYS, this::queue);
        section(root, Declaration.GROUPS, QUEUE_KEYS, this::group);
        section(root, Declaration.USERS, USER_KEYS, this::user);
        section(root, Declaration.ACLS, AclReader.KEYS, this::acl);
        section(root, Declaration.QUOTAS, QUOTA_KEYS, this::quota);
        section(root, Declaration.SCHEMAS, SchemaReader.KEYS, schemas::read);
        Declaration.Defaults defaults = topicDefaults(root);
        if (!problems.isEmpty()) {
            // The cluster, which may be newer than this command, decides about settings. It is not asked about an
            // invalid file, so this check completes the report.
            topics.forEach(this::checkSettings);
        }
        return new Declaration(
                topics,
                queues,
                users,
                acls,
                quotas,
                sections,
                text.isTerminated(),
                groups,
                schemas.entries(),
                defaults);
    }

    private Declaration.Defaults topicDefaults(Fields root) {
        Node node = root.node(Declaration.TOPIC_DEFAULTS);
        if (node == null) {
            return Declaration.Defaults.NONE;
        }
        sections.add(Declaration.TOPIC_DEFAULTS);
        Fields settings = Fields.of(node, List.of(), problems);
        TopicDefaults defaults = TopicDefaults.NONE;
        for (String key : settings.keys()) {
            List<String> values = settings.texts(key);
            try {
                String name = TopicDefaults.settingOf(key);
                if (defaults.values().containsKey(name)) {
                    settings.invalid(key, name + " and its alias are both set; remove one of them");
                } else if (!values.isEmpty()) {
                    defaults = defaults.changed(Map.of(name, accepted(name, String.join(",", values))), List.of());
                }
            } catch (IllegalArgumentException e) {
                settings.invalid(key, String.valueOf(e.getMessage()));
            }
        }
        return new Declaration.Defaults(root.line(Declaration.TOPIC_DEFAULTS), defaults);
    }

    private void section(Fields root, String key, List<String> entryKeys, Consumer<Fields> reader) {
        Node node = root.node(key);
        if (node instanceof SequenceNode list) {
            sections.add(key);
            list.getValue().forEach(entry -> reader.accept(Fields.of(entry, entryKeys, problems)));
        } else if (node != null) {
            root.invalid(key, "'" + key + "' must be a list; start each entry with `- " + entryKeys.get(0) + ":`");
        }
    }

    private void topic(Fields entry) {
        String name = entry.required("name");
        if (name != null) {
            String problem = TopicNames.problem(name, false);
            if (problem != null) {
                entry.invalid("name", problem);
            }
            requireUnique("topic '" + name + "'", entry);
        }
        Map<String, Integer> lines = new HashMap<>();
        Map<String, String> config = new HashMap<>();
        Node node = entry.node("config");
        if (node != null) {
            Fields settings = Fields.of(node, List.of(), problems);
            for (String key : settings.keys()) {
                List<String> values = settings.texts(key);
                if (!values.isEmpty()) {
                    String setting = SchemaValidation.canonicalName(key);
                    if (config.put(setting, accepted(key, String.join(",", values))) != null) {
                        settings.invalid(key, setting + " and its alias are both set; remove one of them");
                    }
                    lines.put(setting, settings.line(key));
                }
            }
        }
        entry.keys().forEach(key -> lines.putIfAbsent(key, entry.line(key)));
        var spec = new NewTopic(
                Objects.requireNonNullElse(name, ""),
                entry.count("partitions", TopicLimits.MAX_PARTITIONS),
                entry.count("replicas", TopicLimits.MAX_REPLICAS),
                config);
        topics.add(new Declaration.Topic(entry.line(), spec, lines));
    }

    /** Returns a spelling of the value that brokers accept. */
    private static String accepted(String key, String value) {
        return switch (key) {
            case TopicConfig.CLEANUP_POLICY, TopicConfig.DURABILITY -> value.toLowerCase(Locale.ROOT);
            // Kafka's users write the largest long for "unlimited".
            case TopicConfig.RETENTION_MS, TopicConfig.RETENTION_BYTES -> value.matches("[1-9]\\d{18}") ? "-1" : value;
            default -> value;
        };
    }

    private void queue(Fields entry) {
        Map<String, String> config = groupConfig(
                entry, (key, value) -> ShareSettingCatalogue.require(key).normalize(value));
        String name = groupName(entry, "queue");
        if (name != null) {
            queues.add(new Declaration.Queue(entry.line(), name, config));
        }
    }

    private void group(Fields entry) {
        Map<String, String> config =
                groupConfig(entry, (key, value) -> GroupSetting.require(key).normalize(value));
        String name = groupName(entry, "group");
        if (name != null) {
            groups.add(new Declaration.Group(entry.line(), name, config));
        }
    }

    private Map<String, String> groupConfig(Fields entry, BinaryOperator<String> normalizer) {
        Map<String, String> config = new HashMap<>();
        Node node = entry.node("config");
        if (node != null) {
            Fields settings = Fields.of(node, List.of(), problems);
            for (String key : settings.keys()) {
                String value = settings.text(key);
                try {
                    if (value != null) {
                        config.put(key, normalizer.apply(key, value));
                    }
                } catch (ShareException | IllegalArgumentException e) {
                    settings.invalid(key, String.valueOf(e.getMessage()));
                }
            }
        }
        return config;
    }

    private @Nullable String groupName(Fields entry, String kind) {
        String name = entry.required("name");
        if (name != null) {
            if (!name.matches("\\P{Cc}+") || name.getBytes(StandardCharsets.UTF_8).length > MAX_GROUP_BYTES) {
                entry.invalid(
                        "name", "a " + kind + " name has 1 to " + MAX_GROUP_BYTES + " bytes and no control characters");
            }
            requireUnique(kind + " '" + name + "'", entry);
        }
        return name;
    }

    private void checkSettings(Declaration.Topic topic) {
        topic.spec().config().forEach((key, value) -> {
            if (TopicConfig.parse(Map.of(key, value)) instanceof TopicConfigParse.Invalid invalid) {
                problems.invalid(topic.lineOf(key), invalid.problem().message());
            }
        });
    }

    private void user(Fields entry) {
        String name = userName(entry, "name", false);
        boolean superUser = Boolean.TRUE.equals(entry.bool("super"));
        Boolean disabled = entry.bool("disabled");
        String password = passwords.read(entry);
        if (name != null) {
            requireUnique("user '" + name + "'", entry);
            users.add(new Declaration.User(entry.line(), name, superUser, disabled, password));
        }
    }

    private void acl(Fields entry) {
        String user = entry.keys().contains("user") ? userName(entry, "user", true) : null;
        for (AclEntry rule : AclReader.read(entry, user)) {
            requireUnique((user == null ? "role ACL `" : "ACL `") + RuleView.line(rule) + "`", entry);
            acls.add(new Declaration.Acl(entry.line(), rule));
        }
    }

    private void quota(Fields entry) {
        String clientId = Objects.requireNonNullElse(entry.parsed("clientId", DeclarationReader::clientId), "");
        boolean allUsers = entry.keys().contains("clientId") && !entry.keys().contains("user");
        String user = allUsers ? "" : userName(entry, "user", true);
        long produce = Objects.requireNonNullElse(entry.parsed("produce", DeclarationReader::rate), 0L);
        long consume = Objects.requireNonNullElse(entry.parsed("consume", DeclarationReader::rate), 0L);
        int connections = Objects.requireNonNullElse(entry.parsed("connections", Limits::connections), 0);
        if (connections != 0 && !clientId.isEmpty()) {
            entry.invalid("connections", "a quota by client id cannot limit connections; set that limit for the user");
        }
        if (!entry.keys().isEmpty() && Set.of("user", "clientId").containsAll(entry.keys())) {
            entry.missing("one of produce, consume, connections");
        }
        if (user != null) {
            Quota quota = Quota.of(user)
                    .clientId(clientId)
                    .produceBytesPerSecond(produce)
                    .fetchBytesPerSecond(consume)
                    .connections(connections);
            requireUnique("quota for '" + QuotaEntity.name(quota) + "'", entry);
            quotas.add(new Declaration.UserQuota(entry.line(), quota));
        }
    }

    private static String clientId(String text) {
        if (!text.matches("\\P{Cc}{1,255}")) {
            throw new IllegalArgumentException("a client id has 1 to 255 characters and no control characters");
        }
        return text;
    }

    /** Other interfaces can store a rate with more digits than the command line reads, and export writes it. */
    private static long rate(String text) {
        return text.matches("[1-9]\\d{15,18}") ? Long.parseLong(text) : Limits.rate(text);
    }

    private static @Nullable String userName(Fields entry, String key, boolean wildcard) {
        String text = entry.required(key);
        if (text == null) {
            return null;
        }
        String name = text.replaceFirst("^User:", "");
        String problem = wildcard && name.equals(AccessRule.ANY_USER) ? null : UserNames.problem(name);
        if (problem != null) {
            entry.invalid(key, problem);
            return null;
        }
        return name;
    }

    private void requireUnique(String description, Fields entry) {
        Integer first = firstLines.putIfAbsent(description, entry.line());
        if (first != null) {
            problems.invalid(entry.line(), "duplicate " + description + "; the first is on line " + first);
        }
    }
}
