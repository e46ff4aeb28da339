package io.thalweg.cli.record;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Partitions named on the command line, checked before anything is done. */
final class TopicPartitions {
    /** Stands for every partition on the command line. */
    static final int ALL = -1;

    private TopicPartitions() {}

    /** Fails unless the partition exists. */
    static void requireIn(String topic, int partition, int partitions) {
        if (partition >= partitions || partition < 0) {
            throw ThalwegException.of(
                    ErrorReason.PARTITION_OUT_OF_RANGE,
                    "topic " + topic + " has no partition " + partition + ", only 0 to " + (partitions - 1),
                    Map.of(
                            "topic", topic,
                            "partition", Integer.toString(partition),
                            "partitions", Integer.toString(partitions)),
                    null);
        }
    }

    /** That partition, or {@link #ALL}. */
    static List<TopicPartition> select(String topic, int partition, int partitions) {
        if (partition != ALL) {
            requireIn(topic, partition, partitions);
            return List.of(new TopicPartition(topic, partition));
        }
        return IntStream.range(0, partitions)
                .mapToObj(index -> new TopicPartition(topic, index))
                .toList();
    }
}
