package io.thalweg.client.api.access.rule;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/** The subject of an ACL: the cluster, or topics, groups or transactional ids selected by name or by prefix. */
public record Resource(ResourceType type, PatternType pattern, String name) {

    /** The literal name that matches every name. */
    public static final String ANY = "*";

    private static final int MAX_NAME_BYTES = 249;
    private static final Pattern TOPIC_NAME = Pattern.compile("[A-Za-z0-9._-]{1," + MAX_NAME_BYTES + "}");

    public Resource {
        Objects.requireNonNull(type, "the type of a resource must not be null");
        Objects.requireNonNull(pattern, "the pattern type of a resource must not be null");
        Objects.requireNonNull(name, "the name of a resource must not be null");
    }

    public static Resource topic(String name) {
        return new Resource(ResourceType.TOPIC, PatternType.LITERAL, name);
    }

    public static Resource topicPrefix(String prefix) {
        return new Resource(ResourceType.TOPIC, PatternType.PREFIXED, prefix);
    }

    public static Resource group(String name) {
        return new Resource(ResourceType.GROUP, PatternType.LITERAL, name);
    }

    public static Resource groupPrefix(String prefix) {
        return new Resource(ResourceType.GROUP, PatternType.PREFIXED, prefix);
    }

    public static Resource transactionalId(String name) {
        return new Resource(ResourceType.TRANSACTIONAL_ID, PatternType.LITERAL, name);
    }

    public static Resource transactionalIdPrefix(String prefix) {
        return new Resource(ResourceType.TRANSACTIONAL_ID, PatternType.PREFIXED, prefix);
    }

    public static Resource cluster() {
        return new Resource(ResourceType.CLUSTER, PatternType.LITERAL, ANY);
    }

    /**
     * Returns why this pattern can match no valid topic or group name, or empty if it can. An ACL on such a pattern has
     * no effect, and cannot be added. One that an earlier release stored can still be listed and removed.
     */
    public Optional<String> whyUnmatchable() {
        if (name.equals(ANY)) {
            return Optional.empty();
        }
        if (type == ResourceType.TOPIC && !TOPIC_NAME.matcher(name).matches()) {
            return Optional.of("'" + name + "' can match no topic: a topic name has 1 to " + MAX_NAME_BYTES
                    + " letters, digits, '.', '_' and '-'."
                    + " Use one ACL for each topic, a prefix, or '*' alone for all topics");
        }
        if (type == ResourceType.TOPIC && pattern == PatternType.LITERAL && (name.equals(".") || name.equals(".."))) {
            return Optional.of("'" + name + "' can match no topic: '.' and '..' are not valid topic names");
        }
        if (type == ResourceType.GROUP && name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES) {
            return Optional.of("the ACL can match no group: a group name has at most " + MAX_NAME_BYTES + " bytes");
        }
        return Optional.empty();
    }
}
