package io.thalweg.broker.simulation.transaction;

/** A rule of partitions or clients that a run breaks on purpose. Coordinators have {@code CoordinatorRules}. */
enum Mutation {
    NONE,
    /** A batch is acknowledged when it is replicated, without waiting for {@code Added}. */
    ACK_BEFORE_ADDED,
    /** A leader appends a batch although the log has the marker of its transaction. */
    BATCH_AFTER_MARKER,
    /** A leader never asks about open transactions. */
    NO_ASKING,
    /** A marker is acknowledged before it is replicated. */
    MARKER_ACK_BEFORE_COMMIT,
    /** The tracker is not told of a truncation. */
    TRACKER_KEEPS_TRUNCATED,
    /** Readers are served up to the high watermark. */
    READ_TO_HIGH_WATERMARK,
    /** The log start passes an open transaction. */
    START_PASSES_OPEN,
    /** The rows of aborts above the log start are removed. */
    PRUNE_ABOVE_START,
    /** A restarted replica does not load the tracker's rows. */
    RESTART_WITHOUT_ROWS,
    /** A transaction commits offsets without naming its member. */
    MEMBER_NOT_CHECKED,
    /** A new member starts although a transaction has pending offsets. */
    UNSTABLE_FETCH
}
