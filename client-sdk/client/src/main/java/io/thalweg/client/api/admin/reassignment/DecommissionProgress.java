package io.thalweg.client.api.admin.reassignment;

import java.util.List;

/**
 * The progress of a broker's decommission.
 *
 * @param moves the reassignments that this call started; for a plan, all that are needed
 * @param replicasLeft replicas that are still on the broker
 * @param moving the number of those replicas that are being reassigned
 * @param removed whether the broker has been removed from the cluster
 * @param warnings warnings for the operator
 */
public record DecommissionProgress(
        List<PartitionMove> moves, int replicasLeft, int moving, boolean removed, List<String> warnings) {
    public DecommissionProgress {
        moves = List.copyOf(moves);
        warnings = List.copyOf(warnings);
    }
}
