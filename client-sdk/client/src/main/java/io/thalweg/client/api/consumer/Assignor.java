package io.thalweg.client.api.consumer;

/**
 * The strategy for assigning partitions to the members of a group. Members may request different strategies, as during
 * a rolling restart. The group uses {@link #RANGE} while more than half of its members request it, and {@link
 * #UNIFORM_STICKY} otherwise.
 */
public enum Assignor {
    /** Assigns partitions evenly, and preserves existing assignments where possible. This is the default. */
    UNIFORM_STICKY,
    /**
     * Assigns a contiguous range of each topic, so that one member gets the same partition numbers of several topics.
     */
    RANGE
}
