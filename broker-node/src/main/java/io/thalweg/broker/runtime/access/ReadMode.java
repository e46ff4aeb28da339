package io.thalweg.broker.runtime.access;

/** What a reader receives of transactions. In every mode, a marker is a control batch, which readers skip. */
public enum ReadMode {
    /** For native clients: up to the last stable offset, with a Gap for each aborted batch, and all batches plain. */
    COMMITTED(true, true),
    /** For native clients: up to the high watermark, including aborted batches, and all batches plain. */
    UNCOMMITTED(false, true),
    /** As {@link #COMMITTED}, but batches keep their transactional attribute. */
    KAFKA_COMMITTED(true, false),
    /** The batches as stored. */
    KAFKA_UNCOMMITTED(false, false);

    private final boolean committed;
    private final boolean plain;

    ReadMode(boolean committed, boolean plain) {
        this.committed = committed;
        this.plain = plain;
    }

    /** Whether open and aborted transactions are hidden. */
    public boolean committed() {
        return committed;
    }

    /** Whether the transactional attribute and number are cleared, because released clients reject them. */
    public boolean plain() {
        return plain;
    }
}
