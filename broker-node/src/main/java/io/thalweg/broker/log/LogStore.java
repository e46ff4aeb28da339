package io.thalweg.broker.log;

import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * All logs of one broker. What a write contains is stored as a whole or not at all, over all its logs, and after a
 * crash the store holds a prefix of all writes that includes every synced one.
 *
 * <p>Threads: {@link #recover} first, once. Then {@link #write} by one thread at a time, {@link #sync} by one thread at
 * a time beside it, and everything else from any thread. Reads see a write as soon as it has returned. A
 * {@link StorageFault} from any method is final: the process stops.
 */
public interface LogStore extends AutoCloseable {
    /**
     * Loads every log, verified from its stored high watermark to its end: checksum, contiguity, chain hash. At the
     * first damage the log is cut, marked as damaged, and {@link StoredLog#damage} says so, now and at every later
     * recovery. Everything returned is durable.
     */
    List<StoredLog> recover();

    /**
     * Stores the changes atomically: visible to reads on return, durable after a later {@link #sync}.
     *
     * @throws IllegalStateException if a change does not fit the log; nothing was written
     * @throws StorageFault if the disk refuses; what was written is unknown
     */
    void write(LogChanges changes);

    /** Number of writes in the life of the data folder, also over restarts; each {@link #write} adds one. */
    long writtenSequence();

    /**
     * Blocks until everything written before the call is durable, without blocking writers meanwhile.
     *
     * @return the {@link #writtenSequence} that is now durable
     */
    long sync();

    /**
     * Reads whole, checked batches from the one that contains {@code fromOffset} (its earlier records come along) up to
     * {@code endOffsetExclusive}: no batch that reaches above it. At least one batch if there is any, then as many as
     * fit.
     *
     * @param maxBytes bound on the bytes returned, but for the first batch
     * @return empty if {@code fromOffset} is at or above the end, below the log start, or the log is unknown
     * @throws LogDamage if a batch is missing or fails its checksum; nothing of it is returned
     */
    LogSlice read(LogId log, long fromOffset, long endOffsetExclusive, int maxBytes);

    /**
     * As the other, into memory of the caller. It shares the disk with replays, so it is not for a partition loop.
     *
     * @param memory gives an empty buffer of so many bytes; if it is asked again, the last buffer counts
     */
    default LogSlice read(
            LogId log, long fromOffset, long endOffsetExclusive, int maxBytes, IntFunction<ByteBuffer> memory) {
        LogSlice slice = read(log, fromOffset, endOffsetExclusive, maxBytes);
        if (slice.isEmpty()) {
            return slice;
        }
        ByteBuffer copy = memory.apply(slice.batches().remaining());
        return new LogSlice(
                slice.baseOffset(),
                slice.nextOffset(),
                copy.put(slice.batches().duplicate()).flip());
    }

    /**
     * As {@link #read}, but batches that are {@linkplain BatchOutline#withheld withheld} from clients are not read. The
     * slice ends before the first of them; or, if it would begin with one, it {@linkplain LogSlice#isWithheld stands
     * for} all that follow each other there.
     */
    LogSlice readForClients(
            LogId log, long fromOffset, long endOffsetExclusive, int maxBytes, IntFunction<ByteBuffer> memory);

    /**
     * As {@link #readForClients} or {@link #read}, for a thread that also serves other readers. It may return fewer
     * batches than fit, and waits for the disk only to look them up.
     *
     * @throws NotCached if the batches are not in memory
     */
    LogSlice readCached(
            LogId log,
            long fromOffset,
            long endOffsetExclusive,
            int maxBytes,
            IntFunction<ByteBuffer> memory,
            boolean forClients);

    /**
     * As {@link #readForClients}, but leaves the batches in their files. The caller closes the result.
     *
     * @return null if they must be read instead: they are small, very recent, uncached, withheld, or fail a check
     */
    default @Nullable BatchFiles openFiles(LogId log, long fromOffset, long endOffsetExclusive, int maxBytes) {
        return null;
    }

    /**
     * Visits batches without reading them, from the one that contains an offset, or from the log start if that is
     * later, and none that reaches above the end.
     *
     * @param visitor says whether to go on; it must not call the store
     */
    void outline(LogId log, long fromOffset, long endOffsetExclusive, Predicate<BatchOutline> visitor);

    /**
     * Chain hash of everything below an offset, as stored with the batch that ends there.
     *
     * @return empty if the offset is no batch boundary, lies below the log start, or the log is unknown
     */
    OptionalLong chainAt(LogId log, long offset);

    /**
     * Base offset of the first batch whose latest create time is at or after a time, never below the log start.
     *
     * @return {@code endOffsetExclusive} if no batch below it is that late, or the log is unknown
     */
    default long offsetForTime(LogId log, long timeMillis, long endOffsetExclusive) {
        return offsetForTime(log, timeMillis, 0, endOffsetExclusive);
    }

    /** As {@link #offsetForTime(LogId, long, long)}, but never below {@code fromOffset}. */
    long offsetForTime(LogId log, long timeMillis, long fromOffset, long endOffsetExclusive);

    /**
     * The log start that retention asks for: goes over whole batches from the current one on as long as the limits let
     * them pass. Changes nothing.
     *
     * @return a batch boundary at or below {@code endOffsetExclusive}, at least the log start
     */
    long retentionStart(LogId log, RetentionLimits limits, long endOffsetExclusive);

    /**
     * The time that surely has passed, in milliseconds since the epoch: what {@link #noteTime} was given last, also
     * before a restart; 0 if it never was.
     */
    long knownTimeMillis();

    /** Remembers a time that has passed. Durable after the next sync. */
    void noteTime(long millis);

    /** What {@link #noteDoubt} was given last, also before a restart. */
    DoubtedClock doubtedClock();

    /** Remembers a wall clock that is in doubt, or that it is not. Durable after the next sync. */
    void noteDoubt(DoubtedClock clock);

    /** Bytes of all batches from the log start to the log end, within one batch; 0 for an unknown log. */
    long sizeBytes(LogId log);

    /** The part of {@link #sizeBytes} in the batches that end at or below an offset. Takes one index lookup. */
    long bytesBelow(LogId log, long offset);

    /** The value of a row of a derived table, or null. */
    byte @Nullable [] value(LogId log, byte table, byte[] key);

    /** Visits the rows of a derived table whose keys begin with a prefix, in unsigned byte order of the keys. */
    default void scan(LogId log, byte table, byte[] keyPrefix, RowVisitor visitor) {
        scan(log, table, keyPrefix, keyPrefix, visitor);
    }

    /** As the other, from a first key on, which must begin with the prefix and need not exist. */
    void scan(LogId log, byte table, byte[] keyPrefix, byte[] firstKey, RowVisitor visitor);

    /**
     * Runs one pass of garbage collection: frees the space below the log starts and of deleted logs, sorts scattered
     * batches, and checks some old ones. Readers and writers go on. Call it about every 30 seconds, from one thread at
     * a time.
     *
     * @return bytes freed since the last call that returned
     * @throws LogDamage after the rest of the pass is done, if it found a damaged batch; those of further logs are
     *     {@linkplain Throwable#getSuppressed suppressed} exceptions
     */
    long reclaim(ReclaimControl control);

    /** Runs {@link #reclaim(ReclaimControl)} to its end at full speed. */
    default long reclaim() {
        return reclaim(ReclaimControl.UNLIMITED);
    }

    /**
     * Runs the part of {@link #reclaim(ReclaimControl)} that is cheap only while new batches are cached. Call it about
     * every second, from the thread that reclaims. It usually has nothing to do.
     *
     * @throws LogDamage as {@link #reclaim(ReclaimControl)} does
     */
    void separate(ReclaimControl control);

    /** Syncs and closes. No other call may be running or follow. */
    @Override
    void close();

    /** Receives the rows of {@link #scan}. */
    @FunctionalInterface
    interface RowVisitor {
        /** @return whether to go on */
        boolean visit(byte[] key, byte[] value);
    }
}
