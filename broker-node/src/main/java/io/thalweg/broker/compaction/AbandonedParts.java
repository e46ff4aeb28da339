package io.thalweg.broker.compaction;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.KafkaBatchBuilder;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The parts that interrupted cleanings have left in a log. They can be deleted only together with the records before
 * them, so a cleaning that started again would need space for one more copy after each interruption. Instead, the next
 * cleaning lists these parts in its directory, and appends only the survivors outside their offset ranges.
 *
 * <p>A part has every record of its range that survived its own cleaning, so each part is valid without the others. It
 * may also have records that were superseded later. Not thread-safe.
 */
final class AbandonedParts {

    /** Disjoint ranges by first offset. Every part is stored at or above the end of the last range. */
    private final NavigableMap<Long, Part> parts = new TreeMap<>();

    /** Reads the parts after the clean section, if they exceed {@code minBytes}. Later parts take precedence. */
    static AbandonedParts find(Cleaning.Leader leader, LogicalLog log, long minBytes) {
        LogLayout layout = log.layout();
        CleanSection last = layout.cleanSection();
        long from = Math.max(layout.logStart(), last == null ? 0 : last.offset() + 1);
        ArrayDeque<BatchOutline> newestFirst = new ArrayDeque<>();
        log.outline(from, batch -> {
            if (batch.withheld()) {
                newestFirst.push(batch);
            }
            return batch.nextOffset() < layout.withheldEnd();
        });
        AbandonedParts found = new AbandonedParts();
        if (newestFirst.stream().mapToLong(BatchOutline::length).sum() > minBytes) {
            for (BatchOutline batch : newestFirst) {
                found.read(leader.log(), batch.baseOffset());
                leader.pace(batch.length());
            }
        }
        return found;
    }

    private void read(LogicalLog log, long offset) {
        LogSlice slice = log.store().read(log.id(), offset, offset + 1, 1);
        ByteBuffer content = slice.isEmpty()
                ? null
                : CompactionRecords.content(RecordBatch.wrap(slice.batches()), CompactionRecords.Kind.PART);
        if (content == null) {
            return;
        }
        Part part = Part.of(content).at(offset);
        if (part.nextOffset() > log.layout().logStart()
                && endBefore(part.nextOffset()) <= part.firstOffset()
                && endBefore(Long.MAX_VALUE) <= offset) {
            parts.put(part.firstOffset(), part);
        }
    }

    /** The end of the last range that begins below an offset; 0 if there is none. */
    private long endBefore(long offset) {
        Map.Entry<Long, Part> entry = parts.lowerEntry(offset);
        return entry == null ? 0 : entry.getValue().nextOffset();
    }

    /** The highest cut that deletes none of the parts. */
    long maxCut() {
        return parts.values().stream().mapToLong(Part::offset).min().orElse(Long.MAX_VALUE);
    }

    /** Forgets the parts with records at or above the cut. */
    void retainBelow(long cut) {
        parts.values().removeIf(part -> part.nextOffset() > cut);
    }

    Collection<Part> parts() {
        return parts.values();
    }

    /** Whether a range begins at or above {@code from} and below {@code to}. */
    boolean separates(long from, long to) {
        Long first = parts.ceilingKey(from);
        return first != null && first < to;
    }

    /** Passes on the records of a surviving batch that are outside all ranges, in batches that overlap no range. */
    void subtractFrom(RecordBatch batch, BatchSeed seed, Consumer<RecordBatch> missing) {
        if (endBefore(batch.nextOffset()) <= batch.baseOffset()) {
            missing.accept(batch);
        } else if (endBefore(batch.baseOffset() + 1) < batch.nextOffset()) {
            split(batch, seed, missing);
        }
    }

    private void split(RecordBatch batch, BatchSeed seed, Consumer<RecordBatch> missing) {
        KafkaBatchBuilder piece = null;
        long last = 0;
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                long offset = walk.offset();
                if (piece != null
                        && (separates(last, offset + 1)
                                || piece.sectionBytes() + walk.recordBytes() > BatchFilter.PIECE_BYTES)) {
                    missing.accept(piece.build());
                    piece = null;
                }
                if (endBefore(offset + 1) <= offset) {
                    piece = (piece == null ? KafkaBatchBuilder.inPlaceOf(batch, seed, offset) : piece).add(walk);
                    last = offset;
                }
            }
        }
        if (piece != null) {
            missing.accept(separates(last, batch.nextOffset()) ? piece.build() : piece.build(batch.lastOffset()));
        }
    }
}
