package io.thalweg.client.api.admin.reassignment;

import java.util.List;

/**
 * A reassignment in progress.
 *
 * @param move the original and the requested replicas
 * @param cancelled whether the partition is returning to its original replicas
 * @param leader the broker that leads the partition, 0 for none
 * @param inSync brokers whose replicas are in sync
 */
public record ReassignmentDescription(PartitionMove move, boolean cancelled, int leader, List<Integer> inSync) {
    public ReassignmentDescription {
        inSync = List.copyOf(inSync);
    }

    /** Returns the replicas that the partition will have when the reassignment ends. */
    public List<Integer> goal() {
        return cancelled ? move.from() : move.to();
    }
}
