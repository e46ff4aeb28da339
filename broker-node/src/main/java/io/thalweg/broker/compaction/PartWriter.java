package io.thalweg.broker.compaction;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Packs the surviving batches into parts. No part has both clean and dirty batches. Not thread-safe. */
final class PartWriter {

    private final BatchSeed seed;
    private final int partBytes;
    private final long cleanedTo;
    private final AbandonedParts reused;
    private final Consumer<RecordBatch> append;
    private final List<Part> parts = new ArrayList<>();

    /** Copies, since a batch is a view of all that was read with it. */
    private ByteBuffer content;

    private long nextOffset;

    PartWriter(BatchSeed seed, int partBytes, long cleanedTo, AbandonedParts reused, Consumer<RecordBatch> append) {
        this.reused = reused;
        this.seed = seed;
        this.partBytes = partBytes;
        this.cleanedTo = cleanedTo;
        this.append = append;
        this.content = ByteBuffer.allocate(partBytes);
    }

    void add(RecordBatch batch) {
        boolean firstDirty = nextOffset <= cleanedTo && batch.nextOffset() > cleanedTo;
        if (firstDirty
                || reused.separates(nextOffset, batch.baseOffset())
                || content.position() + batch.length() > partBytes) {
            flush();
        }
        if (batch.length() > content.capacity()) {
            content = ByteBuffer.allocate(batch.length());
        }
        nextOffset = batch.nextOffset();
        content.put(batch.bytes());
    }

    /** Appends the last part. @return all, without their own offsets */
    List<Part> finish() {
        flush();
        return parts;
    }

    private void flush() {
        if (content.position() > 0) {
            parts.add(Part.of(content.flip()));
            append.accept(CompactionRecords.of(seed, CompactionRecords.Kind.PART, content));
            content.clear();
        }
    }
}
