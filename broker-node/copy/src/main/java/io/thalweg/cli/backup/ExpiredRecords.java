package io.thalweg.cli.backup;

import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.metadata.model.RetentionHold;
import io.thalweg.metadata.model.TopicConfig;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the topics whose retention would delete restored records at once, and gives them a {@link RetentionHold}. A
 * topic is created with its hold, so no record is ever without it.
 *
 * @param overridden tests the name of a setting that the operator has chosen
 * @param undoesDeletions whether the source has records that its own retention has deleted, possibly by size
 */
public record ExpiredRecords(RestoreSource source, Instant now, Predicate<String> overridden, boolean undoesDeletions) {

    /** Reads the first records of each log that might have expired. */
    public Manifest hold(Manifest selected) {
        return selected.withTopics(Workers.map(selected.topics(), this::hold));
    }

    /** The names of the topics that have a hold. */
    public List<String> heldIn(Manifest manifest) {
        return manifest.topics().stream()
                .map(Manifest.Topic::shape)
                .filter(shape -> limits(shape).map(RetentionHold::release).orElse(Map.of()).keySet().stream()
                        .anyMatch(overridden.negate()))
                .map(TopicShape::name)
                .toList();
    }

    /** Empty if this release does not accept the settings. */
    public static Optional<TopicConfig> limits(TopicShape topic) {
        Map<String, String> settings = new HashMap<>(topic.config());
        settings.keySet()
                .retainAll(List.of(TopicConfig.RETENTION_MS, TopicConfig.RETENTION_BYTES, TopicConfig.CLEANUP_POLICY));
        return TopicConfig.parse(settings).fold(Optional::of, problem -> Optional.empty());
    }

    private Manifest.Topic hold(Manifest.Topic topic) {
        TopicShape shape = topic.shape();
        TopicConfig config = limits(shape).orElse(null);
        if (config == null || !(config.cleanupPolicy().deletes() || overridden.test(TopicConfig.CLEANUP_POLICY))) {
            return topic;
        }
        Map<String, String> settings = new HashMap<>(shape.config());
        long millis = config.retentionMillis();
        if (millis >= 0
                && !overridden.test(TopicConfig.RETENTION_MS)
                && topic.logs().stream().anyMatch(log -> source.oldestMillis(log) <= now.toEpochMilli() - millis)) {
            settings.put(TopicConfig.RETENTION_MS, Long.toString(RetentionHold.held(millis)));
        }
        long bytes = config.retentionBytes();
        if (bytes >= 0 && undoesDeletions && !overridden.test(TopicConfig.RETENTION_BYTES)) {
            settings.put(TopicConfig.RETENTION_BYTES, Long.toString(RetentionHold.held(bytes)));
        }
        return new Manifest.Topic(shape.withConfig(settings), topic.logs());
    }
}
