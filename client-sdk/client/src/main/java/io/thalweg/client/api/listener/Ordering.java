package io.thalweg.client.api.listener;

/**
 * Determines which records are processed sequentially. Such a record starts only after the previous one is finished and
 * its output is acknowledged.
 */
public enum Ordering {
    /**
     * Records with the same serialized key in a partition are processed in order. Records without a key are unordered.
     */
    BY_KEY,
    /** All records of a partition are processed in order. */
    BY_PARTITION,
    /** Records are processed in any order. */
    NONE
}
