package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.DoubtedClock;
import io.thalweg.broker.log.LogFlags;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;

/**
 * Keys and values of the state family. Numbers are big-endian, sizes in parentheses are bytes, and {@code uid} is the
 * partition uid (4).
 *
 * <pre>
 * key                                  value
 * 00                                   write sequence (8), next position (8)
 * 01, uid                              the log row
 * 02, uid, leader epoch (8)            the epoch's first offset (8), and the chain hash there (8)
 * 03, uid, table (1), row key          a row of a derived table: 1 or 4 producers, 2 trims and clean section,
 *                                      3 transactions, 5 a marker if the producers are in 4, 16 groups
 * 04                                   the last journal frame whose rows are in the database (8)
 * 05                                   the last recorded time, in ms since 1970 (8); optional
 * 06                                   a clock in doubt: its time (8), and how long it has run steadily (8)
 * 07, table position (8), part (4)     the table's extent list
 * 08, uid, offset (8), position (8)    empty; a truncation marker, with the next position
 * 09, kind (1)                         0: position below which tables are listed; 1: position of the next run table;
 *                                      2: start of the last erasure sweep; 3, 4: the scrubber's next and last table
 *                                      (8 each)
 * 0a, uid, end offset (8)              a time mark: first offset (8), latest create time (8)
 * </pre>
 *
 * <p>The log row has: topic id (16), partition (4), log start (8), high watermark (8), applied offset (8), offset at
 * which the log was created or reset (8), chain hash there (8), flags (1; bit 0: unsynced acknowledgements, bit 1:
 * damaged), leader epoch in which the high watermark was learned (8).
 */
final class StateRows {
    private static final byte COUNTERS = 0;
    private static final byte LOG = 1;
    private static final byte EPOCH = 2;
    private static final byte TABLE = 3;
    private static final byte JOURNAL = 4;
    private static final byte TIME = 5;
    private static final byte DOUBT = 6;
    private static final byte EXTENTS = 7;
    private static final byte CUT = 8;
    private static final byte COLLECTOR = 9;
    private static final byte TIME_MARK = 10;
    private static final int UNSYNCED_ACKS = 1;
    private static final int DAMAGED = 2;
    private static final int COUNTERS_BYTES = 16;
    private static final int DOUBT_BYTES = 16;
    private static final int LOG_ROW_BYTES = 69;

    private static final int EPOCH_BYTES = 16;
    private static final int LOG_KEY_BYTES = 1 + Integer.BYTES;

    private StateRows() {}

    /** Write sequence and next append position. */
    record Counters(long sequence, long nextPosition) {
        byte[] value() {
            return ByteBuffer.allocate(COUNTERS_BYTES)
                    .putLong(sequence)
                    .putLong(nextPosition)
                    .array();
        }

        static Counters decode(byte[] value) {
            ByteBuffer row = row(value, COUNTERS_BYTES);
            return new Counters(row.getLong(), row.getLong());
        }
    }

    static byte[] countersKey() {
        return new byte[] {COUNTERS};
    }

    /** Of the row that {@link AppliedSequence} sets. */
    static byte[] journalKey() {
        return new byte[] {JOURNAL};
    }

    /** Of the row that {@link SerialWriter#noteTime} sets. */
    static byte[] timeKey() {
        return new byte[] {TIME};
    }

    /** Of the row that {@link SerialWriter#noteDoubt} sets. */
    static byte[] doubtKey() {
        return new byte[] {DOUBT};
    }

    static byte[] doubtValue(DoubtedClock clock) {
        return ByteBuffer.allocate(DOUBT_BYTES)
                .putLong(clock.wallMillis())
                .putLong(clock.evenMillis())
                .array();
    }

    static DoubtedClock doubt(byte[] value) {
        ByteBuffer row = row(value, DOUBT_BYTES);
        return new DoubtedClock(row.getLong(), row.getLong());
    }

    /** The numbers that the collector stores, in the order of their keys. */
    enum CollectorValue {
        LISTED_POSITION(0),
        NEXT_RUN_POSITION(1),
        ERASED_AT(2),
        SCRUB_POSITION(3),
        SCRUB_END(4);

        private final byte code;

        CollectorValue(int code) {
            this.code = (byte) code;
        }

        byte[] key() {
            return new byte[] {COLLECTOR, code};
        }
    }

    /** Common beginning of the rows of {@link ExtentLists}. */
    static byte[] extentsPrefix() {
        return new byte[] {EXTENTS};
    }

    /** Common beginning of the rows of {@link CutNotes}. */
    static byte[] cutsPrefix() {
        return new byte[] {CUT};
    }

    /** Of the row of {@link TimeMarks} whose batches end at an offset. */
    static byte[] timeMarkKey(LogId log, long endOffset) {
        return key(TIME_MARK, log, Long.BYTES).putLong(endOffset).array();
    }

