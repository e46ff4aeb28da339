package io.thalweg.broker.share;

/** What became of an {@link Acknowledgement}. Unless it is {@link #APPLIED}, no record of its range has changed. */
public enum AckResult {
    APPLIED,
    LOCK_LOST,
    /** A native worker rejected a record of a group without a dead-letter topic. */
    NO_DEAD_LETTER_TOPIC,
    RENEWAL_DISABLED
}
