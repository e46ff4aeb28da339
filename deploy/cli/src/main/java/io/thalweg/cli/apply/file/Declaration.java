package io.thalweg.cli.apply.file;

import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The content of a file. Each entry has the number of its first line, or 0 if it was not read from a file.
 *
 * @param sections the top-level keys that have a list, which may be empty
 * @param terminated whether the file ends with YAML's end marker, and therefore was not truncated
 */
public record Declaration(
        List<Topic> topics,
        List<Queue> queues,
        List<User> users,
        List<Acl> acls,
        List<UserQuota> quotas,
        Set<String> sections,
        boolean terminated,
        List<Group> groups,
        List<Schema> schemas,
        Defaults topicDefaults) {
    public Declaration(
            List<Topic> topics,
            List<Queue> queues,
            List<User> users,
            List<Acl> acls,
            List<UserQuota> quotas,
            Set<String> sections,
            boolean terminated,
            List<Group> groups,
            List<Schema> schemas) {
        this(topics, queues, users, acls, quotas, sections, terminated, groups, schemas, Defaults.NONE);
    }

    public static final String TOPICS = "topics";
    public static final String TOPIC_DEFAULTS = "topicDefaults";
    public static final String QUEUES = "queues";
    public static final String GROUPS = "groups";
    public static final String USERS = "users";
    public static final String ACLS = "acls";
    public static final String QUOTAS = "quotas";
    public static final String SCHEMAS = "schemas";

    /** Omits an empty list. */
    public Declaration withSchemas(List<Schema> entries) {
        Set<String> extended = new HashSet<>(sections);
        if (!entries.isEmpty()) {
            extended.add(SCHEMAS);
        }
        return new Declaration(
                topics, queues, users, acls, quotas, extended, terminated, groups, entries, topicDefaults);
    }

    /** Omits an empty section, with which {@code --prune} would remove another cluster's defaults. */
    public Declaration withTopicDefaults(TopicDefaults values) {
        Set<String> extended = new HashSet<>(sections);
        if (!values.values().isEmpty()) {
            extended.add(TOPIC_DEFAULTS);
        }
        return new Declaration(
                topics, queues, users, acls, quotas, extended, terminated, groups, schemas, new Defaults(0, values));
    }

    /** The cluster's defaults for new topics. */
    public record Defaults(int line, TopicDefaults config) {
        public static final Defaults NONE = new Defaults(0, TopicDefaults.NONE);
    }

    /**
     * A topic.
     *
     * @param spec has 0 for a partition count or replication factor that the file omits
     * @param keyLines the lines of the entry's keys and settings
     */
    public record Topic(int line, NewTopic spec, Map<String, Integer> keyLines) {
        public String name() {
            return spec.name();
        }

        /** Returns the line of a key or setting, or of the entry if it has no such key. */
        public int lineOf(String key) {
            return keyLines.getOrDefault(key, line);
        }
    }

    /**
     * A user.
     *
     * @param disabled null to leave the user's status unchanged
     * @param password null to leave the user's password unchanged
     */
    public record User(
            int line,
            String name,
            boolean superUser,
            @Nullable Boolean disabled,
            @Nullable String password) {
        @Override
        public String toString() {
            return "User[" + name + "]";
        }
    }

    /** A queue, with the canonical values of its settings. */
    public record Queue(int line, String name, Map<String, String> config) {}

    /** A consumer group, with the canonical values of its settings. */
    public record Group(int line, String name, Map<String, String> config) {}

    /**
     * A schema that a subject must contain, the subject's settings, or both.
     *
     * @param definition has no references, because their versions depend on the cluster
     * @param label the name by which later entries reference this one
     */
    public record Schema(
            int line,
            String subject,
            @Nullable Compatibility compatibility,
            @Nullable Boolean normalize,
            @Nullable SchemaDefinition definition,
            List<Reference> references,
            @Nullable String label) {

        /** The subject of the entry with the global level. */
        public static final String ALL_SUBJECTS = "*";
    }

    /**
     * A reference to the entry with a label, or else to a version of a subject.
     *
     * @param version 0 for the subject's last entry or, if the file has none, its latest version
     */
    public record Reference(
            String name,
            String subject,
            int version,
            @Nullable String label) {}

    /** One ACL. An entry of the file has one for each operation. */
    public record Acl(int line, AclEntry rule) {}

    /** A user's quota. */
    public record UserQuota(int line, Quota quota) {}
}
