package io.thalweg.client.api.copy;

import io.thalweg.client.api.admin.ListedOffset;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * Reads and writes logs batch by batch, without unpacking them. Thread-safe. Calls block, retry temporary failures
 * until the request timeout, and then throw a {@code ThalwegException}.
 */
public interface StoredLogs {

    /**
     * What an append has stored.
     *
     * @param batches how many of the given ones, from the first on
     * @param logEnd where the log ends behind them and behind gaps
     */
    record Appended(int batches, long logEnd) {}

    /** Log start, high watermark and log end, from a leader that surely leads. */
    ListedOffset ends(LogName log);

    /**
     * Committed batches from the one that holds the offset, with checksums verified; none at the high watermark. A
     * compacted log has holes between them, and before the first.
     *
     * @param epochBefore leader epoch of the batch before the offset, or -1. If the log has another one there, the call
     *     fails with {@code OFFSET_OUT_OF_RANGE}
     */
    List<StoredBatch> read(LogName log, long offset, long epochBefore);

    /** Returns when this offset is committed or outside the log, or when the leader has waited that long for it. */
    void awaitCommit(LogName log, long offset, Duration atMost);

    /**
     * Appends batches of the same partition of another topic, with their append times. Each goes to its own offset, or
     * to the log end if that is higher. After a failure any prefix of them may be stored.
     *
     * @param logEnd the call fails with {@code LOG_END_MISMATCH} unless the log ends here
     * @param batches no control batches, and at most 8 MiB
     * @param fillTo offsets below this one are used up behind the batches
     */
    Appended append(LogName log, long logEnd, UUID sourceTopicId, List<StoredBatch> batches, long fillTo);

    /** Asks the leader to <b>drop all that the log has</b>, if it ends there. {@link #ends} shows when it has. */
    void startAtEnd(LogName log, long logEnd);

    /**
     * Asks the leader to compact a log that ends with copied batches, which it never does by itself. A cleaning appends
     * control batches. Repeat the call with the same arguments to learn when it has ended.
     *
     * @param logEnd where the log ended at the first call
     * @return whether the cleaning has yet to end; always false from brokers of 0.2.0
     */
    default boolean compact(LogName log, long logEnd) {
        return false;
    }
}
