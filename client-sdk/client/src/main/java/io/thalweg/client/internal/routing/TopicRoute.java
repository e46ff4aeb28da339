package io.thalweg.client.internal.routing;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A topic as far as sending and fetching need it.
 *
 * @param name its name
 * @param id unique for all time
 * @param maxBatchBytes largest batch that the topic takes
 * @param compacted whether its cleanup policy includes compaction
 * @param indexed whether it has a key index
 * @param partitions the partitions in order
 */
public record TopicRoute(
        String name, UUID id, int maxBatchBytes, boolean compacted, boolean indexed, List<PartitionRoute> partitions) {
    /** Limit of topics that do not set {@code max.message.bytes}. */
    public static final int DEFAULT_MAX_BATCH_BYTES = 1 << 20;

    public TopicRoute {
        partitions = List.copyOf(partitions);
    }

    TopicRoute withPartitions(List<PartitionRoute> routes) {
        return new TopicRoute(name, id, maxBatchBytes, compacted, indexed, routes);
    }

    /** Why nothing can be done with a partition that the topic does not have. */
    public ThalwegException outOfRange(int partition) {
        return ThalwegException.of(
                ErrorReason.PARTITION_OUT_OF_RANGE,
                "there is no partition " + partition + " in topic " + name + ", which has " + partitions.size(),
                Map.of(
                        "topic", name,
                        "partition", Integer.toString(partition),
                        "partitions", Integer.toString(partitions.size())),
                null);
    }
}
