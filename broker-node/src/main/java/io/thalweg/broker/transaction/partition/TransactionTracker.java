package io.thalweg.broker.transaction.partition;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.OpenTransaction;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Follows the transactional batches and markers of one log, on every replica, so that a new leader knows the open and
 * the aborted transactions without a search.
 *
 * <p>This is derived state. What lies below the high watermark is stored in {@link TransactionRows}, in the write that
 * stores the high watermark. The rest is in memory, and is read from the log again after a restart. A log that has
 * never had a transaction has no rows. Only for the partition's loop; other threads use a {@link TransactionView}.
 */
public final class TransactionTracker {
    /** Limits the size of one write, and the time that the loop spends on it. */
    static final int MAX_PRUNED_MARKERS = 2_048;

    /** A batch or a marker above the high watermark. Exactly one of the two is set. */
    private record Event(
            long offset,
            @Nullable OpenTransaction batch,
            @Nullable TransactionMarker marker) {}

    private final TransactionRows rows;
    private final ArrayDeque<Event> uncommitted = new ArrayDeque<>(0);
    /** In the order of their first offsets. */
    private final Map<TransactionKey, OpenTransaction> open = new LinkedHashMap<>();
    /** Transactions whose row is outdated, each with whether the store may have a row for it. */
    private final Map<TransactionKey, Boolean> changed = new LinkedHashMap<>();
    /** Markers that readers cannot find in the store yet. The first {@link #writing} are in a pending write. */
    private final List<MarkerEntry> unwritten = new ArrayList<>(0);
    /** Markers that were cut from the log and still have rows. */
    private final List<MarkerEntry> cut = new ArrayList<>(0);

    private int writing;
    private MarkerEntry.Totals totals = MarkerEntry.Totals.ZERO;
    private long batchesEnd;
    private long abortsEnd;
    private boolean dirty;
    /** The store has no marker below this offset. */
    private long prunedTo;

    /** Null if the state has changed since the last view. */
    private @Nullable TransactionView view = TransactionView.NONE;

    /** The tracker of an empty log. */
    public TransactionTracker(LogStore store, LogId log) {
        this.rows = new TransactionRows(store, log);
    }

    /** Loads the stored rows. The batches above the high watermark follow through {@link #appended}. */
    public void recover(long storedHighWatermark) {
        TransactionRows.Summary summary = rows.summary();
        if (summary == null) {
            return;
        }
        totals = summary.totals();
        batchesEnd = summary.batchesEnd();
        abortsEnd = summary.abortsEnd();
        replaceOpen(rows.openTransactions());
        view = null;
        if (summary.highWatermark() > storedHighWatermark) {
            // Damage has cut the log below what the rows describe.
            forgetFrom(storedHighWatermark);
        }
    }

    /** A stamped batch was appended. */
    public void appended(RecordBatch batch) {
        if (batch.isTransactional()) {
            var content = new OpenTransaction(
                    batch.producerId(),
                    batch.producerEpoch(),
                    batch.transactionNumber(),
                    batch.baseOffset(),
                    batch.recordCount(),
                    batch.appendTimeMillis());
            uncommitted.add(new Event(batch.baseOffset(), content, null));
        } else if (batch.isControl()) {
            ControlRecords.asTransactionMarker(batch)
                    .ifPresent(marker -> uncommitted.add(new Event(batch.baseOffset(), null, marker)));
        }
    }

    /** The log was cut at or above the high watermark. */
    public void truncated(long fromOffset) {
        while (!uncommitted.isEmpty() && uncommitted.getLast().offset() >= fromOffset) {
            uncommitted.removeLast();
        }
    }

    /** Everything below the offset is committed. */
    public void committed(long highWatermark) {
        while (!uncommitted.isEmpty() && uncommitted.getFirst().offset() < highWatermark) {
            Event event = uncommitted.removeFirst();
            if (event.batch() != null) {
                add(event.batch());
            } else if (event.marker() != null) {
                end(event.offset(), event.marker());
            }
            dirty = true;
            view = null;
        }
    }

    private void add(OpenTransaction batch) {
        TransactionKey key = TransactionKey.of(batch);
        OpenTransaction known = open.get(key);
        open.put(key, known == null ? batch : known.withRecords(known.records() + batch.records()));
        changed.putIfAbsent(key, known != null);
        batchesEnd = batch.firstOffset() + batch.records();
    }

    private void end(long offset, TransactionMarker marker) {
        TransactionKey key = TransactionKey.of(marker);
        MarkerEntry entry = new MarkerEntry(offset, totals, marker.committed(), open.remove(key));
        if (entry.ended() != null) {
            changed.putIfAbsent(key, true);
        }
        // Also without batches: a replica that lacks the beginning of the log must arrive at the same value.
        abortsEnd = marker.committed() ? abortsEnd : offset;
        totals = entry.after();
        unwritten.add(entry);
    }

