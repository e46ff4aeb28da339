package io.thalweg.client.api.admin.reassignment;

import java.util.List;

/**
 * The reassignments that would balance replicas and leaders.
 *
 * @param moves the moves; empty if the cluster is balanced, or will be when the current reassignments complete
 * @param movesLeftOut the number of moves that did not fit into the response; a later plan includes them
 * @param brokers the load of each broker, sorted by id
 * @param moving the number of reassignments in progress, which the plan treats as complete
 * @param handingOver the number of partitions whose leadership is about to move to the preferred leader
 * @param warnings warnings for the operator
 */
public record RebalancePlan(
        List<PartitionMove> moves,
        int movesLeftOut,
        List<Load> brokers,
        int moving,
        int handingOver,
        List<String> warnings) {

    /** Copies the lists. */
    public RebalancePlan {
        moves = List.copyOf(moves);
        brokers = List.copyOf(brokers);
        warnings = List.copyOf(warnings);
    }

    /**
     * The load of a broker before and after the plan.
     *
     * @param broker the broker id
     * @param rack the rack, or empty if none is set
     * @param replicas the current number of replicas
     * @param replicasAfter the number of replicas after all moves
     * @param leaders the number of partitions that the broker currently leads
     * @param leadersAfter the number of partitions whose preferred leader it is after all moves
     */
    public record Load(int broker, String rack, int replicas, int replicasAfter, int leaders, int leadersAfter) {}
}
