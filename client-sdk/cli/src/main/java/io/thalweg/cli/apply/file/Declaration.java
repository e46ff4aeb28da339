package io.thalweg.cli.apply.file;

import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.admin.NewTopic;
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
        List<Group> groups) {
    public static final String TOPICS = "topics";
    public static final String QUEUES = "queues";
    public static final String GROUPS = "groups";
    public static final String USERS = "users";
    public static final String ACLS = "acls";
    public static final String QUOTAS = "quotas";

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

    /** One ACL. An entry of the file has one for each operation. */
    public record Acl(int line, AccessRule rule) {}

    /** A user's quota. */
    public record UserQuota(int line, Quota quota) {}
}
