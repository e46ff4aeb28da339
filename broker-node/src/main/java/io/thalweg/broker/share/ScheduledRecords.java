package io.thalweg.broker.share;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One page of the records of a partition that are not due yet, in offset order.
 *
 * @param records may be fewer than requested, or none, even if further pages follow
 * @param nextOffset where the next page starts, or {@link #END}
 */
public record ScheduledRecords(List<Entry> records, long nextOffset) {
    public static final long END = -1;
    public static final int MAX_RECORDS = 1_000;
    public static final int MAX_KEY_BYTES = 1_024;

    /** A scheduled record. Its key is truncated to {@link #MAX_KEY_BYTES}. */
    public record Entry(
            long offset, long dueMillis, @Nullable ByteBuffer key) {}
}
