package io.thalweg.broker.keys;

import io.thalweg.broker.log.KeyStore;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.transaction.partition.TransactionView;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * One attempt to index a log: a row for every keyed record from {@code start} to {@code end}. Rows are only added.
 * Those of deleted records disappear when a later generation replaces this one.
 *
 * <p>The <i>anchor</i> is the high watermark at the last write, with the log's chain hash there. If the log still has
 * that hash there, the rows describe it. That one check covers recoveries, power failures and replaced logs. For one
 * thread at a time.
 */
final class Generation {
    /** A generation that is further behind, in offsets, is subject to the {@link BuildLimit}. */
    static final long MAX_UNLIMITED_LAG = 1 << 16;

    private static final int READ_BYTES = 256 << 10;
    private static final byte FORMAT = 1;
    private static final int STATE_BYTES = 1 + 2 * Integer.BYTES + 10 * Long.BYTES;
    private static final long UNVERIFIED = -1;

    enum Step {
        CURRENT,
        ADVANCED,
        BLOCKED,
        /** The rows may describe another log. */
        INVALID
    }

    private final KeyStore store;
    private final KeyScheme scheme;
    private final long id;
    private final int uid;
    private final int partitions;

    // The log when the generation began.
    private final long start;
    private final long backlogEnd;
    private final long cleanedEnd;
    private final long beganMillis;

    private long end;
    private long anchor;
    private long anchorChain;
    private long rows;
    private long backlogRows;

    /** The end of the last record that no lookup would find: it is in the wrong partition, or cannot be decoded. */
    private long misplacedEnd;

    /** A leader never replaces committed records, so it checks the anchor once in its epoch. */
    private long verifiedEpoch = UNVERIFIED;

    /** Begins an empty generation. */
    Generation(KeyStore store, KeyScheme scheme, KeyedLog log, long nowMillis) {
        this.store = store;
        this.scheme = scheme;
        this.id = store.newGeneration();
        this.uid = log.log().id().owner();
        this.partitions = scheme.partitions();
        this.start = log.logStart();
        this.backlogEnd = log.highWatermark();
        this.cleanedEnd = log.cleanedEnd();
        this.beganMillis = nowMillis;
        this.end = start;
    }

    /** Continues a stored generation, whose {@link #ownerOf owner} is known. */
    Generation(KeyStore store, KeyScheme scheme, long id, byte[] stored) {
        ByteBuffer state = ByteBuffer.wrap(stored).position(1);
        this.store = store;
        this.scheme = scheme;
        this.id = id;
        this.uid = state.getInt();
        this.partitions = state.getInt();
        this.start = state.getLong();
        this.backlogEnd = state.getLong();
        this.cleanedEnd = state.getLong();
        this.beganMillis = state.getLong();
        this.end = state.getLong();
        this.anchor = state.getLong();
        this.anchorChain = state.getLong();
        this.rows = state.getLong();
        this.backlogRows = state.getLong();
        this.misplacedEnd = state.getLong();
    }

    /** The partition uid in a stored state; -1 if another version has written it. */
    static int ownerOf(byte[] state) {
        return state.length == STATE_BYTES && state[0] == FORMAT
                ? ByteBuffer.wrap(state).getInt(1)
                : -1;
    }

    private byte[] state() {
        return ByteBuffer.allocate(STATE_BYTES)
                .put(FORMAT)
                .putInt(uid)
                .putInt(partitions)
                .putLong(start)
                .putLong(backlogEnd)
                .putLong(cleanedEnd)
                .putLong(beganMillis)
                .putLong(end)
                .putLong(anchor)
                .putLong(anchorChain)
                .putLong(rows)
                .putLong(backlogRows)
                .putLong(misplacedEnd)
                .array();
    }

