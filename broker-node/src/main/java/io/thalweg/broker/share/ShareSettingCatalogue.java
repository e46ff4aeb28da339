package io.thalweg.broker.share;

import io.thalweg.metadata.model.TopicNames;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of share groups. The defaults are the same for both protocols, and never skip or drop a record. Every
 * method throws {@link ShareException} with {@link ShareError#INVALID_SETTING} for an unknown name or an invalid value.
 *
 * <p>Stored settings may also have internal entries, which name the user who set a dead-letter setting. Clients can
 * neither set nor see them.
 */
public final class ShareSettingCatalogue {
    public static final String AUTO_OFFSET_RESET = "share.auto.offset.reset";
    public static final String ISOLATION_LEVEL = "share.isolation.level";
    public static final String LOCK_DURATION_MS = "share.record.lock.duration.ms";
    public static final String DELIVERY_LIMIT = "share.delivery.count.limit";
    public static final String MAX_LOCKS = "share.partition.max.record.locks";
    public static final String RENEW_ENABLE = "share.renew.acknowledge.enable";
    public static final String HEARTBEAT_INTERVAL_MS = "share.heartbeat.interval.ms";
    public static final String SESSION_TIMEOUT_MS = "share.session.timeout.ms";
    public static final String DEAD_LETTER_TOPIC = "errors.deadletterqueue.topic.name";
    public static final String COPY_RECORD = "errors.deadletterqueue.copy.record.enable";
    public static final String ORDER = "order";
    public static final String BACKOFF_MS = "retry.backoff.ms";
    public static final String MAX_BACKOFF_MS = "retry.backoff.max.ms";
    public static final String SCHEDULE = "schedule";

    /** A delivery limit that never drops a record: the default while there is a dead-letter topic, otherwise none. */
    private static final String AUTO = "auto";

    /** Followed by the name of a setting, this is the name of its internal entry. */
    private static final String SET_BY = "set.by.";

    /** The same for the roles of that user, if there are any. */
    private static final String SET_BY_ROLES = SET_BY + "roles.";

    /** No role has a control character. */
    private static final String ROLE_SEPARATOR = "\t";

    /** More than a token can carry. */
    private static final int MAX_ROLES_CHARS = 20_000;

    private static final String BY_DURATION = "by_duration:";
    private static final int MAX_MILLIS = ShareSettings.MAX_LOCK_MILLIS;
    private static final int MAX_SHOWN_NAME_LENGTH = 100;
    private static final String NO_ASSIGNOR = "every member is assigned all partitions immediately";

    /** Kafka's protocol carries a delivery count in 16 bits. */
    private static final ShareSetting NUMERIC_LIMIT = ShareSetting.count(DELIVERY_LIMIT, 5, 0, Short.MAX_VALUE, "");

    /**
     * The defaults that differ from Kafka's. A group that is created through the native API stores them, which marks it
     * as such, and keeps them in effect after a rollback to 0.6.0.
     */
    public static final Map<String, String> NATIVE_DEFAULTS = Map.of(
            AUTO_OFFSET_RESET, "earliest",
            ISOLATION_LEVEL, "read_committed",
            DELIVERY_LIMIT, AUTO,
            COPY_RECORD, "true",
            BACKOFF_MS, "100");

    /** Every setting, in order of their names. */
    public static final List<ShareSetting> ALL = List.of(
            ShareSetting.flag(COPY_RECORD, true, "Whether a dead letter has the key, value and headers of its record."),
            new ShareSetting(
                    DEAD_LETTER_TOPIC,
                    ShareSetting.Type.STRING,
                    "",
                    "The topic that receives rejected records and records that reach the delivery limit.",
                    ShareSettingCatalogue::topicName),
            ShareSetting.choice(
                    ORDER,
                    List.of("none", "key"),
                    "With key, a record is delivered only when the earlier records of its key are finished."),
            ShareSetting.millis(
                    MAX_BACKOFF_MS, 30_000, 0, MAX_MILLIS, "The longest delay before a record is delivered again."),
            ShareSetting.millis(
                    BACKOFF_MS, 100, 0, MAX_MILLIS, "The delay after the first failed delivery; it doubles each time."),
            ShareSetting.choice(
                    SCHEDULE,
                    List.of("none", "timestamp"),
                    "With timestamp, a record is not delivered before its timestamp."),
            ShareSetting.fixed("share.assignment.interval.ms", ShareSetting.Type.INT, "0", NO_ASSIGNOR),
            ShareSetting.fixed("share.assignor.offload.enable", ShareSetting.Type.BOOLEAN, "false", NO_ASSIGNOR),
            new ShareSetting(
                    AUTO_OFFSET_RESET,
                    ShareSetting.Type.STRING,
                    "earliest",
                    "Where the group starts in a partition that it has not read: earliest, latest or by_duration:PT1H.",
                    ShareSettingCatalogue::start),
            new ShareSetting(
                    DELIVERY_LIMIT,
                    ShareSetting.Type.INT,
                    AUTO,
                    "The number of deliveries after which a record becomes a dead letter, or is dropped if there is no"
                            + " dead-letter topic; 0 for no limit. With auto, it is 5 with a dead-letter topic, and 0 without one.",
                    text -> text.equalsIgnoreCase(AUTO)
                            ? AUTO
                            : NUMERIC_LIMIT.normalizer().apply(text)),
            ShareSetting.millis(
                    HEARTBEAT_INTERVAL_MS, 5_000, 50, 60_000, "The heartbeat interval of Kafka's share consumers."),
            ShareSetting.choice(
                    ISOLATION_LEVEL,
                    List.of("read_committed", "read_uncommitted"),
                    "With read_committed, records of open and aborted transactions are not delivered."),
            ShareSetting.count(MAX_LOCKS, 10_000, 1, 100_000, "The maximum number of locked records per partition."),
            ShareSetting.millis(
                    LOCK_DURATION_MS, 30_000, 100, MAX_MILLIS, "How long a delivered record stays with its worker."),
            ShareSetting.flag(RENEW_ENABLE, true, "Whether workers may renew their locks."),
            ShareSetting.millis(
                    SESSION_TIMEOUT_MS,
                    45_000,
                    500,
                    1_800_000,
                    "How long one of Kafka's share consumers stays a member without a heartbeat."));

    private static final Map<String, ShareSetting> BY_NAME =
            ALL.stream().collect(Collectors.toUnmodifiableMap(ShareSetting::name, setting -> setting));

    private ShareSettingCatalogue() {}

    /** Returns null if there is no such setting. */
    public static @Nullable ShareSetting find(String name) {
        return BY_NAME.get(name);
    }

    public static ShareSetting require(String name) {
        ShareSetting setting = BY_NAME.get(name);
        if (setting == null) {
            throw invalid(
                    "Unknown share group setting '" + name.substring(0, Math.min(name.length(), MAX_SHOWN_NAME_LENGTH))
                            + "'. `thalweg queue describe GROUP` lists the settings of a queue.");
        }
        return setting;
    }

    /** Returns the same settings with canonical values. Checks each value, but not their combination. */
    public static Map<String, String> normalize(Map<String, String> settings) {
        Map<String, String> normalized = new TreeMap<>(settings);
        normalized.replaceAll((name, value) -> require(name).normalize(value));
        return normalized;
    }

    /**
     * Like {@link #normalize}, and adds internal entries that name the user, if the settings name a dead-letter topic
     * or enable copying to it.
     */
    public static Map<String, String> setBy(String user, Set<String> roles, Map<String, String> requested) {
        Map<String, String> set = normalize(requested);
        if (!set.getOrDefault(DEAD_LETTER_TOPIC, "").isEmpty()) {
            attribute(set, DEAD_LETTER_TOPIC, user, roles);
        }
        if (Boolean.parseBoolean(set.get(COPY_RECORD))) {
            attribute(set, COPY_RECORD, user, roles);
        }
        return set;
    }

    private static void attribute(Map<String, String> set, String name, String user, Set<String> roles) {
        String joined = String.join(ROLE_SEPARATOR, new TreeSet<>(roles));
        if (joined.length() > MAX_ROLES_CHARS) {
            throw invalid("User " + user + " has too many roles to store with " + name + ". Set it as another user.");
        }
        set.put(SET_BY + name, user);
        if (!roles.isEmpty()) {
            set.put(SET_BY_ROLES + name, joined);
        }
    }

    /**
     * Returns the stored settings after a change, with canonical values. A setting that is set or unset loses its
     * previous internal entry.
     *
     * @param set may have internal entries
     */
    public static Map<String, String> changed(Map<String, String> stored, Map<String, String> set, Set<String> unset) {
        Map<String, String> next = new TreeMap<>(stored);
        for (String name : unset) {
            next.remove(require(name).name());
            removeAuthor(next, name);
        }
        set.keySet().forEach(name -> removeAuthor(next, name));
        next.putAll(set);
        next.putAll(normalize(withoutInternal(next)));
        return next;
    }

    private static void removeAuthor(Map<String, String> stored, String name) {
        stored.remove(SET_BY + name);
        stored.remove(SET_BY_ROLES + name);
    }

    /** Omits the roles, which can be long, and which only partition leaders need. */
    public static Map<String, String> withoutRoles(Map<String, String> stored) {
        Map<String, String> rest = new TreeMap<>(stored);
        rest.keySet().removeIf(name -> name.startsWith(SET_BY_ROLES));
        return rest;
    }

    /** Returns the stored settings that clients may see. */
    public static Map<String, String> withoutInternal(Map<String, String> stored) {
        Map<String, String> visible = new TreeMap<>(stored);
        visible.keySet().removeIf(name -> name.startsWith(SET_BY));
        return visible;
    }

    /** Returns what a group stores if it is created through the native API with these settings. */
    public static Map<String, String> nativeSettings(Map<String, String> requested) {
        Map<String, String> stored = new TreeMap<>(NATIVE_DEFAULTS);
        stored.putAll(normalize(requested));
        requireConsistent(withDefaults(stored));
        return stored;
    }

    /** Returns the value of every setting, in order of their names. Durations are in milliseconds. */
    public static Map<String, String> effective(Map<String, String> stored) {
        Map<String, String> values = withDefaults(stored);
        requireConsistent(values);
        return values;
    }

    public static ShareSettings parse(Map<String, String> stored) {
        Map<String, String> values = effective(stored);
        String deadLetterTopic = text(values, DEAD_LETTER_TOPIC);
        return new ShareSettings(
                startAgeMillis(text(values, AUTO_OFFSET_RESET)),
                text(values, ISOLATION_LEVEL).equals("read_committed"),
                number(values, LOCK_DURATION_MS),
                number(values, DELIVERY_LIMIT),
                deadLetterTopic.isEmpty() ? null : deadLetterTopic,
                Boolean.parseBoolean(text(values, COPY_RECORD)),
                text(values, ORDER).equals("key"),
                number(values, BACKOFF_MS),
                number(values, MAX_BACKOFF_MS),
                text(values, SCHEDULE).equals("timestamp"),
                number(values, MAX_LOCKS),
                Boolean.parseBoolean(text(values, RENEW_ENABLE)),
                number(values, HEARTBEAT_INTERVAL_MS),
                number(values, SESSION_TIMEOUT_MS),
                users(stored));
    }

    private static Map<String, ShareSettings.Author> users(Map<String, String> stored) {
        Map<String, ShareSettings.Author> authors = new TreeMap<>();
        for (String name : List.of(DEAD_LETTER_TOPIC, COPY_RECORD)) {
            String user = stored.get(SET_BY + name);
            String roles = stored.get(SET_BY_ROLES + name);
            if (user != null) {
                authors.put(
                        name,
                        new ShareSettings.Author(
                                user, roles == null ? Set.of() : Set.of(roles.split(ROLE_SEPARATOR, -1))));
            }
        }
        return Map.copyOf(authors);
    }

    private static Map<String, String> withDefaults(Map<String, String> stored) {
        Map<String, String> values = normalize(withoutInternal(stored));
        ALL.forEach(setting -> values.putIfAbsent(setting.name(), setting.defaultValue()));
        values.replace(
                DELIVERY_LIMIT, AUTO, text(values, DEAD_LETTER_TOPIC).isEmpty() ? "0" : NUMERIC_LIMIT.defaultValue());
        if (number(values, BACKOFF_MS) > number(values, MAX_BACKOFF_MS)) {
            if (!stored.containsKey(MAX_BACKOFF_MS)) {
                values.put(MAX_BACKOFF_MS, text(values, BACKOFF_MS));
            } else if (!stored.containsKey(BACKOFF_MS)) {
                values.put(BACKOFF_MS, text(values, MAX_BACKOFF_MS));
            }
        }
        return values;
    }

    private static void requireConsistent(Map<String, String> values) {
        if (number(values, BACKOFF_MS) > number(values, MAX_BACKOFF_MS)) {
            throw invalid(shown(values, BACKOFF_MS) + " must not exceed " + shown(values, MAX_BACKOFF_MS) + ".");
        }
        if (number(values, HEARTBEAT_INTERVAL_MS) >= number(values, SESSION_TIMEOUT_MS)) {
            throw invalid(
                    shown(values, HEARTBEAT_INTERVAL_MS) + " must be below " + shown(values, SESSION_TIMEOUT_MS) + ".");
        }
    }

    private static String topicName(String text) {
        String problem = text.isEmpty() ? null : TopicNames.problem(text, false);
        if (problem != null) {
            throw new IllegalArgumentException("a topic name, but " + problem);
        }
        return text;
    }

    private static String start(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        if (lower.equals("earliest") || lower.equals("latest")) {
            return lower;
        }
        if (lower.startsWith(BY_DURATION) && durationMillis(lower) >= 0) {
            return BY_DURATION + lower.substring(BY_DURATION.length()).toUpperCase(Locale.ROOT);
        }
        throw new IllegalArgumentException("earliest, latest, or by_duration: and an ISO 8601 duration such as PT1H");
    }

    private static long startAgeMillis(String start) {
        return switch (start) {
            case "earliest" -> ShareSettings.EARLIEST;
            case "latest" -> ShareSettings.LATEST;
            default -> durationMillis(start);
        };
    }

    /** Negative if the duration is invalid. */
    private static long durationMillis(String start) {
        try {
            Duration age = Duration.parse(start.substring(BY_DURATION.length()));
            return age.isNegative() ? -1 : age.toMillis();
        } catch (DateTimeParseException | ArithmeticException e) {
            return -1;
        }
    }

    private static String text(Map<String, String> values, String name) {
        return Objects.requireNonNull(values.get(name), name);
    }

    private static int number(Map<String, String> values, String name) {
        return Integer.parseInt(text(values, name));
    }

    private static String shown(Map<String, String> values, String name) {
        return name + " (" + text(values, name) + ")";
    }

    private static ShareException invalid(String message) {
        return new ShareException(ShareError.INVALID_SETTING, message);
    }
}
