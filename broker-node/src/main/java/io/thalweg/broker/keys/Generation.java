package io.thalweg.broker.keys;

import io.thalweg.broker.log.KeyStore;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.transaction.partition.TransactionView;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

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

    /** The same for the records that are older than the generation. It is small, because many may begin together. */
    private static final long MAX_UNLIMITED_BACKLOG = 256;

    private static final int READ_BYTES = 256 << 10;
    private static final int MAX_DECODED_BYTES = 2 << 20;

    /** What the row of a record counts as, in decoded bytes. */
    private static final int BYTES_PER_RECORD = 128;

    static final int MAX_ROWS_PER_WRITE = 1 << 14;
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
    private final HotKeys hotKeys;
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
    private boolean stored;
    private boolean mayHaveHotKeys;

    /** The end of the last record that no lookup would find: it is in the wrong partition, or cannot be decoded. */
    private long misplacedEnd;

    /** A leader never replaces committed records, so it checks the anchor once in its epoch. */
    private long verifiedEpoch = UNVERIFIED;

    /** Begins an empty generation. */
    Generation(KeyStore store, HotKeys hotKeys, KeyScheme scheme, KeyedLog log, long nowMillis) {
        this.store = store;
        this.hotKeys = hotKeys;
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
    Generation(KeyStore store, HotKeys hotKeys, KeyScheme scheme, long id, byte[] storedState) {
        ByteBuffer state = ByteBuffer.wrap(storedState).position(1);
        this.stored = true;
        this.store = store;
        this.hotKeys = hotKeys;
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
        // Pacing new records too would keep the index behind a fast producer forever.
        boolean paced = isBuilding();
        boolean needsSpace = paced || highWatermark - end > MAX_UNLIMITED_LAG;
        if ((needsSpace && !limit.hasDiskSpace()) || (paced && !limit.isOpen())) {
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

    /** A few compressed bytes can hold a million records, so a step is bounded by what it decodes. */
    private void write(KeyedLog log, LogSlice slice) {
        var step = new Rows();
        long next = slice.nextOffset();
        TransactionView transactions = log.log().transactions();
        for (RecordBatch batch : RecordBatches.of(slice.batches())) {
            if (step.decodedBytes >= MAX_DECODED_BYTES) {
                next = batch.baseOffset();
                break;
            }
            if (!batch.isControl() && (transactions.isOpen(batch) || !transactions.isAborted(batch))) {
                step.addAll(batch);
            }
        }
        backlogRows = end < backlogEnd ? rows : backlogRows;
        end = next;
        step.write();
    }

    /** The rows of one step. Rows above the stored end are harmless, so a large batch is written in parts. */
    private final class Rows {
        private long[] pairs = new long[16];
        private int length;
        private long decodedBytes;

        void addAll(RecordBatch batch) {
            KeyScheme placement = scheme.at(batch.baseOffset());
            try (RecordWalk walk = RecordWalk.of(batch)) {
                while (walk.next()) {
                    decodedBytes += walk.recordBytes() + BYTES_PER_RECORD;
                    ByteBuffer key = walk.key();
                    if (key != null && placement.owns(key)) {
                        add(scheme.hash(key), walk.offset());
                        if (batch.isErasure()) {
                            add(LastErasure.rowHash(scheme.hash(key)), walk.offset());
                        }
                    } else if (key != null) {
                        misplacedEnd = walk.offset() + 1;
                    }
                }
            } catch (MalformedBatchException e) {
                misplacedEnd = batch.nextOffset();
            }
        }

        private void add(long hash, long offset) {
            if (length == 2 * MAX_ROWS_PER_WRITE) {
                write();
            } else if (length == pairs.length) {
                pairs = Arrays.copyOf(pairs, 2 * length);
            }
            pairs[length++] = hash;
            pairs[length++] = offset;
            rows++;
        }

        void write() {
            stored = true;
            long[] added = Arrays.copyOf(pairs, length);
            if (mayHaveHotKeys) {
                hotKeys.update(id, added);
            }
            store.write(id, state(), added);
            length = 0;
        }
    }

    /** As {@link KeyStore#find}. */
    long find(long hash, long fromOffset, boolean descending) {
        HotKeys.Newest known = descending ? newest(hash) : null;
        if (known != null && known.row() <= fromOffset) {
            return known.row();
        }
        long row = store.find(id, hash, fromOffset, descending);
        if (descending && fromOffset == end - 1) {
            mayHaveHotKeys = true;
            hotKeys.putRow(id, hash, row);
        }
        return row;
    }

    /** Reads only memory. */
    HotKeys.@Nullable Newest newest(long hash) {
        return hotKeys.get(id, hash);
    }

    void remember(long hash, HotKeys.Copy copy) {
        hotKeys.putRecord(id, hash, copy);
    }

    /** Whether the log has no record below the first row. An undo can bring such records back. */
    boolean coversStartOf(KeyedLog log) {
        return start <= log.logStart();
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

    /** Whether it has yet to index the records that are older than itself. */
    boolean isBuilding() {
        return backlogEnd - end > MAX_UNLIMITED_BACKLOG;
    }

    /** It has no row of a record that was removed before the cut passed this offset. */
    long cleanedEnd() {
        return Math.max(start, cleanedEnd);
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
                || (cleaned && log.log().layout().erasures().cut() > cleanedEnd)
                || (cleaned && (slowLookups || rows >= 2 * backlogRows || misplacedEnd > log.logStart()));
    }

    /** Whether it began so long ago, and may have rows of deleted records. */
    boolean needsErasure(KeyedLog log, long nowMillis, long maxAgeMillis) {
        return (log.logStart() > start || log.cleanedEnd() > cleanedEnd)
                && Math.abs(nowMillis - beganMillis) >= maxAgeMillis;
    }

    void drop() {
        if (stored) {
            store.drop(id);
        }
    }
}
