package io.thalweg.benchmark.driver;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A topic to create.
 *
 * @param name its name
 * @param partitions how many
 * @param replicas copies of each; with three, two must have a record before it is acknowledged
 * @param durability of each copy
 * @param retentionBytes what a partition keeps at least, 0 for everything
 * @param config further settings, by the names that Thalweg and Kafka share
 */
public record TopicSpec(
        String name,
        int partitions,
        int replicas,
        Durability durability,
        long retentionBytes,
        Map<String, String> config) {
    public TopicSpec(String name, int partitions, int replicas, Durability durability, long retentionBytes) {
        this(name, partitions, replicas, durability, retentionBytes, Map.of());
    }

    /** As the field has it: one less than the replicas, but one at least. */
    public int minInSync() {
        return Math.max(1, replicas - 1);
    }

    public List<Integer> allPartitions() {
        return IntStream.range(0, partitions).boxed().toList();
    }

    /** Returns a second topic like this one, but without a retention limit. */
    public TopicSpec keptForever() {
        return new TopicSpec(name + "-kept", partitions, replicas, durability, 0);
    }

    /** Returns the same topic with Thalweg's key index as its only further setting. */
    public TopicSpec indexed() {
        return new TopicSpec(name, partitions, replicas, durability, retentionBytes, Map.of("key.index", "true"));
    }

    /** The same topic under another name and with so many partitions. */
    public TopicSpec other(String otherName, int otherPartitions) {
        return new TopicSpec(otherName, otherPartitions, replicas, durability, retentionBytes, config);
    }
}
