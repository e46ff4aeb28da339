package io.thalweg.metadata.model;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Suspends a retention limit of a restored topic until the operator releases it.
 *
 * <p>A held limit is the original one plus {@link #OFFSET}: a {@code retention.ms} of seven days becomes
 * 7000000604800000. Every release therefore obeys a hold, every copy of the topic keeps it, and setting the limit ends
 * it. Pure.
 */
public final class RetentionHold {

    /** Beyond any age and any partition size, and below 2^53, so that JSON readers keep the value exact. */
    private static final long OFFSET = 7_000_000_000_000_000L;

    private static final long MAX_LIMIT = 999_999_999_999_999L;

    /** The warning for a change that ends a hold. */
    public static final String ENDING =
            "Retention was on hold since a restore. It now deletes the restored records that have expired.";

    private RetentionHold() {}

    /** Returns the value that holds a limit. No limit, and one that is held already, stay as they are. */
    public static long held(long limit) {
        return limit < 0 || limit > MAX_LIMIT ? limit : limit + OFFSET;
    }

    /** The settings that end a topic's hold; empty if it has none. */
    public static Map<String, String> release(TopicConfig config) {
        return release(Map.of(
                TopicConfig.RETENTION_MS, Long.toString(config.retentionMillis()),
                TopicConfig.RETENTION_BYTES, Long.toString(config.retentionBytes())));
    }

    /** The same for the settings in a topic's description. */
    public static Map<String, String> release(Map<String, String> described) {
        Map<String, String> settings = new TreeMap<>();
        for (String name : List.of(TopicConfig.RETENTION_MS, TopicConfig.RETENTION_BYTES)) {
            String value = described.getOrDefault(name, "");
            long limit = value.matches("[0-9]{1,18}") ? Long.parseLong(value) : -1;
            if (isHeld(limit)) {
                settings.put(name, Long.toString(limit - OFFSET));
            }
        }
        return settings;
    }

    /** Whether a change replaces a held limit with one that can delete records. */
    public static boolean isEnded(TopicConfig before, TopicConfig after) {
        return isEnded(before.retentionMillis(), after.retentionMillis())
                || isEnded(before.retentionBytes(), after.retentionBytes());
    }

    private static boolean isEnded(long before, long after) {
        return isHeld(before) && after >= 0 && after < OFFSET;
    }

    public static boolean isHeld(TopicConfig config) {
        return isHeld(config.retentionMillis()) || isHeld(config.retentionBytes());
    }

    private static boolean isHeld(long limit) {
        return limit >= OFFSET && limit <= OFFSET + MAX_LIMIT;
    }

    /** Tells the operator what to decide. */
    public static String describe(List<String> topics) {
        int shown = Math.min(topics.size(), 10);
        return "retention is on hold in " + topics.size() + (topics.size() == 1 ? " topic" : " topics")
                + " with restored records that it would delete: " + String.join(", ", topics.subList(0, shown))
                + (shown < topics.size() ? ", ..." : "")
                + "; these topics grow until you run `thalweg backup release`, which lets those records expire,"
                + " or set their retention with `thalweg topic alter`";
    }
}
