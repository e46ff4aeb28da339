package io.thalweg.broker.compaction;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Reads the batches of clients for one cleaning, any number of times, and numbers their records. It leaves out
 * the batches of aborted transactions.
 *
 * <p>The <i>position</i> of a record grows with its offset and is the same in every pass, also when the log start moves
 * in between. Unlike offsets, positions are dense in the clean section, so one bit per position is one bit per record.
 */
final class LogScan {

    private static final int READ_BYTES = 256 << 10;

    /** Receives batches in offset order. */
    interface Visitor {
        /**
         * Returns whether to continue.
         *
         * @param firstPosition position of the batch's first record; the other records follow without holes
         */
        boolean visit(RecordBatch batch, long firstPosition);
    }

    private final Cleaning.Reader leader;
    private final Directory directory;
    private final long cut;

    /** Position of the first record of each part, followed by the position of the cut. */
    private final long[] partPositions;

    private long logStart;

    /** @param began the log when the cleaning began */
    LogScan(Cleaning.Reader leader, LogicalLog began) {
        this.leader = leader;
        this.directory = began.directory();
        this.cut = began.layout().cut();
        List<Part> parts = directory.parts();
        this.partPositions = new long[parts.size() + 1];
        for (int index = 0; index < parts.size(); index++) {
            partPositions[index + 1] = partPositions[index] + parts.get(index).records();
        }
        CleanSection cleanSection = began.layout().cleanSection();
        if (cleanSection != null && cleanSection.recordsEnd() > 0 && parts.isEmpty()) {
            throw changed();
        }
    }

    /** The directory of the clean section with which the cleaning began. */
    Directory directory() {
        return directory;
    }

    /** The log start at the time of the last read. */
    long logStart() {
        return logStart;
    }

    /** Visits the batches between two offsets, except those that the log start passes meanwhile. */
    void visit(long from, long to, Visitor visitor) {
        long offset = from;
        while (offset < to) {
            LogicalLog log = leader.log();
            logStart = log.layout().logStart();
            offset = Math.max(offset, logStart);
            if (offset < to) {
                List<Part> parts = directory.partsFrom(offset);
                offset = parts.isEmpty()
                        ? visitAppended(log, Math.max(offset, cut), to, visitor)
                        : visitPart(log, directory.parts().size() - parts.size(), offset, to, visitor);
            }
        }
    }

    /** Returns the offset at which to continue. */
    private long visitPart(LogicalLog log, int index, long offset, long to, Visitor visitor) {
        Part part = directory.parts().get(index);
        ByteBuffer batches = log.batchesOf(part);
        int bytes = batches.remaining();
        if (bytes == 0) {
            return afterEmptyRead(offset);
        }
        leader.pace(bytes);
        long position = partPositions[index];
        for (RecordBatch batch : RecordBatches.of(batches)) {
            if (batch.isControl()) {
                continue;
            }
            if (batch.baseOffset() >= to || (batch.nextOffset() > offset && !visitor.visit(batch, position))) {
                return to;
            }
            position += batch.recordCount();
        }
        return part.nextOffset();
    }

    /** Returns the offset at which to continue. */
    private long visitAppended(LogicalLog log, long offset, long to, Visitor visitor) {
        if (offset >= to) {
            return to;
        }
        LogSlice slice = log.read(offset, READ_BYTES, ByteBuffer::allocate);
        if (slice.nextOffset() == slice.baseOffset()) {
            return afterEmptyRead(offset);
        }
        leader.pace(slice.batches().remaining());
        for (RecordBatch batch : RecordBatches.of(slice.batches())) {
            long position = partPositions[partPositions.length - 1] + batch.baseOffset() - cut;
            boolean skipped = batch.isControl() || log.transactions().isAborted(batch);
            if (batch.baseOffset() >= to || (!skipped && !visitor.visit(batch, position))) {
                return to;
            }
        }
        return slice.nextOffset();
    }

    /** Only a new log start explains a read that finds nothing. */
    private long afterEmptyRead(long offset) {
        if (leader.log().layout().logStart() == logStart) {
            throw changed();
        }
        return offset;
    }

    private static CleaningAborted changed() {
        return new CleaningAborted("the log changed while it was read");
    }
}
