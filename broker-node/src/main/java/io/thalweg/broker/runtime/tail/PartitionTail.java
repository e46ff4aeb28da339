package io.thalweg.broker.runtime.tail;

import io.thalweg.broker.record.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * The newest batches of one partition. The partition's loop appends and truncates after the store has done so; any
 * thread reads. Holds a contiguous run of offsets, or nothing.
 */
public interface PartitionTail {
    /** Holds nothing, whatever is appended. */
    PartitionTail NONE = new PartitionTail() {
        @Override
        public void append(RecordBatch batch) {}

        @Override
        public void leads(boolean leading) {}

        @Override
        public void truncate(long fromOffsetInclusive) {}

        @Override
        public @Nullable TailSlice read(long fromOffset, long endOffsetExclusive, int maxBytes) {
            return null;
        }
    };

    /** Adds a batch that was just written at the log end. A gap to what is held forgets the latter. */
    void append(RecordBatch batch);

    /**
     * Keeps as much as the role needs from now on: followers and consumers read from a leader; from a follower, only
     * its own applier. A follower that serves consumers counts as a leader.
     */
    void leads(boolean leading);

    /** Forgets every batch at or above an offset, which is a batch boundary. */
    void truncate(long fromOffsetInclusive);

    /** Forgets everything. */
    default void clear() {
        truncate(Long.MIN_VALUE);
    }

    /**
     * Whole batches from the one that contains an offset, none reaching above the end; at least one if there is any,
     * then as many as fit.
     *
     * @return null if the batch at {@code fromOffset} is not held
     */
    @Nullable
    TailSlice read(long fromOffset, long endOffsetExclusive, int maxBytes);
}
