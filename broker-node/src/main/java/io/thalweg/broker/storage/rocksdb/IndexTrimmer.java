package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Deletes the index rows that a new log start passes, except the last one, which has the chain hash at the log start.
 * Not thread-safe.
 *
 * <p>RocksDB sorts all range deletions of a write buffer again after each new one, at a cost that is quadratic if they
 * nest. A trim therefore begins where the previous one ended, and deletes a small number of rows one by one.
 */
final class IndexTrimmer {
    private static final int MAX_SINGLE_DELETES = 64;

    private final Database database;
    private final Rows rows;

    /** For each log that was trimmed since the start, an offset below which it has no rows. */
    private final Map<LogId, Long> trimmedTo = new HashMap<>();

    /** The same for the current write, which may still be rejected. */
    private final Map<LogId, Long> pending = new HashMap<>();

    IndexTrimmer(Database database, Rows rows) {
        this.database = database;
        this.rows = rows;
    }

    /** Starts a write. */
    void begin() {
        pending.clear();
    }

    /** The write has been stored. */
    void commit() {
        trimmedTo.putAll(pending);
    }

    /** All rows of the log are deleted, and later ones may have lower offsets. */
    void forget(LogId log) {
        pending.remove(log);
        trimmedTo.remove(log);
    }

    /** A row was added outside a write, possibly below the offset up to which the log was trimmed. */
    void rowAdded(LogId log, long offset) {
        trimmedTo.computeIfPresent(log, (unused, trimmed) -> Math.min(trimmed, offset));
    }

    /** The current write must not have truncated, reset or deleted the log, because the stored rows are read. */
    void trim(LogId log, long logStart) {
        long from = pending.getOrDefault(log, trimmedTo.getOrDefault(log, 0L));
        try (IndexCursor cursor = IndexCursor.below(database, log, logStart)) {
            if (cursor.floor(log, logStart - 1) == null) {
                return;
            }
            long kept = cursor.row().get(0).baseOffset();
            if (kept <= from) {
                return;
            }
            List<Long> passed = new ArrayList<>();
            IndexEntry entry = cursor.ceiling(log, from);
            while (entry != null && entry.baseOffset() < kept && passed.size() <= MAX_SINGLE_DELETES) {
                passed.add(cursor.row().get(0).baseOffset());
                entry = cursor.nextRow(log);
            }
            if (passed.size() > MAX_SINGLE_DELETES) {
                rows.deleteRange(Family.INDEX, IndexEntry.key(log, passed.get(0)), IndexEntry.key(log, kept));
            } else {
                passed.forEach(offset -> rows.delete(Family.INDEX, IndexEntry.key(log, offset)));
            }
            pending.put(log, kept);
        }
    }
}
