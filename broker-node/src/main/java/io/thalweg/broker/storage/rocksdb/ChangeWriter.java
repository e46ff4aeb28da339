package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.HeadDraft;
import io.thalweg.broker.log.LogChange;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Turns the steps of one write into its rows. Reused for every write; for one thread. */
final class ChangeWriter implements LogChange.Handler, AutoCloseable {
    private static final int RESERVED_BYTES = 1 << 20;

    private final Database database;
    private final Rows rows;
    private final IndexTrimmer trimmer;
    private final TimeMarkWriter timeMarks;

    /** The logs whose stored index rows this write has changed, with the lowest offset of such a row. */
    private final Map<LogId, Long> rewrittenFrom = new HashMap<>();

    private @Nullable HeadDraft draft;
    private long nextPosition;
    private long appendedBytes;
    private long cutCount;

    ChangeWriter(Database database) {
        this.database = database;
        rows = new Rows(database, RESERVED_BYTES);
        timeMarks = new TimeMarkWriter(rows);
        trimmer = new IndexTrimmer(database, rows);
    }

    /** Forgets the write before. */
    void begin(HeadDraft next, long firstPosition) {
        rows.clear();
        rewrittenFrom.clear();
        trimmer.begin();
        timeMarks.begin();
        appendedBytes = 0;
        draft = next;
        nextPosition = firstPosition;
    }

    /** Completes the rows with the counters. */
    Rows finish(long sequence) {
        rows.put(Family.STATE, StateRows.countersKey(), new StateRows.Counters(sequence, nextPosition).value());
        return rows;
    }

    /** The rows from {@link #finish} have been stored. */
    void stored() {
        trimmer.commit();
        timeMarks.commit();
    }

    /** Returns empty rows for a frame that is no write of a caller. */
    Rows emptyRows() {
        rows.clear();
        return rows;
    }

    /** Index rows of the log were added outside a write, possibly below its start. */
    void reindexed(LogId log, long fromOffset) {
        trimmer.rowAdded(log, fromOffset);
    }

    /** {@link TimeMarkWriter#marksFrom}. */
    long marksFrom(LogId log, long logEnd) {
        return timeMarks.marksFrom(log, logEnd);
    }

    /** Bytes of the batches in this write. */
    long appendedBytes() {
        return appendedBytes;
    }

    /** Grows with each of the {@link CutNotes}, also if its write is rejected. */
    long cutCount() {
        return cutCount;
    }

    /** The position that the next write begins with. */
    long nextPosition() {
        return nextPosition;
    }

    @Override
    public void create(LogChange.Create change) {
        rewrittenFrom.put(change.log(), 0L);
        noteCut(change.log(), 0);
        putLog(change.log(), draft().create(change));
    }

    @Override
    public void append(LogChange.Append change) {
        LogId log = change.log();
        LogHead before = draft().head(log);
        LogHead after = draft().append(change);
        long position = nextPosition++;
        IndexEntry entry = IndexEntry.of(change.batch(), position, after.end());
        rows.putBatch(position, change.batch(), change.cached());
        ByteBuffer indexValue = ByteBuffer.allocate(IndexEntry.VALUE_BYTES);
        entry.writeValue(indexValue);
        rows.put(Family.INDEX, IndexEntry.key(log, entry.baseOffset()), indexValue.array());
        timeMarks.appended(log, entry, after.state().logStart());
        appendedBytes += entry.length();
        if (before != null && before.epochs() != after.epochs()) {
            putEpochs(log, before.epochs(), after.epochs());
        }
    }

    @Override
    public void truncate(LogChange.Truncate change) {
        LogId log = change.log();
        LogHead before = draft().head(log);
        LogHead after = draft().truncate(change);
        if (before != null && before.end().offset() > change.fromOffset()) {
            if (change.fromOffset() < rewrittenFrom.getOrDefault(log, Long.MAX_VALUE)) {
                rewrittenFrom.put(log, change.fromOffset());
                try (IndexCursor cursor = IndexCursor.below(database, log, change.fromOffset())) {
                    RunRows.endRowAt(cursor, rows, log, change.fromOffset());
                }
            }
            noteCut(log, change.fromOffset());
            timeMarks.cut(log, change.fromOffset());
            rows.deleteRange(
                    Family.INDEX,
                    IndexEntry.key(log, change.fromOffset()),
                    IndexEntry.key(log, before.end().offset()));
            putEpochs(log, before.epochs(), after.epochs());
        }
    }

