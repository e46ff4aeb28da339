package io.thalweg.broker.runtime.access;

/**
 * What a reader receives of transactions, and whether a follower may serve it. In every mode, a marker is a control
 * batch, which readers skip.
 */
public enum ReadMode {
    /** For native clients: up to the last stable offset, with a Gap for each aborted batch, and all batches plain. */
    COMMITTED(true, true, false),
    /** For native clients: up to the high watermark, including aborted batches, and all batches plain. */
    UNCOMMITTED(false, true, false),
    /** As {@link #COMMITTED}, but batches keep their transactional attribute. */
    KAFKA_COMMITTED(true, false, false),
    /** The batches as stored. */
    KAFKA_UNCOMMITTED(false, false, false),
    /** Up to the high watermark, with a Gap for each batch that is aborted so far. */
    UNABORTED(false, false, false),
    COMMITTED_FROM_ANY(true, true, true),
    UNCOMMITTED_FROM_ANY(false, true, true),
    KAFKA_COMMITTED_FROM_ANY(true, false, true),
    KAFKA_UNCOMMITTED_FROM_ANY(false, false, true);

    private final boolean committed;
    private final boolean plain;
    private final boolean allowsFollower;

    ReadMode(boolean committed, boolean plain, boolean allowsFollower) {
        this.committed = committed;
        this.plain = plain;
        this.allowsFollower = allowsFollower;
    }

    /** The same mode for a reader that a follower may serve; see {@link PartitionAccess#followerPositions}. */
    public ReadMode orFollower() {
        if (plain) {
            return committed ? COMMITTED_FROM_ANY : UNCOMMITTED_FROM_ANY;
        }
        return committed ? KAFKA_COMMITTED_FROM_ANY : KAFKA_UNCOMMITTED_FROM_ANY;
    }

    /** Whether a follower may serve the reader. */
    public boolean allowsFollower() {
        return allowsFollower;
    }

    /** Whether open and aborted transactions are hidden. */
    public boolean committed() {
        return committed;
    }

    /** Whether a Gap replaces each aborted batch. */
    public boolean hidesAborted() {
        return committed || this == UNABORTED;
    }

    /** Whether the transactional attribute and number are cleared, because released clients reject them. */
    public boolean plain() {
        return plain;
    }
}
