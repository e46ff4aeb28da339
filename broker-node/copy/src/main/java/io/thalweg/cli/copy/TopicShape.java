package io.thalweg.cli.copy;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicDefaults;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A topic without its records.
 *
 * @param config settings that differ from the built-in default, and the entries of the topic's {@link TopicDefaults}
 */
public record TopicShape(String name, UUID id, int partitions, int replicas, Map<String, String> config) {

    private static final Duration DEFAULT_DELETE_RETENTION = Duration.ofDays(1);

    public TopicShape {
        config = Map.copyOf(config);
    }

    /** A partition that is being moved has more replicas than it keeps, so the fewest count. */
    static TopicShape of(TopicDescription.WithDefaults described) {
        TopicDescription topic = described.topic();
        int replicas = topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(1);
        Map<String, String> config = new TopicDefaults(described.defaults()).addedTo(topic.config());
        config.keySet().removeIf(TopicShape::isThrottle);
        return new TopicShape(topic.name(), topic.topicId(), topic.partitions().size(), replicas, config);
    }

    /** Kafka's lists of throttled replicas belong to a reassignment in one cluster, and are not copied. */
    public static boolean isThrottle(String setting) {
        return setting.endsWith(".replication.throttled.replicas");
    }

    /** Whether backups include the topic by default. */
    public boolean isBackedUp() {
        return !"false".equals(config.get("backup.enable"));
    }

    public boolean isCompacted() {
        return config.getOrDefault("cleanup.policy", "").contains("compact");
    }

    public boolean isIndexed() {
        return "true".equals(config.get(TopicConfig.KEY_INDEX));
    }

    /** Whether this is a repartition topic of Kafka Streams, which deletes the records that it has processed. */
    public boolean isRepartition() {
        return name.endsWith("-repartition") && "-1".equals(config.get("retention.ms"));
    }

    /** How long a tombstone stays once compaction has reached it. */
    public long deleteRetentionMillis() {
        String millis = config.get("delete.retention.ms");
        return millis == null ? DEFAULT_DELETE_RETENTION.toMillis() : Long.parseLong(millis);
    }

    public LogName log(int partition) {
        return new LogName(new TopicPartition(name, partition), id);
    }

    public List<LogName> logs() {
        return IntStream.range(0, partitions).mapToObj(this::log).toList();
    }

    public static Map<String, UUID> ids(Collection<TopicShape> topics) {
        return topics.stream().collect(Collectors.toMap(TopicShape::name, TopicShape::id));
    }
}
