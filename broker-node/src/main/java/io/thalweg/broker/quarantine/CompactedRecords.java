package io.thalweg.broker.quarantine;

import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.LongPredicate;

/**
 * Extracts the records that compaction has copied into control batches, for one quarantine file. Several cleanings can
 * copy the same record; it is passed on once. Not thread-safe.
 */
final class CompactedRecords {
    private final long endOffsetExclusive;

    /** Disjoint offset ranges of the control batches seen so far: first offset to end offset. */
    private final NavigableMap<Long, Long> seen = new TreeMap<>();

    /** @param endOffsetExclusive records from this offset on are left out, because the file has their originals */
    CompactedRecords(long endOffsetExclusive) {
        this.endOffsetExclusive = endOffsetExclusive;
    }

    /** If a batch of the file is a part of a cleaning, passes on the batches inside and their wanted offsets. */
    void visit(RecordBatch batch, BiConsumer<RecordBatch, LongPredicate> reader) {
        List<RecordBatch> survivors = survivors(batch);
        for (RecordBatch survivor : survivors) {
            reader.accept(survivor, offset -> offset < endOffsetExclusive && !wasSeen(offset));
        }
        if (!survivors.isEmpty()) {
            // A later cleaning keeps no record in this range that this one has removed.
            markSeen(
                    survivors.get(0).baseOffset(),
                    survivors.get(survivors.size() - 1).nextOffset());
        }
    }

    private static List<RecordBatch> survivors(RecordBatch batch) {
        List<RecordBatch> survivors = new ArrayList<>();
        ByteBuffer content = CompactionRecords.content(batch, CompactionRecords.Kind.PART);
        while (content != null && content.hasRemaining()) {
            RecordBatch survivor = RecordBatch.wrap(content);
            content.position(content.position() + survivor.length());
            survivors.add(survivor);
        }
        return survivors;
    }

    private boolean wasSeen(long offset) {
        Map.Entry<Long, Long> range = seen.floorEntry(offset);
        return range != null && offset < range.getValue();
    }

    private void markSeen(long from, long to) {
        long first = from;
        long end = to;
        Map.Entry<Long, Long> range = seen.floorEntry(end);
        while (range != null && range.getValue() >= first) {
            first = Math.min(first, range.getKey());
            end = Math.max(end, range.getValue());
            seen.remove(range.getKey());
            range = seen.floorEntry(end);
        }
        seen.put(first, end);
    }
}
