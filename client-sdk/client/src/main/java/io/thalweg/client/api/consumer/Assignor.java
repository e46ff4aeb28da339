package io.thalweg.client.api.consumer;

/** The strategy for assigning partitions to the members of a group. All members must use the same strategy. */
public enum Assignor {
    /** Assigns partitions evenly, and preserves existing assignments where possible. This is the default. */
    UNIFORM_STICKY,
    /**
     * Assigns a contiguous range of each topic, so that one member gets the same partition numbers of several topics.
     */
    RANGE
}
