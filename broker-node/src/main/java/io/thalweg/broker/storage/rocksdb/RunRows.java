package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.util.List;

/** Edits the index rows that describe runs. The stored rows are read, so the caller holds the writers' lock. */
final class RunRows {
    /** Each range deletion slows the reads of its write buffer down, so fewer rows are deleted one by one. */
    private static final int MAX_SINGLE_DELETES = 256;

    private RunRows() {}

    /** If a row has batches on both sides of a batch boundary, shortens it to those below. */
    static void endRowAt(IndexCursor cursor, Rows rows, LogId log, long offset) {
        if (offset > 0 && cursor.floor(log, offset - 1) != null) {
            List<IndexEntry> row = cursor.row();
            if (row.get(row.size() - 1).baseOffset() >= offset) {
                put(
                        rows,
                        log,
                        row.stream()
                                .filter(entry -> entry.baseOffset() < offset)
                                .toList());
            }
        }
    }

    /**
     * Points the index at the copies of consecutive batches, unless the log has lost the batches in the meantime. A log
     * loses batches at its start or end only, and positions are never used again. So if the last batch is still live
     * where it was, the batches before it are unchanged, or below the log start.
     *
     * @param lastPosition of the last batch when it was read
     * @return whether rows were added
     */
    static boolean redirect(IndexCursor cursor, Rows rows, LogId log, List<IndexEntry> copies, long lastPosition) {
        IndexEntry last = copies.get(copies.size() - 1);
        IndexEntry current = cursor.floor(log, last.baseOffset());
        if (current == null || current.position() != lastPosition) {
            return false;
        }
        List<IndexEntry> rest = cursor.row().stream()
                .filter(entry -> entry.baseOffset() > last.baseOffset())
                .toList();
        long first = copies.get(0).baseOffset();
        endRowAt(cursor, rows, log, first);
        if (copies.size() > MAX_SINGLE_DELETES) {
            rows.deleteRange(Family.INDEX, IndexEntry.key(log, first + 1), IndexEntry.key(log, last.nextOffset()));
        } else {
            for (IndexEntry copy : copies.subList(1, copies.size())) {
                rows.delete(Family.INDEX, IndexEntry.key(log, copy.baseOffset()));
            }
        }
        put(rows, log, copies);
        if (!rest.isEmpty()) {
            put(rows, log, rest);
        }
        return true;
    }

    private static void put(Rows rows, LogId log, List<IndexEntry> run) {
        rows.put(Family.INDEX, IndexEntry.key(log, run.get(0).baseOffset()), IndexRow.ofRun(run));
    }
}
