package io.thalweg.metadata.model;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Tells the limits that a topic only inherits, which wait for readers, from those that were set on it. A value is
 * inherited if it equals the topic's {@linkplain TopicDefaults default} and has no {@linkplain InertSettings
 * declaration}. Pure.
 */
public final class InheritedLimits {

    /** The settings that delete records which a reader may still need. */
    public static final List<String> NAMES =
            List.of(TopicConfig.RETENTION_MS, TopicConfig.RETENTION_BYTES, CompactionConfig.DELETE_RETENTION_MS);

    private static final long LISTENER_RETENTION_MILLIS = Duration.ofDays(30).toMillis();
    private static final int LISTENER_MESSAGE_BYTES = 8 << 20;

    private InheritedLimits() {}

    public static boolean ofAge(TopicConfig config) {
        return isInherited(config, TopicConfig.RETENTION_MS, config.retentionMillis())
                || (config.retentionMillis() == LISTENER_RETENTION_MILLIS && hasDeadLetters(config));
    }

    public static boolean ofSize(TopicConfig config) {
        return isInherited(config, TopicConfig.RETENTION_BYTES, config.retentionBytes());
    }

    public static boolean ofTombstones(TopicConfig config) {
        return isInherited(
                config,
                CompactionConfig.DELETE_RETENTION_MS,
                config.compaction().deleteRetentionMillis());
    }

    /** Whether the records are dead letters, which wait for an operator even if no group reads them. */
    public static boolean hasDeadLetters(TopicConfig config) {
        return config.acceptsDeadLetters() || hasListenerSettings(config);
    }

    /** Thalweg creates dead-letter topics with these values, so no user has chosen them. */
    private static boolean hasListenerSettings(TopicConfig config) {
        return config.retentionMillis() == LISTENER_RETENTION_MILLIS
                && config.maxMessageBytes() == LISTENER_MESSAGE_BYTES
                && config.retentionBytes() < 0;
    }

    private static boolean isInherited(TopicConfig config, String name, long value) {
        String inherited = config.inert().getOrDefault(TopicDefaults.entryOf(name), TopicDefaults.NONE.valueOf(name));
        return inherited.equals(Long.toString(value)) && !config.inert().containsKey(InertSettings.declarationOf(name));
    }

    /** Whether stored settings have a limit that was set on the topic although it may equal the default. */
    public static boolean isDeclared(Map<String, String> settings, String name) {
        return NAMES.contains(name)
                && settings.containsKey(InertSettings.declarationOf(name))
                && !"-1".equals(settings.get(name));
    }
}
