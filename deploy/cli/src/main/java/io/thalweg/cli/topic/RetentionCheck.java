package io.thalweg.cli.topic;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Recognizes a change that deletes tiered history, which is easily meant for the local retention. */
final class RetentionCheck {
    private static final Map<String, String> DEFAULTS =
            new TreeMap<>(Map.of("retention.ms", "604800000", "retention.bytes", "-1"));

    private RetentionCheck() {}

    static boolean isRetention(String setting) {
        return DEFAULTS.containsKey(setting);
    }

    /** Returns the limits that are lower afterward, given the settings that differ from the default. */
    static List<String> lowered(Map<String, String> before, Map<String, String> after) {
        // As an unsigned number, -1 is the highest limit.
        return DEFAULTS.entrySet().stream()
                .filter(setting -> Long.compareUnsigned(limit(after, setting), limit(before, setting)) < 0)
                .map(Map.Entry::getKey)
                .toList();
    }

    private static long limit(Map<String, String> config, Map.Entry<String, String> setting) {
        return Long.parseLong(config.getOrDefault(setting.getKey(), setting.getValue()));
    }
}
