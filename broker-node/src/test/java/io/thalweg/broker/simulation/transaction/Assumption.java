package io.thalweg.broker.simulation.transaction;

/**
 * What transactions rely on in replication and the partition loop, which are models here. A run can drop an assumption
 * to show that the oracles would notice.
 */
enum Assumption {
    /** A leader refuses a batch if the log has the marker of its transaction. */
    NO_BATCH_AFTER_MARKER,
    /** A marker is acknowledged only when it is replicated. */
    MARKER_ACK_AFTER_COMMIT,
    /** The log start does not pass an open transaction. */
    START_BELOW_OPEN
}
