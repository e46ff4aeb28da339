package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import java.nio.ByteBuffer;

/**
 * Counts the committed records that consumers get. Control records take offsets, too: one begins each leader epoch, so
 * the epoch history tells where those are, a clean section lists its own, and the layout knows those behind the last
 * record. {@link CopyHoles} knows the unused offsets of a copy. Any other control record between two records counts as
 * a record. For any thread.
 */
final class RecordCount {

    /** Limits the heap that one count uses to decompress a sparse batch. */
    private static final int MAX_SECTION_BYTES = 8 << 20;

    private RecordCount() {}

    /** Records from an offset, or from the log start if that is later, to the high watermark. */
    static long from(long offset, LogicalLog log, EpochHistory epochs, CopyHoles holes, boolean compactedTopic) {
        LogLayout layout = log.layout();
        long first = Math.max(offset, layout.logStart());
        long compacted = layout.isInCleanSection(first) ? inCleanSection(first, log) : 0;
        long from = Math.max(first, layout.cut());
        long end = layout.recordsEnd();
        if (from >= end) {
            return compacted;
        }
        long controls = epochs.entries().stream()
                .filter(start -> start.firstOffset() >= from && start.firstOffset() < end)
                .filter(start -> !start.equals(epochs.entries().get(0)) || isEpochStart(start, log))
                .count();
        long unused = controls + log.offsetsOfCleanSection(from, end) + holes.between(from, end, log, compactedTopic);
        return compacted + end - from - unused;
    }

    private static long inCleanSection(long offset, LogicalLog log) {
        LogSlice slice = log.read(offset, 1, ByteBuffer::allocate);
        if (slice.isEmpty() || slice.baseOffset() >= offset) {
            return log.recordsInCleanSection(offset);
        }
        return inBatch(RecordBatch.wrap(slice.batches()), offset) + log.recordsInCleanSection(slice.nextOffset());
    }

    /** Records of a client's batch from one of its offsets on; an upper bound if the records cannot be read. */
    static long inBatch(RecordBatch batch, long offset) {
        long upperBound = Math.min(batch.recordCount(), batch.nextOffset() - offset);
        if (!batch.isSparse() || offset <= batch.baseOffset()) {
            return upperBound;
        }
        long records = batch.recordCount();
        try (RecordWalk walk = RecordWalk.of(batch, MAX_SECTION_BYTES)) {
            while (walk.next() && walk.offset() < offset) {
                records--;
            }
            return records;
        } catch (MalformedBatchException e) {
            return Math.min(upperBound, records);
        }
    }

    /** The oldest epoch may be marked at the log start, whatever is there, when what was before is gone. */
    private static boolean isEpochStart(EpochOffset oldest, LogicalLog log) {
        if (oldest.firstOffset() == 0) {
            return true;
        }
        LogSlice first =
                log.store().readForClients(log.id(), oldest.firstOffset(), Long.MAX_VALUE, 1, ByteBuffer::allocate);
        return !first.isEmpty() && RecordBatch.wrap(first.batches()).isControl();
    }
}
