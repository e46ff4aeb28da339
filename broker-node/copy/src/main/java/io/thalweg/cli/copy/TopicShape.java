package io.thalweg.cli.copy;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.TopicGrowth;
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
 * @param splits its growths in key order, oldest first
 */
public record TopicShape(
        String name, UUID id, int partitions, int replicas, Map<String, String> config, List<TopicSplit> splits) {

    private static final Duration DEFAULT_DELETE_RETENTION = Duration.ofDays(1);

    public TopicShape {
        config = Map.copyOf(config);
        splits = List.copyOf(splits);
    }

    /** A topic without splits. */
    public TopicShape(String name, UUID id, int partitions, int replicas, Map<String, String> config) {
        this(name, id, partitions, replicas, config, List.of());
    }

    public TopicShape withConfig(Map<String, String> settings) {
        return new TopicShape(name, id, partitions, replicas, settings, splits);
    }

    /** Omits the splits that have added partitions since this shape was described. */
    public TopicShape withSplits(List<TopicSplit> all) {
        return new TopicShape(
                name,
                id,
                partitions,
                replicas,
                config,
                all.stream().filter(split -> split.count() <= partitions).toList());
    }

    public TopicShape withSplitsOf(TopicGrowth growth) {
        return withSplits(growth.splits().stream()
                .map(split -> new TopicSplit(
                        split.formerCount(), split.count(), split.fences(), split.gapped(), split.copied()))
                .toList());
    }

    /** The partitions that have had the keys of this one, the parent first. */
    public List<Integer> ancestorsOf(int partition) {
        return TopicGrowth.NONE
                .withSplits(splits.stream()
                        .map(split -> Split.begun(split.formerCount(), split.count(), split.gapped()))
                        .toList())
                .ancestorsOf(partition);
    }

    /** Whether every parent of every split has its fence. */
    public boolean isFenced() {
        return splits.stream().noneMatch(split -> split.fences().contains(Split.UNSET));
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