    /** Checks the anchor, and indexes the next batches. */
    Step advance(KeyedLog log, BuildLimit limit) {
        long highWatermark = log.highWatermark();
        if (anchor > highWatermark) {
            // After a restart, a replica learns again what is committed.
            return log.established() ? Step.INVALID : Step.CURRENT;
        }
        if (partitions != scheme.partitions() || log.logStart() < start || log.logStart() > end) {
            return Step.INVALID;
        }
        if (end == highWatermark) {
            return verify(log) ? Step.CURRENT : Step.INVALID;
        }
        boolean far = highWatermark - end > MAX_UNLIMITED_LAG;
        // Pacing new records too would keep the index behind a fast producer forever.
        boolean paced = far && end < backlogEnd;
        if ((far && !limit.hasDiskSpace()) || (paced && !limit.isOpen())) {
            return verify(log) ? Step.BLOCKED : Step.INVALID;
        }
        // If the log is replaced meanwhile, then either the old anchor fails now, or the new one at the next step.
        OptionalLong chain = log.chainAt(highWatermark);
        LogSlice slice = log.read(end, READ_BYTES);
        if (!verify(log)) {
            return Step.INVALID;
        }
        if (chain.isEmpty() || slice.nextOffset() <= end) {
            return Step.BLOCKED;
        }
        if (paced) {
            limit.spend(slice.batches().remaining());
        }
        anchor = highWatermark;
        anchorChain = chain.getAsLong();
        write(log, slice);
        return end == highWatermark ? Step.CURRENT : Step.ADVANCED;
    }

    private boolean verify(KeyedLog log) {
        if (end > start && !isVerifiedFor(log) && !log.chainAt(anchor).equals(OptionalLong.of(anchorChain))) {
            return false;
        }
        verifiedEpoch = log.established() ? log.leaderEpoch() : UNVERIFIED;
        return true;
    }

    private void write(KeyedLog log, LogSlice slice) {
        LongStream.Builder pairs = LongStream.builder();
        TransactionView transactions = log.log().transactions();
        for (RecordBatch batch : RecordBatches.of(slice.batches())) {
            if (!batch.isControl() && (transactions.isOpen(batch) || !transactions.isAborted(batch))) {
                addRows(batch, pairs);
            }
        }
        long[] added = pairs.build().toArray();
        rows += added.length / 2;
        backlogRows = end < backlogEnd ? rows : backlogRows;
        end = slice.nextOffset();
        store.write(id, state(), added);
    }

    private void addRows(RecordBatch batch, LongStream.Builder pairs) {
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                ByteBuffer key = walk.key();
                if (key != null && scheme.owns(key)) {
                    pairs.add(scheme.hash(key)).add(walk.offset());
                } else if (key != null) {
                    misplacedEnd = walk.offset() + 1;
                }
            }
        } catch (MalformedBatchException e) {
            misplacedEnd = batch.nextOffset();
        }
    }

    /** As {@link KeyStore#find}. */
    long find(long hash, long fromOffset, boolean descending) {
        return store.find(id, hash, fromOffset, descending);
    }

    boolean isVerifiedFor(KeyedLog log) {
        return log.established() && verifiedEpoch == log.leaderEpoch();
    }

    long end() {
        return end;
    }

    long rows() {
        return rows;
    }

    long misplacedEnd() {
        return misplacedEnd;
    }

    /**
     * Whether so many rows are obsolete that a new generation is worth reading the log again. That happens at most once
     * for each cleaning, or for each retention period, so it multiplies the existing work by a constant.
     *
     * @param slowLookups whether lookups have met many rows of removed records
     */
    boolean isWorthReplacing(KeyedLog log, boolean slowLookups) {
        boolean cleaned = log.cleanedEnd() > cleanedEnd;
        return log.logStart() - start > (end - start) / 2
                || (cleaned && (slowLookups || rows >= 2 * backlogRows || misplacedEnd > log.logStart()));
    }

    /** Whether it began so long ago, and may have rows of deleted records. */
    boolean needsErasure(KeyedLog log, long nowMillis, long maxAgeMillis) {
        return (log.logStart() > start || log.cleanedEnd() > cleanedEnd)
                && Math.abs(nowMillis - beganMillis) >= maxAgeMillis;
    }

    void drop() {
        if (end > start) {
            store.drop(id);
        }
    }
}
