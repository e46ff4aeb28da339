package io.thalweg.client.api.copy;

import io.thalweg.client.api.admin.ListedOffset;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Reads and writes logs as raw batches, without decompressing them. Thread-safe. Calls block, retry transient failures
 * until the request timeout expires, and then throw a {@code ThalwegException}.
 */
public interface StoredLogs {

    /**
     * The result of an append.
     *
     * @param batches the number of batches that were stored, counted from the first
     * @param logEnd the log end offset after those batches and any gaps
     */
    record Appended(int batches, long logEnd) {}

    /**
     * Where a copied batch was stored.
     *
     * @param count the number of offsets that it uses
     */
    record Copied(long offset, long sourceOffset, long count, long appendTime) {}

    /**
     * Returns a view whose calls throw a {@code RetriableException} at the first transient failure, so that an
     * unavailable log does not block a thread that serves other logs too. After a broker has left one call without a
     * response, calls to it fail immediately until it responds again. Only {@code OVERLOADED}, as for a quota, is
     * still retried.
     */
    default StoredLogs withoutRetries() {
        return this;
    }

    /**
     * Returns the log start offset, high watermark and log end offset, from a leader whose leadership is confirmed. The
     * result's {@code offset} is the last stable offset, which is below the high watermark while a transaction is open.
     */
    ListedOffset ends(LogName log);

    /**
     * Reads committed batches, starting with the batch that contains the offset, and verifies their checksums. The
     * result is empty from the last stable offset on, and has a control batch in place of each aborted batch. In a
     * compacted log, offsets may be missing before and between the batches.
     *
     * @param epochBefore the expected leader epoch of the batch before the offset, or -1. If the log has a different
     *     epoch there, the call fails with {@code OFFSET_OUT_OF_RANGE}
     */
    List<StoredBatch> read(LogName log, long offset, long epochBefore);

    /**
     * Like {@link #read(LogName, long, long)}, with a preferred size. The first batch is returned even if it is larger.
     *
     * @param maxBytes 0 for the default of 1 MiB; brokers return at most 8 MiB
     */
    default List<StoredBatch> read(LogName log, long offset, long epochBefore, int maxBytes) {
        return read(log, offset, epochBefore);
    }

    /**
     * Like {@link #read(LogName, long, long, int)}, with what is needed to compare the batches with a cut.
     */
    default SourceRead readSource(LogName log, long offset, long epochBefore, int maxBytes) {
        return new SourceRead(
                read(log, offset, epochBefore, maxBytes).stream()
                        .map(SourceBatch::plain)
                        .toList(),
                0);
    }

    /**
     * If retention has removed records from this offset on while a scheduled job holds the log start, returns the end
     * of that range. Otherwise returns 0.
     */
    default long expiredEnd(LogName log, long offset) {
        return 0;
    }

    /** Blocks until this offset is committed or out of range, or until the leader has waited for {@code atMost}. */
    void awaitCommit(LogName log, long offset, Duration atMost);

    /**
     * Appends batches from the same partition of another topic, preserving their append times. Each batch is stored at
     * its original offset, or at the log end if that is higher. After a failure, any prefix of the batches may have
     * been stored.
     *
     * @param logEnd the expected log end offset; the call fails with {@code LOG_END_MISMATCH} if it differs
     * @param batches the batches, at most 16,000,000 bytes and without control batches
     * @param fillTo the offset up to which the log is filled with gaps after the batches
     */
    Appended append(LogName log, long logEnd, UUID sourceTopicId, List<StoredBatch> batches, long fillTo);

    /**
     * Like {@link #append(LogName, long, UUID, List, long)}, with an append time for the gaps after the batches.
     *
     * @param fillTimeMillis if positive, those gaps count as content of the log: the end offset that Kafka clients see
     *     lies after them, and retention treats them like records of this age
     */
    default Appended append(
            LogName log, long logEnd, UUID sourceTopicId, List<StoredBatch> batches, long fillTo, long fillTimeMillis) {
        if (fillTimeMillis != 0) {
            throw new UnsupportedOperationException("these logs do not support gaps with an append time");
        }
        return append(log, logEnd, sourceTopicId, batches, fillTo);
    }

    /**
     * Asks the leader to <b>delete all records of the log</b> if it ends at {@code logEnd}. The deletion is
     * asynchronous; {@link #ends} shows when it is complete.
     */
    void startAtEnd(LogName log, long logEnd);

    /**
     * Asks the leader to compact a log that ends with copied batches, which is never compacted automatically.
     * Compaction appends control batches. Repeat the call with the same arguments to find out when it has finished.
     *
     * @param logEnd the log end offset at the time of the first call
     * @return whether compaction is still in progress
     */
    default boolean compact(LogName log, long logEnd) {
        return false;
    }

    /**
     * Returns the last committed batch that {@link #append} has stored, even if it has been deleted since.
     */
    default Optional<Copied> lastCopied(LogName log) {
        return Optional.empty();
    }
}
