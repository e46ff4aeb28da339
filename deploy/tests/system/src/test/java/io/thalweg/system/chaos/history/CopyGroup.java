package io.thalweg.system.chaos.history;

import java.util.Map;

/**
 * A consumer group that copies every input record, and commits its offsets in the same transaction as the copies.
 *
 * @param index distinguishes its copies from those of other groups
 * @param committed its final offsets, by input partition
 */
public record CopyGroup(String name, int index, Map<Integer, Long> committed) {
    /** Above every input value. */
    private static final long VALUES_PER_GROUP = 1_000_000_000_000L;

    public CopyGroup {
        committed = Map.copyOf(committed);
    }

    /** The value that the group with this index writes for an input value. */
    public static long copyOf(int index, long inputValue) {
        return index * VALUES_PER_GROUP + inputValue;
    }
}
