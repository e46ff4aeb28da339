package io.thalweg.metadata.model;

import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What people who know another log write for a topic, and what it is called here. Pure. */
final class ForeignTopicSettings {

    private static final String PARTITIONS = "the number of partitions is not a setting: use --partitions";
    private static final String REPLICAS =
            "the replication factor is not a setting: use --replicas when you create the topic";
    private static final String INTERNAL =
            "log segments are not configurable; retention.ms and retention.bytes control retention";

    /** Names of times: what is wanted instead, and the unit that the number had. */
    private static final Map<String, String> TIMES = Map.ofEntries(
            Map.entry("retention.hours", "h"),
            Map.entry("retention.minutes", "m"),
            Map.entry("retention.seconds", "s"),
            Map.entry("retention.days", "d"),
            Map.entry("retention", ""),
            Map.entry("retention.time", ""),
            Map.entry("max.age", ""),
            Map.entry("ttl", ""));

    private static final Map<String, String> SAME = Map.of(
            "max.bytes", TopicConfig.RETENTION_BYTES,
            "retention.size", TopicConfig.RETENTION_BYTES,
            "message.max.bytes", TopicConfig.MAX_MESSAGE_BYTES,
            "max.message.size", TopicConfig.MAX_MESSAGE_BYTES,
            "max.msg.size", TopicConfig.MAX_MESSAGE_BYTES,
            "cleaner.delete.retention.ms", CompactionConfig.DELETE_RETENTION_MS,
            "cleaner.min.compaction.lag.ms", CompactionConfig.MIN_LAG_MS,
            "cleaner.max.compaction.lag.ms", CompactionConfig.MAX_LAG_MS,
            "cleaner.min.cleanable.ratio", CompactionConfig.MIN_DIRTY_RATIO,
            "min.isr", TopicConfig.MIN_INSYNC_REPLICAS);

    private static final Map<String, String> NOT_HERE = Map.ofEntries(
            Map.entry("partitions", PARTITIONS),
            Map.entry("num.partitions", PARTITIONS),
            Map.entry("replicas", REPLICAS),
            Map.entry("replication.factor", REPLICAS),
            Map.entry("default.replication.factor", REPLICAS),
            Map.entry("segment.bytes", INTERNAL),
            Map.entry("segment.ms", INTERNAL),
            Map.entry("roll.hours", INTERNAL),
            Map.entry("flush.ms", "flushing is controlled by the setting durability: fsync or os"),
            Map.entry("flush.messages", "flushing is controlled by the setting durability: fsync or os"));

    private ForeignTopicSettings() {}

    /** Says what to write instead of a key that is none here; null if nobody is known to use that key. */
    static @Nullable InvalidSetting of(String key, String value) {
        String plain = key.toLowerCase(Locale.ROOT).replace('_', '.').replace('-', '.');
        String name = plain.startsWith("log.") ? plain.substring("log.".length()) : plain;
        String unit = TIMES.get(name);
        if (unit != null) {
            return instead(key, value, TopicConfig.RETENTION_MS, time(value.strip(), unit));
        }
        String same = TopicConfig.DEFAULT.everySetting().containsKey(name) ? name : SAME.get(name);
        if (same != null) {
            return instead(key, value, same, value);
        }
        String why = NOT_HERE.get(name);
        return why == null ? null : new InvalidSetting(key, key, "unknown topic setting '" + key + "': " + why);
    }

    private static String time(String value, String unit) {
        boolean number = !value.isEmpty() && value.chars().allMatch(digit -> digit >= '0' && digit <= '9');
        return number ? value + unit : value;
    }

    private static InvalidSetting instead(String key, String value, String known, String knownValue) {
        String wanted = value.isEmpty() ? known : known + "=" + knownValue;
        return new InvalidSetting(
                key, known, "unknown topic setting '" + key + "'; did you mean '" + known + "'? Write " + wanted);
    }
}
