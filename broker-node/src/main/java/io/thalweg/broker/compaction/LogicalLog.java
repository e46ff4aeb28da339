package io.thalweg.broker.compaction;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.transaction.partition.TransactionView;
import io.thalweg.metadata.model.LostNumbers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A log as clients see it: the batches of the clean section, then those from its cut on, without the withheld ones.
 * Reads from the disk, on any thread. When a newer layout has let the store drop what this one needs, reads find
 * nothing.
 */
public record LogicalLog(LogStore store, LogId id, LogLayout layout, TransactionView transactions) {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    /** A log without transactions. */
    public LogicalLog(LogStore store, LogId id, LogLayout layout) {
        this(store, id, layout, TransactionView.NONE);
    }

    /** Below this offset, the outcome of every transaction is known. Retention and compaction stop here. */
    public long stableEnd() {
        long floor = Math.min(layout.highWatermark(), Math.max(layout.logStart(), layout.cut()));
        return Math.max(floor, transactions.stableUpTo(layout.highWatermark()));
    }

    /**
     * How far a cleaning may go. An aborted batch at the end of the records stays until other records follow it,
     * because the end that Kafka's consumers have seen must not go back.
     */
    long cleanableEnd() {
        long last = layout.recordsEnd() - 1;
        long end = stableEnd();
        if (last >= end || last < Math.max(layout.logStart(), layout.cut()) || !transactions.hasBatchesFrom(last)) {
            return end;
        }
        LogSlice slice = read(last, 1, ByteBuffer::allocate);
        return !slice.isEmpty() && transactions.isAborted(RecordBatch.wrap(slice.batches())) ? slice.baseOffset() : end;
    }

    /**
     * The offset, or the end of the records before it if only the gap of a recovery lies between. A consumer that has
     * read everything stands there, so the log start must not pass that gap before it passes a later record.
     */
    public long beforeGap(long offset) {
        long floor = Math.max(layout.logStart(), layout.cut());
        if (layout.recordsEnd() - floor < LostNumbers.MIN_OFFSETS || offset > layout.highWatermark()) {
            return offset;
        }
        long end = Math.min(offset, layout.recordsEnd());
        long start = ControlBatches.beforeGap(store, id, floor, end);
        return start < end ? start : offset;
    }

    /** The batch at which the records end; null if the log start has passed it. May read from the disk. */
    @Nullable
    RecordBatch lastBatch() {
        long last = layout.recordsEnd() - 1;
        LogSlice slice = last < layout.logStart() ? LogSlice.empty(0) : read(last, 1, ByteBuffer::allocate);
        return slice.isEmpty() ? null : RecordBatch.wrap(slice.batches());
    }

    /** The gap with which the clean section keeps the end of the records, in place of a removed one; null for none. */
    @Nullable
    RecordBatch endGap() {
        RecordBatch last = layout.isInCleanSection(layout.recordsEnd() - 1) ? lastBatch() : null;
        return last != null && last.isControl() ? last : null;
    }

    /** Whether the store still has records below the log start. May read from the disk. */
    public boolean storesDeletedRecords() {
        List<Part> parts = directory().parts();
        long start = layout.logStart();
        return layout.storedStart() < start
                || (layout.cleanSection() == null
                        ? layout.hasWithheld() && start > 0
                        : !parts.isEmpty() && parts.getFirst().firstOffset() < start);
    }

    /** Below this offset, compaction has left each key one record. May read from the disk. */
    public long cleanedTo() {
        return directory().cleanedTo();
    }

    /** Whether a cleaning could pass the closing batch of the last one, as it must. */
    boolean isCleanable() {
        return isCleanableTo(cleanableEnd());
    }

    boolean isCleanableTo(long end) {
        CleanSection last = layout.cleanSection();
        return end == layout.highWatermark() || end > (last == null ? layout.logStart() : last.offset());
    }

    /**
     * As {@link LogStore#readForClients}, below the high watermark. The batches may have holes between them, and the
     * first may begin above the offset. Those of the clean section are not in the caller's memory.
     */
    public LogSlice read(long offset, int maxBytes, IntFunction<ByteBuffer> memory) {
        return read(offset, layout.highWatermark(), maxBytes, memory, false);
    }

