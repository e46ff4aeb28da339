package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.compaction.ControlBatches;
import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.runtime.remote.TierEstimates;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Counts the committed records that consumers get. Control records take offsets, too: the epoch history tells where
 * an EpochStart can be, a clean section lists its own, and the layout knows those behind the last record. {@link
 * CopyHoles} knows the unused offsets of a copy, and the log's transactions know markers and aborted records. Any other
 * control record between two records counts as a record. For any thread.
 */
final class RecordCount {

    /** Limits the heap that one count uses to decompress a sparse batch. */
    private static final int MAX_SECTION_BYTES = 8 << 20;

    private RecordCount() {}

    /** Records from an offset, or from the log start if that is later, to the high watermark. */
    static long from(long offset, LogicalLog log, EpochHistory epochs, CopyHoles holes, boolean compactedTopic) {
        LogLayout layout = log.layout();
        long first = Math.max(offset, layout.logStart());
        if (layout.isInTier(first) && first < layout.recordsEnd()) {
            long local = from(Math.max(layout.tierEnd(), layout.storedStart()), log, epochs, holes, compactedTopic);
            return TierEstimates.recordsFrom(layout.tier(), first) + local;
        }
        long compacted = layout.isInCleanSection(first) ? inCleanSection(first, log) : 0;
        long from = Math.max(first, layout.cut());
        long end = layout.recordsEnd();
        if (from >= end) {
            return compacted;
        }
        long controls = epochStarts(from, end, log, epochs.entries());
        long unused =
                controls + log.offsetsOfCleanSection(from, end) + holes.between(from, end, log, compactedTopic, epochs);
        return compacted + Math.max(0, end - from - unused - log.transactions().hiddenOffsets(from, end));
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

    /** The EpochStart batches in a range. They precede all epochs without one, so a binary search finds the last. */
    private static long epochStarts(long from, long end, LogicalLog log, List<EpochOffset> epochs) {
        long[] offsets = epochs.stream()
                .mapToLong(EpochOffset::firstOffset)
                .filter(offset -> offset >= from && offset < end)
                .distinct()
                .toArray();
        if (offsets.length == 0) {
            return 0;
        }
        // The oldest entry may mark the log start instead of the first batch of its epoch.
        int first = ControlBatches.isEpochStart(log.store(), log.id(), offsets[0]) ? 1 : 0;
        int low = 1;
        int high = offsets.length;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (ControlBatches.isEpochStart(log.store(), log.id(), offsets[middle])) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return first + low - 1L;
    }
}
