package io.thalweg.metadata.model;

import java.util.List;

/**
 * Record of a leader made although no validated holder was there: committed records may have been lost.
 *
 * @param epoch log index of the recovery
 * @param leader the broker that was made leader
 * @param forced by an operator, without evidence of every holder or for a topic that syncs
 * @param skipTo a leader fills its log with a gap up to this offset, which no lost record has reached; 0 for none
 */
public record Recovery(
        long epoch, BrokerId leader, boolean forced, String reason, List<RecoveryEvidence> evidence, long skipTo) {

    /** Copies the evidence; throws {@code IllegalArgumentException} for a negative epoch. */
    public Recovery {
        Require.atLeast(epoch, 0, "recovery epoch");
        Require.atLeast(skipTo, 0, "offset after the gap");
        evidence = List.copyOf(evidence);
    }

    /** A recovery that skips no offsets. */
    public Recovery(long epoch, BrokerId leader, boolean forced, String reason, List<RecoveryEvidence> evidence) {
        this(epoch, leader, forced, reason, evidence, 0);
    }

    /** Whether this is the mark of a quorum recovery, which names the survivor and elects nobody. */
    public boolean ofQuorum() {
        return evidence.isEmpty();
    }

    /** Whether this is only the mark of {@link Partition#regrowing}, with which nothing was recovered or lost. */
    public boolean onlyLowersMinimum() {
        return ofQuorum() && !forced;
    }
}
