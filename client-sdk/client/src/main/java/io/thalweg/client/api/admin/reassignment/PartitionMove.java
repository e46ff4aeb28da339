package io.thalweg.client.api.admin.reassignment;

import io.thalweg.client.api.TopicPartition;
import java.util.List;

/**
 * A change of a partition's replicas.
 *
 * @param partition the partition
 * @param from the original replicas, in order of preference
 * @param to the target replicas, in order of preference
 */
public record PartitionMove(TopicPartition partition, List<Integer> from, List<Integer> to) {
    public PartitionMove {
        from = List.copyOf(from);
        to = List.copyOf(to);
    }

    /** Returns the brokers that gain a replica. */
    public List<Integer> adding() {
        return to.stream().filter(broker -> !from.contains(broker)).toList();
    }

    /** Returns the brokers that lose their replica when the move completes. */
    public List<Integer> removing() {
        return from.stream().filter(broker -> !to.contains(broker)).toList();
    }
}