    /** As {@link #read} and {@link LogStore#readCached}, below a batch boundary at or above the cut and the offset. */
    public LogSlice readCached(long offset, long end, int maxBytes, IntFunction<ByteBuffer> memory) {
        return read(offset, end, maxBytes, memory, true);
    }

    private LogSlice read(long offset, long end, int maxBytes, IntFunction<ByteBuffer> memory, boolean onlyCached) {
        CleanSection cleanSection = layout.cleanSection();
        if (cleanSection == null || offset >= cleanSection.recordsEnd()) {
            long from = Math.max(offset, cutOrZero());
            if (from > offset && from == end) {
                return LogSlice.withheld(offset, end);
            }
            return onlyCached
                    ? store.readCached(id, from, end, maxBytes, memory, true)
                    : store.readForClients(id, from, end, maxBytes, memory);
        }
        List<Part> parts = directory().partsFrom(offset);
        return parts.isEmpty() ? LogSlice.empty(offset) : slice(batchesOf(parts.get(0), onlyCached), offset, maxBytes);
    }

    /** As {@link LogStore#openFiles}; null below the cut, where the batches are in the clean section. */
    public @Nullable BatchFiles openFiles(long offset, long end, int maxBytes) {
        CleanSection cleanSection = layout.cleanSection();
        boolean cleaned = cleanSection != null && offset < Math.max(cleanSection.recordsEnd(), layout.cut());
        return cleaned ? null : store.openFiles(id, offset, end, maxBytes);
    }

    /** As {@link LogStore#offsetForTime}, from the log start to the high watermark. */
    public long offsetForTime(long timeMillis) {
        long start = layout.logStart();
        for (Part part : directory().partsFrom(start)) {
            ByteBuffer batches = part.times().maxCreateMillis() >= timeMillis ? batchesOf(part) : NOTHING;
            for (RecordBatch batch : RecordBatches.of(batches)) {
                if (batch.nextOffset() > start && batch.maxCreateTimeMillis() >= timeMillis) {
                    return Math.max(start, batch.baseOffset());
                }
            }
        }
        long from = Math.max(start, layout.cut());
        return Math.min(layout.highWatermark(), store.offsetForTime(id, timeMillis, from, layout.highWatermark()));
    }

    /**
     * The end of the range in which a {@link JobCleaning} has removed expired records, if that is above this offset;
     * otherwise 0. The holes of a compaction do not count.
     */
    public long expiredEnd(long offset) {
        CleanSection section = layout.cleanSection();
        if (section == null || offset >= section.recordsEnd()) {
            return 0;
        }
        Directory directory = directory();
        if (directory.expiredEnd() == Directory.UNKNOWN) {
            return directory.cleanedTo() <= layout.logStart() ? section.recordsEnd() : 0;
        }
        return offset < directory.expiredEnd() ? directory.expiredEnd() : 0;
    }

    /** Records of the clean section from an offset on. Of a batch that the offset is inside, at most one an offset. */
    public long recordsInCleanSection(long offset) {
        long records = 0;
        for (Part part : directory().partsFrom(offset)) {
            if (part.firstOffset() >= offset) {
                records += part.records();
                continue;
            }
            for (RecordBatch batch : RecordBatches.of(batchesOf(part))) {
                records += batch.isControl() ? 0 : Math.clamp(batch.nextOffset() - offset, 0, batch.recordCount());
            }
        }
        return records;
    }

    /** How many offsets between two are taken by the parts of the clean section and by its closing batch. */
    public long offsetsOfCleanSection(long from, long to) {
        CleanSection cleanSection = layout.cleanSection();
        if (cleanSection == null || from > cleanSection.offset()) {
            return 0;
        }
        long parts = directory().parts().stream()
                .filter(part -> part.offset() >= from && part.offset() < to)
                .count();
        return parts + (cleanSection.offset() < to ? 1 : 0);
    }

