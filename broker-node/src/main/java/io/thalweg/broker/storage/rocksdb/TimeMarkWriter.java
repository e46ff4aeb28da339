package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.util.HashMap;
import java.util.Map;

/** Adds {@link TimeMarks} to the writes that append batches. Not thread-safe. */
final class TimeMarkWriter {
    private final Rows rows;

    /** For each log, the batches appended since its last mark or since the start. */
    private final Map<LogId, Open> open = new HashMap<>();

    private boolean writing;

    private static final class Open {
        private final long firstOffset;
        private long maxCreateTimeMillis = Long.MIN_VALUE;
        private int batches;

        Open(long firstOffset) {
            this.firstOffset = firstOffset;
        }
    }

    TimeMarkWriter(Rows rows) {
        this.rows = rows;
    }

    /** Starts a write. If the previous one was rejected, what it has counted is wrong. */
    void begin() {
        if (writing) {
            open.clear();
        }
        writing = true;
    }

    /** The write has been stored. */
    void commit() {
        writing = false;
    }

    void appended(LogId log, IndexEntry entry, long logStart) {
        Open range = open.get(log);
        if (range == null) {
            range = new Open(entry.baseOffset());
            open.put(log, range);
        }
        range.maxCreateTimeMillis = Math.max(range.maxCreateTimeMillis, entry.maxCreateTimeMillis());
        range.batches++;
        if (range.batches == TimeMarks.BATCHES_PER_MARK) {
            open.remove(log);
            if (logStart > 0) {
                rows.deleteRange(Family.STATE, StateRows.timeMarkKey(log, 0), StateRows.timeMarkKey(log, logStart));
            }
            TimeMarks.put(
                    rows, log, new TimeMarks.Mark(range.firstOffset, entry.nextOffset(), range.maxCreateTimeMillis));
        }
    }

    /** The log loses its batches from an offset on. */
    void cut(LogId log, long fromOffset) {
        Open range = open.get(log);
        if (range != null && fromOffset <= range.firstOffset) {
            open.remove(log);
        }
        TimeMarks.deleteAbove(rows, log, fromOffset);
    }

    /** Returns the offset from which this writer will mark the log. */
    long marksFrom(LogId log, long logEnd) {
        Open range = open.get(log);
        return range == null || writing ? logEnd : range.firstOffset;
    }
}
