package io.thalweg.metadata.model;

import java.util.Collection;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's group settings that the cluster metadata stores. As in Kafka, they are independent of the group's existence.
 * The metadata log is applied by these rules, so changing them requires a new feature level.
 */
public enum GroupSetting {
    SESSION_TIMEOUT(
            "consumer.session.timeout.ms",
            45_000,
            3_000,
            300_000,
            "How long a consumer with group.protocol=consumer stays a member without a heartbeat."),
    HEARTBEAT_INTERVAL(
            "consumer.heartbeat.interval.ms",
            1_000,
            100,
            60_000,
            "The heartbeat interval of consumers with group.protocol=consumer while the group is stable."),
    ASSIGNMENT_INTERVAL("consumer.assignment.interval.ms", 0, 0, Integer.MAX_VALUE, GroupSetting.NO_EFFECT),
    ASSIGNOR_OFFLOAD("consumer.assignor.offload.enable"),
    SHARE_ASSIGNMENT_INTERVAL("share.assignment.interval.ms", 0, 0, Integer.MAX_VALUE, GroupSetting.NO_EFFECT),
    SHARE_ASSIGNOR_OFFLOAD("share.assignor.offload.enable");

    /** The maximum number of groups with settings. Every broker keeps them in memory. */
    public static final int MAX_GROUPS = 10_000;

    private static final String NO_EFFECT = "Has no effect, because partitions are assigned immediately.";
    private static final int MAX_SHOWN_CHARS = 100;

    private final String key;
    private final int defaultMillis;
    private final int minMillis;
    private final int maxMillis;
    private final String description;

    GroupSetting(String key, int defaultMillis, int minMillis, int maxMillis, String description) {
        this.key = key;
        this.defaultMillis = defaultMillis;
        this.minMillis = minMillis;
        this.maxMillis = maxMillis;
        this.description = description;
    }

    /** A flag. */
    GroupSetting(String key) {
        this(key, 0, 0, 0, NO_EFFECT);
    }

    public String key() {
        return key;
    }

    public boolean isFlag() {
        return maxMillis == 0;
    }

    public String defaultValue() {
        return isFlag() ? "false" : Integer.toString(defaultMillis);
    }

    public String description() {
        return description;
    }

    /** The value of this duration in a group's stored settings. */
    public int millis(Map<String, String> stored, int otherwise) {
        String value = stored.get(key);
        return value == null ? otherwise : Integer.parseInt(value);
    }

    public int millis(Map<String, String> stored) {
        return millis(stored, defaultMillis);
    }

    /** Returns null if there is no such setting. */
    public static @Nullable GroupSetting find(String key) {
        return Stream.of(values())
                .filter(setting -> setting.key.equals(key))
                .findAny()
                .orElse(null);
    }

    /** @throws IllegalArgumentException if there is no such setting */
    public static GroupSetting require(String key) {
        GroupSetting setting = find(key);
        if (setting == null) {
            throw new IllegalArgumentException("Unknown group setting '" + shown(key) + "'. The settings are "
                    + Stream.of(values()).map(GroupSetting::key).collect(Collectors.joining(", ")) + ".");
        }
        return setting;
    }

    /**
     * Returns the stored settings after a change, with canonical values.
     *
     * @throws IllegalArgumentException if a name, a value or the combination is invalid
     */
    public static SortedMap<String, String> changed(
            Map<String, String> stored, Map<String, String> set, Collection<String> unset) {
        SortedMap<String, String> next = new TreeMap<>(stored);
        unset.forEach(key -> next.remove(require(key).key));
        set.forEach((key, value) -> next.put(key, require(key).normalize(value)));
        // The default timeout is a broker setting, on which the metadata log must not depend.
        checkInterval(next, Integer.MAX_VALUE);
        return next;
    }

    /** @throws IllegalArgumentException unless the heartbeat interval is below the session timeout */
    public static void checkInterval(Map<String, String> stored, int defaultTimeoutMillis) {
        int interval = HEARTBEAT_INTERVAL.millis(stored);
        int timeout = SESSION_TIMEOUT.millis(stored, defaultTimeoutMillis);
        if (interval >= timeout) {
            throw new IllegalArgumentException(HEARTBEAT_INTERVAL.key + " (" + interval + ") must be below "
                    + SESSION_TIMEOUT.key + " (" + timeout + ").");
        }
    }

    /** Returns the canonical form of a value, or throws {@code IllegalArgumentException}. */
    public String normalize(String value) {
        String text = value.strip().toLowerCase(Locale.ROOT);
        long millis = Quantity.parse(text, Quantity.Unit.MILLIS);
        boolean valid =
                isFlag() ? text.equals("true") || text.equals("false") : millis >= minMillis && millis <= maxMillis;
        if (!valid) {
            throw new IllegalArgumentException("Invalid value '" + shown(value) + "' for " + key + ": expected "
                    + (isFlag() ? "true or false." : minMillis + " to " + maxMillis + " milliseconds."));
        }
        return isFlag() ? text : Long.toString(millis);
    }

    private static String shown(String text) {
        return text.substring(0, Math.min(text.length(), MAX_SHOWN_CHARS));
    }
}
