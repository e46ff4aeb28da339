package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.MalformedBatchException;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.runtime.access.CommittedBatches;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/** Turns the result of a read into a {@link Span}. Decompresses batches, so it runs on a reader thread. */
final class SpanBuilder {
    /** A span ends, even inside a batch, when its unpacked records use this much memory. */
    static final int MAX_UNPACKED_BYTES = 4 << 20;

    // Estimates of the heap that the objects use, without their content.
    private static final int PIECE_BYTES = 200;
    private static final int RECORD_BYTES = 160;
    private static final int HEADER_BYTES = 140;

    private final long first;
    private final List<Piece> pieces = new ArrayList<>();
    private long end;
    private long unpackedBytes;
    private boolean full;

    private SpanBuilder(long first, long end) {
        this.first = first;
        this.end = end;
    }

    /**
     * @param first the offset that was read
     * @param unpack which batches to unpack. A sparse batch is always unpacked, because only its records tell which of
     *     its offsets exist
     */
    static Span build(long first, CommittedBatches read, Predicate<RecordBatch> unpack) {
        SpanBuilder builder = new SpanBuilder(first, read.nextOffset());
        for (ByteBuffer buffer : read.batches()) {
            for (RecordBatch batch : RecordBatches.of(buffer)) {
                if (!builder.full && !batch.isControl() && !batch.isInheritedMark() && batch.nextOffset() > first) {
                    builder.add(batch, unpack);
                }
            }
        }
        long bytes = read.bytes() + builder.unpackedBytes + (builder.pieces.size() + 1L) * PIECE_BYTES;
        return new Span(first, builder.end, builder.pieces, bytes);
    }

    private void add(RecordBatch batch, Predicate<RecordBatch> unpack) {
        long from = Math.max(first, batch.baseOffset());
        if (unpackedBytes >= MAX_UNPACKED_BYTES) {
            endAt(from);
        } else if (batch.isSparse() || unpack.test(batch)) {
            unpack(batch, from);
        } else {
            pieces.add(new Piece(batch, from, batch.nextOffset(), List.of(), null));
        }
    }

    private void unpack(RecordBatch batch, long from) {
        boolean copies = batch.codecId() != 0;
        List<PlainRecord> run = new ArrayList<>();
        long next = from;
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (!full && walk.next()) {
                long offset = walk.offset();
                if (offset < from) {
                    continue;
                }
                if (unpackedBytes >= MAX_UNPACKED_BYTES) {
                    endAt(offset);
                    continue;
                }
                if (offset > next) {
                    addRun(batch, next, run);
                    run = new ArrayList<>();
                }
                PlainRecord record = walk.toView();
                int headers = record.headers().size();
                unpackedBytes += RECORD_BYTES + (long) headers * HEADER_BYTES;
                unpackedBytes += copies || headers > 0 ? walk.recordBytes() : 0;
                run.add(record);
                next = offset + 1;
            }
            addRun(batch, next, run);
        } catch (MalformedBatchException e) {
            addRun(batch, next, run);
            if (!full && next < batch.nextOffset()) {
                pieces.add(new Piece(batch, next, batch.nextOffset(), List.of(), String.valueOf(e.getMessage())));
            }
        }
    }

    /** Adds the records as a piece that ends at {@code next}, unless that piece exists already. */
    private void addRun(RecordBatch batch, long next, List<PlainRecord> run) {
        boolean added = !pieces.isEmpty() && pieces.get(pieces.size() - 1).end() == next;
        if (!run.isEmpty() && !added) {
            pieces.add(new Piece(batch, next - run.size(), next, run, null));
        }
    }

    private void endAt(long offset) {
        full = true;
        end = offset;
    }
}