    /** Adds the changed rows to the write that stores this high watermark. */
    public void store(long highWatermark, LogChanges changes) {
        committed(highWatermark);
        if (!dirty) {
            return;
        }
        cut.forEach(marker -> rows.remove(marker, changes));
        cut.clear();
        changed.forEach((key, stored) -> {
            OpenTransaction transaction = open.get(key);
            if (transaction != null) {
                rows.put(transaction, changes);
            } else if (stored) {
                rows.removeOpen(key, changes);
            }
        });
        changed.clear();
        unwritten.subList(writing, unwritten.size()).forEach(marker -> rows.put(marker, changes));
        writing = unwritten.size();
        rows.put(new TransactionRows.Summary(highWatermark, totals, batchesEnd, abortsEnd), changes);
        dirty = false;
    }

    /** The writes of all earlier calls of {@link #store} have returned. */
    public void written() {
        if (writing > 0) {
            unwritten.subList(0, writing).clear();
            writing = 0;
            view = null;
        }
    }

    /**
     * Adds the removal of markers below the stored log start to a write. Returns whether more of them remain.
     *
     * @param storedStart must be visible to readers already, so that they notice if a row that they need is gone
     */
    public boolean prune(long storedStart, LogChanges changes) {
        long end = unwritten.isEmpty()
                ? storedStart
                : Math.min(storedStart, unwritten.get(0).offset());
        if (totals.markers() == 0 || end <= prunedTo) {
            return false;
        }
        List<MarkerEntry> old = new ArrayList<>();
        rows.markersFrom(
                prunedTo, marker -> marker.offset() < end && old.add(marker) && old.size() < MAX_PRUNED_MARKERS);
        old.forEach(marker -> rows.remove(marker, changes));
        boolean more = old.size() == MAX_PRUNED_MARKERS;
        prunedTo = more ? old.get(old.size() - 1).offset() + 1 : end;
        return more;
    }

    /** A recovery has cut the log below its high watermark. Transactions whose marker is gone are open again. */
    public void rewound(long end, LogChanges changes) {
        committed(end);
        uncommitted.clear();
        if (totals.markers() > 0 || batchesEnd > 0) {
            forgetFrom(end);
            store(end, changes);
        }
    }

    private void forgetFrom(long end) {
        TreeMap<Long, MarkerEntry> gone = new TreeMap<>();
        rows.markersFrom(end, marker -> gone.put(marker.offset(), marker) == null);
        cut.addAll(gone.values());
        while (!unwritten.isEmpty() && unwritten.get(unwritten.size() - 1).offset() >= end) {
            MarkerEntry marker = unwritten.remove(unwritten.size() - 1);
            gone.put(marker.offset(), marker);
            cut.add(marker);
        }
        writing = Math.min(writing, unwritten.size());
        List<OpenTransaction> transactions = new ArrayList<>(open.values());
        gone.values().stream().map(MarkerEntry::ended).filter(Objects::nonNull).forEach(transactions::add);
        transactions.forEach(transaction -> changed.put(TransactionKey.of(transaction), true));
        transactions.removeIf(transaction -> transaction.firstOffset() >= end);
        transactions.replaceAll(transaction ->
                transaction.withRecords(Math.min(transaction.records(), end - transaction.firstOffset())));
        replaceOpen(transactions);
        totals = gone.isEmpty() ? totals : gone.firstEntry().getValue().before();
        prunedTo = Math.min(prunedTo, end);
        dirty = true;
        view = null;
    }

    private void replaceOpen(List<OpenTransaction> transactions) {
        open.clear();
        transactions.stream()
                .sorted(Comparator.comparingLong(OpenTransaction::firstOffset))
                .forEach(transaction -> open.put(TransactionKey.of(transaction), transaction));
    }

    /** The log was dropped with its rows. */
    public void reset() {
        uncommitted.clear();
        open.clear();
        changed.clear();
        unwritten.clear();
        cut.clear();
        writing = 0;
        totals = MarkerEntry.Totals.ZERO;
        batchesEnd = 0;
        abortsEnd = 0;
        dirty = false;
        prunedTo = 0;
        view = TransactionView.NONE;
    }

    /** The transactions as of the newest high watermark that {@link #committed} was given. */
    public TransactionView view() {
        TransactionView current = view;
        if (current == null) {
            current = new TransactionView(
                    rows, List.copyOf(open.values()), List.copyOf(unwritten), totals, batchesEnd, abortsEnd);
            view = current;
        }
        return current;
    }
}
