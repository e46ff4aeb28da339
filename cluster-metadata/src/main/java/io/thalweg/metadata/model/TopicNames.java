package io.thalweg.metadata.model;

import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Rules of topic names. */
public final class TopicNames {

    /** Longest name. */
    public static final int MAX_LENGTH = 249;

    /** Every internal topic's name starts with this. Below {@link FeatureLevel#KAFKA_TOPICS}, no other name does. */
    private static final String UNDERSCORES = "__";

    /** Reserved for the internal topics of later versions. */
    private static final String RESERVED_PREFIX = "__thalweg";

    public static final String COORDINATOR = "__coordinator";

    /** Our internal topic, and Kafka's: a tool that reads one of those must fail rather than find it empty. */
    private static final Set<String> RESERVED = Set.of(
            COORDINATOR, "__consumer_offsets", "__transaction_state", "__share_group_state", "__cluster_metadata");

    /** The topics in which mirrors keep their state. Clients with ALTER on the cluster manage them. */
    public static final String MIRROR_PREFIX = RESERVED_PREFIX + "_mirror.";

    /** While this topic exists, the brokers reject every change by a mirror. */
    public static final String MIRROR_FENCE = MIRROR_PREFIX + "promoted";

    /** The cuts of mirrors. A cluster with this topic and without the fence is a standby. */
    public static final String MIRROR_REGISTER = MIRROR_PREFIX + "cuts";

    /** Followed by the id of the topic whose records it stages, as a UUID. */
    private static final String STAGING_PREFIX = MIRROR_PREFIX + "staged.";

    private TopicNames() {}

    public static boolean isMirrorState(String name) {
        return name.startsWith(MIRROR_PREFIX);
    }

    /** Returns the topic whose records a mirror stages under this name, or null for any other name. */
    public static @Nullable TopicId stagedFor(String name) {
        if (!name.startsWith(STAGING_PREFIX)) {
            return null;
        }
        try {
            return new TopicId(UUID.fromString(name.substring(STAGING_PREFIX.length())));
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** Whether the name is unavailable to applications. The names of all internal topics are reserved. */
    public static boolean isReserved(String name) {
        return RESERVED.contains(name) || name.startsWith(RESERVED_PREFIX);
    }

    /** Whether a cluster at this feature level rejects the name of a client's topic, which a later level accepts. */
    public static boolean needsLaterLevel(String name, int featureLevel) {
        return featureLevel < FeatureLevel.KAFKA_TOPICS && name.startsWith(UNDERSCORES);
    }

    /** What is wrong with the name, or null. Letters, digits, dot, underscore and hyphen of ASCII are allowed. */
    public static @Nullable String problem(String name, boolean internal) {
        if (name.isEmpty() || name.length() > MAX_LENGTH) {
            return "a topic name must have from 1 to " + MAX_LENGTH + " characters";
        }
        if (name.equals(".") || name.equals("..")) {
            return "a topic can't be named '.' or '..'";
        }
        if (!name.chars().allMatch(TopicNames::allowed)) {
            return "topic name '" + name + "' has characters other than letters, digits, '.', '_' and '-'";
        }
        if (internal && !name.startsWith(UNDERSCORES)) {
            return "the name of an internal topic must start with '" + UNDERSCORES + "'";
        }
        if (!internal && isReserved(name)) {
            return "topic name '" + name + "' is reserved for an internal topic";
        }
        return null;
    }

    private static boolean allowed(int c) {
        return (c >= 'a' && c <= 'z')
                || (c >= 'A' && c <= 'Z')
                || (c >= '0' && c <= '9')
                || c == '.'
                || c == '_'
                || c == '-';
    }
}
