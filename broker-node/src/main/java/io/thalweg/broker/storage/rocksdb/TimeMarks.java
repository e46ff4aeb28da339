package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.nio.ByteBuffer;
import java.util.function.Predicate;

/**
 * The sparse index for lookups by time. A mark is a row that has an upper bound on the create times in a range of a
 * log, normally of 4,096 batches. A lookup skips the ranges that are too early and walks the rest of the index, so a
 * missing mark costs time only.
 */
final class TimeMarks {
    static final int BATCHES_PER_MARK = 4_096;

    private TimeMarks() {}

    /** No batch from {@code firstOffset} up to {@code endOffset} has a later create time. */
    record Mark(long firstOffset, long endOffset, long maxCreateTimeMillis) {
        static Mark of(IndexEntry batch) {
            return new Mark(batch.baseOffset(), batch.nextOffset(), batch.maxCreateTimeMillis());
        }

        Mark with(IndexEntry next) {
            return new Mark(firstOffset, next.nextOffset(), Math.max(maxCreateTimeMillis, next.maxCreateTimeMillis()));
        }
    }

    static void put(Rows rows, LogId log, Mark mark) {
        ByteBuffer value = ByteBuffer.allocate(2 * Long.BYTES);
        value.putLong(mark.firstOffset()).putLong(mark.maxCreateTimeMillis());
        rows.put(Family.STATE, StateRows.timeMarkKey(log, mark.endOffset()), value.array());
    }

    /** Deletes the marks that reach above an offset. */
    static void deleteAbove(Rows rows, LogId log, long offset) {
        rows.deleteRange(
                Family.STATE, StateRows.timeMarkKey(log, offset + 1), StateRows.timeMarkKey(log, Long.MAX_VALUE));
    }

    /** Visits the marks that reach above an offset, in their order, until the visitor returns false. */
    static void scan(Database database, LogId log, long offset, Predicate<Mark> visitor) {
        byte[] from = StateRows.timeMarkKey(log, offset + 1);
        StateReader.scan(database, from, StateRows.timeMarkKey(log, Long.MAX_VALUE), (key, value) -> {
            ByteBuffer row = StateRows.row(value, 2 * Long.BYTES);
            long end = StateRows.row(key, from.length).getLong(from.length - Long.BYTES);
            return visitor.test(new Mark(row.getLong(), end, row.getLong()));
        });
    }

    /** Returns the base offset of the first batch in a range that is at least that late, or the end of the range. */
    static long find(Database database, LogId log, long from, long end, long timeMillis) {
        Search search = new Search(database, log, end, timeMillis, from);
        scan(database, log, from, search::passes);
        search.walkTo(end);
        return search.found ? search.offset : end;
    }

    private static final class Search {
        private final Database database;
        private final LogId log;
        private final long end;
        private final long timeMillis;

        /** All batches below are too early. */
        private long offset;

        private boolean found;

        Search(Database database, LogId log, long end, long timeMillis, long offset) {
            this.database = database;
            this.log = log;
            this.end = end;
            this.timeMillis = timeMillis;
            this.offset = offset;
        }

        boolean passes(Mark mark) {
            walkTo(mark.maxCreateTimeMillis() < timeMillis ? mark.firstOffset() : mark.endOffset());
            if (!found) {
                offset = Math.max(offset, mark.endOffset());
            }
            return !found && offset < end;
        }

        void walkTo(long limit) {
            long stop = Math.min(limit, end);
            if (found || offset >= stop) {
                return;
            }
            try (IndexCursor cursor = IndexCursor.below(database, log, stop)) {
                IndexEntry entry = cursor.from(log, offset);
                while (entry != null && entry.nextOffset() <= end && !found) {
                    found = entry.maxCreateTimeMillis() >= timeMillis;
                    offset = found ? Math.max(offset, entry.baseOffset()) : entry.nextOffset();
                    entry = found ? null : cursor.next(log);
                }
            }
        }
    }
}
