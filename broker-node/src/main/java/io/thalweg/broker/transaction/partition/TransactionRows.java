package io.thalweg.broker.transaction.partition;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.transaction.OpenTransaction;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The derived table in which a replica stores what it knows of transactions. All numbers are big-endian.
 *
 * <pre>
 * key                       value
 * 0                         format (1), high watermark, markers, aborted records, end of batches, end of aborts
 * 1, producer id, number    an open transaction: producer id, epoch (4), number, first offset, records, start time
 * 2, offset of a marker     markers and aborted records before it, committed (1), the transaction as above if any
 * 3, producer id, number    present if the transaction was aborted
 * </pre>
 */
record TransactionRows(LogStore store, LogId log) {
    static final byte TABLE = 3;

    private static final byte SUMMARY = 0;
    private static final byte OPEN = 1;
    private static final byte MARKER = 2;
    private static final byte ABORTED = 3;
    private static final byte FORMAT = 1;
    private static final int TRANSACTION_BYTES = 5 * Long.BYTES + Integer.BYTES;

    /**
     * @param highWatermark the rows describe the log up to this offset
     * @param batchesEnd no transactional batch lies at or above this offset
     * @param abortsEnd the offset of the last abort marker; no aborted batch lies at or above it
     */
    record Summary(long highWatermark, MarkerEntry.Totals totals, long batchesEnd, long abortsEnd) {}

    /** Null if the log has never had a transaction. */
    @Nullable
    Summary summary() {
        byte[] value = store.value(log, TABLE, new byte[] {SUMMARY});
        if (value == null) {
            return null;
        }
        ByteBuffer row = ByteBuffer.wrap(value).position(1);
        return new Summary(row.getLong(), readTotals(row), row.getLong(), row.getLong());
    }

    List<OpenTransaction> openTransactions() {
        List<OpenTransaction> open = new ArrayList<>();
        store.scan(log, TABLE, new byte[] {OPEN}, (key, value) -> open.add(readTransaction(ByteBuffer.wrap(value))));
        return open;
    }

    boolean isAborted(TransactionKey transaction) {
        return store.value(log, TABLE, key(ABORTED, transaction)) != null;
    }

    /** Visits the markers from an offset on, in log order, until the visitor returns false. */
    void markersFrom(long offset, Predicate<MarkerEntry> visitor) {
        store.scan(log, TABLE, new byte[] {MARKER}, markerKey(offset), (key, value) -> {
            ByteBuffer row = ByteBuffer.wrap(value);
            return visitor.test(new MarkerEntry(
                    ByteBuffer.wrap(key).getLong(1),
                    readTotals(row),
                    row.get() != 0,
                    row.hasRemaining() ? readTransaction(row) : null));
        });
    }

    void put(Summary summary, LogChanges changes) {
        ByteBuffer row = ByteBuffer.allocate(1 + 5 * Long.BYTES).put(FORMAT).putLong(summary.highWatermark());
        write(summary.totals(), row).putLong(summary.batchesEnd()).putLong(summary.abortsEnd());
        changes.put(log, TABLE, new byte[] {SUMMARY}, row.array());
    }

    void put(OpenTransaction open, LogChanges changes) {
        ByteBuffer row = write(open, ByteBuffer.allocate(TRANSACTION_BYTES));
        changes.put(log, TABLE, key(OPEN, TransactionKey.of(open)), row.array());
    }

    void put(MarkerEntry marker, LogChanges changes) {
        OpenTransaction ended = marker.ended();
        ByteBuffer row = ByteBuffer.allocate(2 * Long.BYTES + 1 + (ended == null ? 0 : TRANSACTION_BYTES));
        write(marker.before(), row).put((byte) (marker.committed() ? 1 : 0));
        changes.put(log, TABLE, markerKey(marker.offset()), (ended == null ? row : write(ended, row)).array());
        OpenTransaction aborted = marker.aborted();
        if (aborted != null) {
            changes.put(log, TABLE, key(ABORTED, TransactionKey.of(aborted)), new byte[] {FORMAT});
        }
    }

    void removeOpen(TransactionKey transaction, LogChanges changes) {
        changes.remove(log, TABLE, key(OPEN, transaction));
    }

    void remove(MarkerEntry marker, LogChanges changes) {
        changes.remove(log, TABLE, markerKey(marker.offset()));
        OpenTransaction aborted = marker.aborted();
        if (aborted != null) {
            changes.remove(log, TABLE, key(ABORTED, TransactionKey.of(aborted)));
        }
    }

    private static byte[] key(byte kind, TransactionKey transaction) {
        return ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(kind)
                .putLong(transaction.producerId())
                .putLong(transaction.number())
                .array();
    }

    private static byte[] markerKey(long offset) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(MARKER).putLong(offset).array();
    }

    private static ByteBuffer write(MarkerEntry.Totals totals, ByteBuffer row) {
        return row.putLong(totals.markers()).putLong(totals.abortedRecords());
    }

    private static MarkerEntry.Totals readTotals(ByteBuffer row) {
        return new MarkerEntry.Totals(row.getLong(), row.getLong());
    }

    private static ByteBuffer write(OpenTransaction transaction, ByteBuffer row) {
        return row.putLong(transaction.producerId())
                .putInt(transaction.producerEpoch())
                .putLong(transaction.number())
                .putLong(transaction.firstOffset())
                .putLong(transaction.records())
                .putLong(transaction.startTimeMillis());
    }

    private static OpenTransaction readTransaction(ByteBuffer row) {
        return new OpenTransaction(
                row.getLong(), row.getInt(), row.getLong(), row.getLong(), row.getLong(), row.getLong());
    }
}
