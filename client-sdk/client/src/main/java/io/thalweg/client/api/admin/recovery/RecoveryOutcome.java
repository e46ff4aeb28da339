package io.thalweg.client.api.admin.recovery;

import java.util.List;

/**
 * The result of a recovery, or of a dry run.
 *
 * @param evidence the replica states on which the decision is based
 * @param leader the broker that was elected, or would be
 * @param losses descriptions of the data that is or may be lost; never empty
 */
public record RecoveryOutcome(PartitionReplicas evidence, int leader, List<String> losses) {
    public RecoveryOutcome {
        losses = List.copyOf(losses);
    }

    /**
     * An outcome, with the gap that the recovery leaves.
     *
     * @param outcome the outcome
     * @param skipTo the lowest offset of a new record, or 0 if the recovery leaves no gap
     */
    public record WithGap(RecoveryOutcome outcome, long skipTo) {}
}
