package io.thalweg.broker.compaction;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import java.nio.ByteBuffer;

/**
 * A line in the directory of a clean section: a control batch that holds batches of clients.
 *
 * @param offset the offset that the control batch itself takes
 * @param firstOffset base offset of the first batch inside
 * @param nextOffset offset after the last record inside
 * @param bytes length of the batches inside
 */
record Part(long offset, long firstOffset, long nextOffset, int bytes, int records, Times times) {

    static final int BYTES = 56;

    /** The extremes over the batches inside, in milliseconds since the epoch. */
    record Times(long oldestAppendMillis, long newestAppendMillis, long maxCreateMillis) {}

    /** Describes the content of a part whose own offset is not known yet. */
    static Part of(ByteBuffer batches) {
        long firstOffset = Long.MAX_VALUE;
        long nextOffset = 0;
        int records = 0;
        Times times = new Times(Long.MAX_VALUE, Long.MIN_VALUE, Long.MIN_VALUE);
        for (RecordBatch batch : RecordBatches.of(batches.duplicate())) {
            firstOffset = Math.min(firstOffset, batch.baseOffset());
            nextOffset = batch.nextOffset();
            records += batch.isControl() ? 0 : batch.recordCount();
            times = new Times(
                    Math.min(times.oldestAppendMillis(), batch.appendTimeMillis()),
                    Math.max(times.newestAppendMillis(), batch.appendTimeMillis()),
                    Math.max(times.maxCreateMillis(), batch.maxCreateTimeMillis()));
        }
        return new Part(-1, firstOffset, nextOffset, batches.remaining(), records, times);
    }

    /** The same, once it is known where it was appended. */
    Part at(long appendedOffset) {
        return new Part(appendedOffset, firstOffset, nextOffset, bytes, records, times);
    }

    void write(ByteBuffer target) {
        target.putLong(offset)
                .putLong(firstOffset)
                .putLong(nextOffset)
                .putInt(bytes)
                .putInt(records)
                .putLong(times.oldestAppendMillis())
                .putLong(times.newestAppendMillis())
                .putLong(times.maxCreateMillis());
    }

    static Part read(ByteBuffer source) {
        return new Part(
                source.getLong(),
                source.getLong(),
                source.getLong(),
                source.getInt(),
                source.getInt(),
                new Times(source.getLong(), source.getLong(), source.getLong()));
    }
}