    @Override
    public void reset(LogChange.Reset change) {
        LogId log = change.log();
        LogHead before = draft().head(log);
        LogHead after = draft().reset(change);
        noteCut(log, 0);
        deleteContent(log, change.keptTable());
        putEpochs(log, before == null ? List.of() : before.epochs(), after.epochs());
        putLog(log, after);
    }

    @Override
    public void state(LogChange.State change) {
        LogId log = change.log();
        LogHead before = draft().head(log);
        LogHead after = draft().state(change);
        putLog(log, after);
        if (before != null && before.state().logStart() < after.state().logStart()) {
            putEpochs(log, before.epochs(), after.epochs());
            if (!rewrittenFrom.containsKey(log)) {
                trimmer.trim(log, after.state().logStart());
            }
        }
    }

    @Override
    public void unsyncedAcks(LogChange.UnsyncedAcks change) {
        putLog(change.log(), draft().unsyncedAcks(change));
    }

    @Override
    public void damaged(LogChange.Damaged change) {
        putLog(change.log(), draft().damaged(change));
    }

    @Override
    public void put(LogChange.Put change) {
        draft().requireExisting(change.log());
        rows.put(
                Family.STATE,
                StateRows.tableKey(
                        change.log(), change.key().table(), change.key().key()),
                change.value().clone());
    }

    @Override
    public void remove(LogChange.Remove change) {
        draft().requireExisting(change.log());
        rows.delete(
                Family.STATE,
                StateRows.tableKey(
                        change.log(), change.key().table(), change.key().key()));
    }

    @Override
    public void clearTable(LogChange.ClearTable change) {
        draft().requireExisting(change.log());
        byte[] table = StateRows.tableKey(change.log(), change.table(), new byte[0]);
        rows.deleteRange(Family.STATE, table, StateRows.after(table));
    }

    @Override
    public void delete(LogChange.Delete change) {
        LogId log = change.log();
        LogHead last = draft().delete(change);
        deleteContent(log, LogChanges.NO_TABLE);
        putEpochs(log, last.epochs(), List.of());
        rows.delete(Family.STATE, StateRows.logKey(log));
    }

    private void noteCut(LogId log, long fromOffset) {
        CutNotes.add(rows, log, fromOffset, nextPosition);
        cutCount++;
    }

    private void deleteContent(LogId log, byte keptTable) {
        rewrittenFrom.put(log, 0L);
        trimmer.forget(log);
        timeMarks.cut(log, 0);
        rows.deleteRange(Family.INDEX, IndexEntry.key(log, 0), IndexEntry.key(log, Long.MAX_VALUE));
        byte[] tables = StateRows.tablesPrefix(log);
        if (keptTable == LogChanges.NO_TABLE) {
            rows.deleteRange(Family.STATE, tables, StateRows.after(tables));
        } else {
            byte[] kept = StateRows.tableKey(log, keptTable, new byte[0]);
            rows.deleteRange(Family.STATE, tables, kept);
            rows.deleteRange(Family.STATE, StateRows.after(kept), StateRows.after(tables));
        }
    }

    private void putLog(LogId log, LogHead head) {
        rows.put(Family.STATE, StateRows.logKey(log), StateRows.logValue(head));
    }

    private void putEpochs(LogId log, List<EpochOffset> before, List<EpochOffset> after) {
        for (EpochOffset entry : before) {
            if (!after.contains(entry)) {
                rows.delete(Family.STATE, StateRows.epochKey(log, entry.epoch()));
            }
        }
        for (EpochOffset entry : after) {
            if (!before.contains(entry)) {
                rows.put(Family.STATE, StateRows.epochKey(log, entry.epoch()), StateRows.epochValue(entry));
            }
        }
    }

    private HeadDraft draft() {
        if (draft == null) {
            throw new IllegalStateException("begin() first");
        }
        return draft;
    }

    @Override
    public void close() {
        rows.close();
    }
}