    /** Where the store may begin the log: nothing below is needed. A batch boundary. */
    public long neededFrom() {
        long[] boundary = {layout.cut()};
        if (layout.logStart() >= layout.highWatermark()) {
            return layout.highWatermark();
        }
        if (layout.logStart() > layout.cut()) {
            outline(layout.logStart(), batch -> {
                boundary[0] = batch.baseOffset();
                return false;
            });
        }
        return boundary[0];
    }

    /**
     * The size of the batches behind the cut that are not withheld, from the one that holds an offset up to a batch
     * boundary. Reads only the index rows among which unknown withheld batches may be. If the store drops batches
     * meanwhile, the result is too low, never too high.
     */
    long visibleBytes(long offset, long end) {
        long from = Math.max(offset, layout.cut());
        CleanSection section = layout.cleanSection();
        long bytes = 0;
        if (section != null && from == section.cut() && end > section.offset()) {
            bytes = section.visibleBytes(() -> sumOfRows(section.cut(), section.offset()));
            from = section.offset() + 1;
        }
        long rowsEnd = Math.min(end, layout.withheldEnd());
        if (from < rowsEnd) {
            bytes += sumOfRows(from, rowsEnd);
            from = rowsEnd;
        }
        if (from < end) {
            long below = store.bytesBelow(id, from);
            bytes += Math.max(0, store.bytesBelow(id, end) - below);
        }
        return bytes;
    }

    private long sumOfRows(long from, long end) {
        long[] bytes = {0};
        store.outline(id, from, end, batch -> {
            bytes[0] += batch.withheld() ? 0 : batch.length();
            return true;
        });
        return bytes[0];
    }

    /** The size of the local batches that clients can read from an offset on. */
    public long bytesFrom(long offset) {
        return directory().bytesFrom(offset) + visibleBytes(offset, layout.highWatermark());
    }

    /** Visits the committed batches behind the cut, from the one that holds an offset. */
    void outline(long offset, Predicate<BatchOutline> visitor) {
        store.outline(id, Math.max(offset, layout.cut()), layout.highWatermark(), visitor);
    }

    /** Empty without a clean section, and when it is gone. */
    Directory directory() {
        CleanSection cleanSection = layout.cleanSection();
        Directory directory = cleanSection == null ? null : cleanSection.directory(store, id);
        return directory == null ? Directory.EMPTY : directory;
    }

    /** The batches in a part; none if it is gone. */
    ByteBuffer batchesOf(Part part) {
        return batchesOf(part, false);
    }

    private ByteBuffer batchesOf(Part part, boolean onlyCached) {
        LogSlice slice = onlyCached
                ? store.readCached(id, part.offset(), part.offset() + 1, 1, ByteBuffer::allocate, false)
                : store.read(id, part.offset(), part.offset() + 1, 1, ByteBuffer::allocate);
        if (slice.isEmpty()) {
            return NOTHING;
        }
        ByteBuffer content = CompactionRecords.content(RecordBatch.wrap(slice.batches()), CompactionRecords.Kind.PART);
        if (content == null || content.remaining() != part.bytes()) {
            throw new IllegalStateException("log " + id + " does not have the part that is listed at " + part.offset());
        }
        return content;
    }

    /** Without a clean section, an offset below the stored start must find nothing. */
    private long cutOrZero() {
        return layout.cleanSection() == null ? 0 : layout.cut();
    }

    private static LogSlice slice(ByteBuffer batches, long offset, int maxBytes) {
        int skipped = 0;
        int taken = 0;
        long baseOffset = offset;
        long nextOffset = offset;
        for (RecordBatch batch : RecordBatches.of(batches)) {
            if (batch.nextOffset() <= offset) {
                skipped += batch.length();
            } else if (taken == 0 || taken + batch.length() <= maxBytes) {
                baseOffset = taken == 0 ? batch.baseOffset() : baseOffset;
                nextOffset = batch.nextOffset();
                taken += batch.length();
            } else {
                break;
            }
        }
        return new LogSlice(baseOffset, nextOffset, batches.slice(batches.position() + skipped, taken));
    }
}