    static byte[] number(long value) {
        return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
    }

    /** Where the log rows begin. */
    static byte[] firstLogKey() {
        return new byte[] {LOG};
    }

    static boolean isLogKey(byte[] key) {
        return key.length == LOG_KEY_BYTES && key[0] == LOG;
    }

    static LogId logOf(byte[] key) {
        return new LogId(ByteBuffer.wrap(key).getInt(1));
    }

    static byte[] logKey(LogId log) {
        return key(LOG, log, 0).array();
    }

    static byte[] logValue(LogHead head) {
        return ByteBuffer.allocate(LOG_ROW_BYTES)
                .putLong(head.seed().topicIdHigh())
                .putLong(head.seed().topicIdLow())
                .putInt(head.seed().partition())
                .putLong(head.state().logStart())
                .putLong(head.state().highWatermark())
                .putLong(head.state().appliedOffset())
                .putLong(head.base().offset())
                .putLong(head.base().chain())
                .put(bits(head.flags()))
                .putLong(head.state().watermarkEpoch())
                .array();
    }

    /** What a log row says; end, sums and epochs are elsewhere. */
    record LogRow(BatchSeed seed, LogState state, LogHead.Boundary base, LogFlags flags) {
        static LogRow decode(byte[] value) {
            ByteBuffer row = row(value, LOG_ROW_BYTES);
            try {
                BatchSeed seed = new BatchSeed(row.getLong(), row.getLong(), row.getInt());
                long logStart = row.getLong();
                long highWatermark = row.getLong();
                long appliedOffset = row.getLong();
                LogHead.Boundary base = new LogHead.Boundary(row.getLong(), row.getLong(), 0);
                LogFlags flags = flagsOf(row.get());
                long watermarkEpoch = row.getLong();
                LogState state = new LogState(logStart, highWatermark, appliedOffset, watermarkEpoch);
                return new LogRow(seed, state, base, flags);
            } catch (IllegalArgumentException e) {
                throw new StorageFault("a stored log row is invalid: " + e.getMessage(), e);
            }
        }
    }

    private static byte bits(LogFlags flags) {
        return (byte) ((flags.unsyncedAcks() ? UNSYNCED_ACKS : 0) | (flags.damaged() ? DAMAGED : 0));
    }

    private static LogFlags flagsOf(byte row) {
        return new LogFlags((row & UNSYNCED_ACKS) != 0, (row & DAMAGED) != 0);
    }

    static byte[] epochKey(LogId log, long epoch) {
        return key(EPOCH, log, Long.BYTES).putLong(epoch).array();
    }

    static byte[] epochValue(EpochOffset entry) {
        return ByteBuffer.allocate(EPOCH_BYTES)
                .putLong(entry.firstOffset())
                .putLong(entry.chain())
                .array();
    }

    static EpochOffset epoch(byte[] key, byte[] value) {
        ByteBuffer row = row(value, EPOCH_BYTES);
        return new EpochOffset(
                row(key, LOG_KEY_BYTES + Long.BYTES).getLong(LOG_KEY_BYTES), row.getLong(), row.getLong());
    }

    /** Common beginning of a log's epoch rows. */
    static byte[] epochPrefix(LogId log) {
        return key(EPOCH, log, 0).array();
    }

    /** Common beginning of all rows of a log's derived tables. */
    static byte[] tablesPrefix(LogId log) {
        return key(TABLE, log, 0).array();
    }

    static byte[] tableKey(LogId log, byte table, byte[] key) {
        return key(TABLE, log, 1 + key.length).put(table).put(key).array();
    }

    /** Bytes of a table row's key before the part that the caller chose. */
    static int tablePrefixBytes() {
        return LOG_KEY_BYTES + 1;
    }

    /** The first key after all that begin with a prefix; the prefix is not all ones. */
    static byte[] after(byte[] prefix) {
        byte[] next = prefix.clone();
        for (int i = next.length - 1; i >= 0; i--) {
            if (++next[i] != 0) {
                return next;
            }
        }
        throw new IllegalArgumentException("no key follows");
    }

    /**
     * A stored key or value of a fixed length. RocksDB vouches for the bytes, so another length means that something
     * else wrote them, and nothing of this store can be believed.
     *
     * @throws StorageFault if it has another length
     */
    static ByteBuffer row(byte[] stored, int bytes) {
        if (stored.length != bytes) {
            throw new StorageFault("a stored row has " + stored.length + " bytes, not " + bytes);
        }
        return ByteBuffer.wrap(stored);
    }

    private static ByteBuffer key(byte kind, LogId log, int more) {
        return ByteBuffer.allocate(LOG_KEY_BYTES + more).put(kind).putInt(log.partitionUid());
    }
}
