package io.thalweg.client.api.admin.reassignment;

import java.util.List;

/**
 * The result of a {@link MoveBatch}. Moves that appear in none of the lists must be submitted again.
 *
 * @param begun the moves that this call started; for a dry run, all that would start
 * @param unchanged the moves whose partition already has the target replicas, or is being reassigned to them
 * @param outdated the moves that were skipped because the partition was deleted, is being reassigned elsewhere, or has
 *     replicas other than {@code from}
 * @param moving the number of reassignments in progress in the cluster
 * @param warnings warnings for the operator
 */
public record MoveBatchOutcome(
        List<PartitionMove> begun,
        List<PartitionMove> unchanged,
        List<PartitionMove> outdated,
        int moving,
        List<String> warnings) {

    /** Copies the lists. */
    public MoveBatchOutcome {
        begun = List.copyOf(begun);
        unchanged = List.copyOf(unchanged);
        outdated = List.copyOf(outdated);
        warnings = List.copyOf(warnings);
    }
}
