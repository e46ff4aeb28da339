package io.thalweg.broker.transaction.partition;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.transaction.OpenTransaction;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The transactions of a log at one high watermark. It knows every abort below its last stable offset, except those
 * whose marker the stored log start has passed since. Immutable; may read from the disk, on any thread.
 */
public final class TransactionView {
    /** The view of a log without transactions. */
    public static final TransactionView NONE =
            new TransactionView(null, List.of(), List.of(), MarkerEntry.Totals.ZERO, 0, 0);

    /** How many markers a count examines for aborted transactions that began before its first offset. */
    private static final int MAX_EXAMINED_MARKERS = 64;

    private final @Nullable TransactionRows rows;
    private final List<OpenTransaction> open;
    private final List<MarkerEntry> unwritten;
    private final MarkerEntry.Totals totals;
    private final long batchesEnd;
    private final long abortsEnd;

    TransactionView(
            @Nullable TransactionRows rows,
            List<OpenTransaction> open,
            List<MarkerEntry> unwritten,
            MarkerEntry.Totals totals,
            long batchesEnd,
            long abortsEnd) {
        this.rows = rows;
        this.open = open;
        this.unwritten = unwritten;
        this.totals = totals;
        this.batchesEnd = batchesEnd;
        this.abortsEnd = abortsEnd;
    }

    /** The transactions with batches below the high watermark and no marker below it, oldest first. */
    public List<OpenTransaction> open() {
        return open;
    }

    /** The oldest open transaction; null if there is none. */
    public @Nullable OpenTransaction blocking() {
        return open.isEmpty() ? null : open.get(0);
    }

    /** The lower of an offset and the first offset of the oldest open transaction. */
    public long stableUpTo(long offset) {
        return open.isEmpty() ? offset : Math.min(offset, open.get(0).firstOffset());
    }

    /**
     * Extends the end of the records to include the marker of the last aborted transaction. As in Kafka, a consumer
     * that has skipped aborted records then commits the offset after their marker.
     */
    public long includingAborts(long recordsEnd, long highWatermark) {
        return abortsEnd == 0 ? recordsEnd : Math.max(recordsEnd, Math.min(abortsEnd + 1, highWatermark));
    }

    /** Whether a transactional batch may contain this offset or a later one. */
    public boolean hasBatchesFrom(long offset) {
        return offset < batchesEnd;
    }

    /** Whether a batch below the high watermark belongs to a transaction whose outcome is not known yet. */
    public boolean isOpen(RecordBatch batch) {
        return batch.isTransactional()
                && open.stream().map(TransactionKey::of).anyMatch(TransactionKey.of(batch)::equals);
    }

    /** Whether a batch that is not {@linkplain #isOpen open} belongs to an aborted transaction. */
    public boolean isAborted(RecordBatch batch) {
        if (!batch.isTransactional() || batch.baseOffset() >= abortsEnd) {
            return false;
        }
        TransactionKey key = TransactionKey.of(batch);
        for (MarkerEntry marker : unwritten) {
            OpenTransaction aborted = marker.aborted();
            if (aborted != null && TransactionKey.of(aborted).equals(key)) {
                return true;
            }
        }
        return rows != null && rows.isAborted(key);
    }

    /**
     * How many offsets of a range hold a marker or an aborted record. If the range begins among the batches of an
     * aborted transaction, the result is an estimate.
     *
     * @param recordsEnd the end of the log's last batch of records
     */
    public long hiddenOffsets(long from, long recordsEnd) {
        if (totals.markers() == 0) {
            return 0;
        }
        List<MarkerEntry> next = markersFrom(from, from < abortsEnd ? MAX_EXAMINED_MARKERS : 1);
        if (next.isEmpty()) {
            return 0;
        }
        long aborted = totals.abortedRecords() - next.get(0).before().abortedRecords();
        for (MarkerEntry marker : next) {
            OpenTransaction transaction = marker.aborted();
            if (transaction != null && transaction.firstOffset() < from) {
                long inRange = Math.min(marker.offset(), recordsEnd) - from;
                aborted -= Math.max(transaction.records() - inRange, 1);
            }
        }
        List<MarkerEntry> trailing = markersFrom(recordsEnd, 1);
        long markersEnd = (trailing.isEmpty() ? totals : trailing.get(0).before()).markers();
        return markersEnd - next.get(0).before().markers() + aborted;
    }

    /** The first markers of this view from an offset on. The store may have newer ones already. */
    private List<MarkerEntry> markersFrom(long offset, int limit) {
        List<MarkerEntry> found = new ArrayList<>();
        long written = totals.markers() - unwritten.size();
        if (rows != null) {
            rows.markersFrom(
                    offset, marker -> marker.before().markers() < written && found.add(marker) && found.size() < limit);
        }
        for (MarkerEntry marker : unwritten) {
            if (marker.offset() >= offset && found.size() < limit) {
                found.add(marker);
            }
        }
        return found;
    }
}
