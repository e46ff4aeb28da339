package io.thalweg.cli.copy;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How a copy differs from its source.
 *
 * @param replicas of new topics; 0 for as many as the source has
 * @param config the settings that override those of every topic
 * @param allowsOpenTarget whether protected records may be copied into a cluster that does not enforce ACLs
 */
public record TargetOptions(
        int replicas, Map<String, String> config, boolean withGroups, boolean withSchemas, boolean allowsOpenTarget) {

    public static final TargetOptions NONE = new TargetOptions(0, Map.of(), true, true, false);

    private static final String MIN_IN_SYNC = "min.insync.replicas";

    public boolean overrides(String setting) {
        return config.containsKey(setting);
    }

    boolean limitsRetention() {
        return config.getOrDefault("cleanup.policy", "").contains("compact")
                || Stream.of("retention.ms", "retention.bytes")
                        .anyMatch(key -> !config.getOrDefault(key, "-1").equals("-1"));
    }

    int replicas(TopicShape source) {
        return replicas == 0 ? source.replicas() : replicas;
    }

    /** The settings of a copy with so many replicas. */
    Map<String, String> settings(TopicShape source, int copies) {
        Map<String, String> settings = new HashMap<>(source.config());
        settings.keySet().removeIf(TopicShape::isThrottle);
        if (Integer.parseInt(settings.getOrDefault(MIN_IN_SYNC, "2")) > copies) {
            settings.put(MIN_IN_SYNC, Integer.toString(copies));
        } else if (source.replicas() == 1 && copies > 1) {
            // Its minimum of one was no choice.
            settings.remove(MIN_IN_SYNC);
        }
        settings.putAll(config);
        return settings;
    }
}
