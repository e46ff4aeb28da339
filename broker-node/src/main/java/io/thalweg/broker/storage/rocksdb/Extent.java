package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.LogId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive batches of one log that lie in the same table.
 *
 * @param bytesBefore the log's running byte count at {@code firstOffset}
 * @param bytesAfter the same at {@code endOffset}
 */
record Extent(LogId log, long firstOffset, long endOffset, long bytesBefore, long bytesAfter) {
    /** Bounds the memory of {@link #liveBatches}, and how long its cursor is open. */
    private static final int MAX_BATCHES = 1_024;

    static Extent of(LogId log, IndexEntry batch) {
        return new Extent(
                log,
                batch.baseOffset(),
                batch.nextOffset(),
                batch.bytesBefore(),
                batch.sums().bytesAfter());
    }

    /** Returns this extent together with an adjacent one. */
    Extent with(Extent other) {
        return new Extent(
                log,
                Math.min(firstOffset, other.firstOffset),
                Math.max(endOffset, other.endOffset),
                Math.min(bytesBefore, other.bytesBefore),
                Math.max(bytesAfter, other.bytesAfter));
    }

    boolean touches(Extent other) {
        return log.equals(other.log) && (endOffset == other.firstOffset || firstOffset == other.endOffset);
    }

    long bytes() {
        return bytesAfter - bytesBefore;
    }

    /** Returns 0 only if no batch is live. Too high if the log was cut, or batches were copied, since the listing. */
    long liveBytes(@Nullable LogHead head) {
        if (head == null || head.state().logStart() >= endOffset) {
            return 0;
        }
        return Math.max(1, bytesAfter - Math.max(bytesBefore, head.startBytes()));
    }

    /**
     * Asks the index for the batches of this extent that are live and still lie in the table, in groups.
     *
     * @param visitor is called while no cursor is open, and says whether to go on
     */
    void liveBatches(Database database, Heads heads, DataTable table, Predicate<List<IndexEntry>> visitor) {
        long offset = firstOffset;
        while (offset < endOffset) {
            LogHead head = heads.head(log);
            if (head == null || head.state().logStart() >= endOffset) {
                return;
            }
            List<IndexEntry> group = new ArrayList<>();
            try (IndexCursor cursor = IndexCursor.below(database, log, endOffset)) {
                IndexEntry entry =
                        cursor.from(log, Math.max(offset, head.state().logStart()));
                for (int seen = 0; entry != null && seen < MAX_BATCHES; seen++) {
                    if (table.contains(entry.position())) {
                        group.add(entry);
                    }
                    entry = cursor.next(log);
                }
                offset = entry == null ? endOffset : entry.baseOffset();
            }
            if (!visitor.test(group)) {
                return;
            }
        }
    }
}
