package io.thalweg.broker.transaction.partition;

/** A rule of the gate or the tracker that mutation tests can switch off. Production keeps all rules. */
public enum ParticipantRule {
    /** A batch is acknowledged only when its coordinator has replicated that the partition takes part. */
    ACK_AFTER_ADDED,
    /** A leader asks the coordinators about open transactions. */
    ASK_ABOUT_OPEN,
    /** The tracker forgets the batches and markers that a truncation removes. */
    FORGET_TRUNCATED,
    /** Open transactions hold back readers and the log start. */
    HOLD_STABLE_OFFSET,
    /** Only the aborts below the log start are forgotten. */
    PRUNE_BELOW_START,
    /** A restarted replica loads its open transactions. */
    RECOVER_OPEN
}
