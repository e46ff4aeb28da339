package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.util.HashMap;
import java.util.Map;

/**
 * Adds the {@link TimeMarks} that the writer has not: for the batches of older versions, and for those between the last
 * mark and a restart. Each log is examined once after a start. For one thread at a time.
 */
final class TimeMarkFiller {
    /** Bounds the work of one pass. */
    private static final int BATCHES_PER_PASS = 1 << 20;

    /** Fewer batches are cheaper to walk than to mark. */
    private static final int MIN_BATCHES = 64;

    private final Database database;
    private final Heads heads;
    private final SerialWriter writer;

    /** For each log, the offset up to which it has been examined; {@link Long#MAX_VALUE} when it is done. */
    private final Map<LogId, Long> examinedTo = new HashMap<>();

    private int batchesLeft;

    TimeMarkFiller(Database database, Heads heads, SerialWriter writer) {
        this.database = database;
        this.heads = heads;
        this.writer = writer;
    }

    void fill(Pass pass) {
        examinedTo.keySet().retainAll(heads.all().keySet());
        batchesLeft = BATCHES_PER_PASS;
        heads.all().forEach((log, head) -> {
            long offset =
                    Math.max(examinedTo.getOrDefault(log, 0L), head.state().logStart());
            while (offset != Long.MAX_VALUE && batchesLeft > 0) {
                offset = markNextGap(log, offset);
                examinedTo.put(log, offset);
                pass.step();
            }
        });
    }

    /** Writes at most one mark, and returns the offset to go on from. */
    private long markNextGap(LogId log, long offset) {
        long end = writer.marksFrom(log);
        long[] gap = {offset, end};
        TimeMarks.scan(database, log, offset, mark -> {
            if (mark.firstOffset() > gap[0]) {
                gap[1] = Math.min(end, mark.firstOffset());
                return false;
            }
            gap[0] = mark.endOffset();
            return true;
        });
        return gap[0] >= end ? Long.MAX_VALUE : mark(log, gap[0], gap[1]);
    }

    private long mark(LogId log, long from, long to) {
        TimeMarks.Mark mark = null;
        IndexEntry last = null;
        int batches = 0;
        try (IndexCursor cursor = IndexCursor.below(database, log, to)) {
            IndexEntry entry = cursor.from(log, from);
            for (; entry != null && batches < TimeMarks.BATCHES_PER_MARK; entry = cursor.next(log)) {
                mark = mark == null ? TimeMarks.Mark.of(entry) : mark.with(entry);
                last = entry;
                batches++;
            }
        }
        batchesLeft -= batches;
        if (mark == null || last == null || batches < MIN_BATCHES) {
            return to;
        }
        writer.putMark(log, mark, last);
        return mark.endOffset();
    }
}
