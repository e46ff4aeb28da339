package io.thalweg.cli.copy;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options that make a copy differ from its source. */
public final class TargetOptions {

    private static final String MIN_IN_SYNC = "min.insync.replicas";

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "replication factor of new topics (default: same as the source)")
    private int replicas;

    @Option(names = "--config", paramLabel = "KEY=VALUE", description = "override a setting in all copied topics")
    private Map<String, String> config = new HashMap<>();

    @Option(names = "--without-groups", description = "do not copy consumer group offsets and queues")
    private boolean withoutGroups;

    @Option(names = "--without-schemas", description = "do not copy the schema registry")
    private boolean withoutSchemas;

    public boolean withSchemas() {
        return !withoutSchemas;
    }

    public boolean withGroups() {
        return !withoutGroups;
    }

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
