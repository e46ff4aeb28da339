package io.thalweg.broker.record;

import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;

/**
 * Makes the batches of a log that is a copy of another one. They have no producer, as its id means somebody else in
 * this cluster. In place of the sequence they tell their offset in the source. Layout: docs/design/protocols.md.
 */
public final class CopiedBatches {

    private static final int MAX_WIDE_GAP_OFFSETS = 1 << 30;

    private CopiedBatches() {}

    /** The records and the append time of a stamped batch, in new memory, for the partition of this seed. */
    public static RecordBatch copy(RecordBatch original, BatchSeed seed) {
        return seal(bytesOf(original), original.baseOffset(), seed);
    }

    /**
     * The same for the part of a batch from one of its offsets on. If its records cannot be read, neither can those of
     * the copy: readers meet the damage at its offsets, and what follows it is copied all the same.
     *
     * @throws MalformedBatchException if no record is left
     */
    public static RecordBatch copyFrom(long offset, RecordBatch original, BatchSeed seed) {
        KafkaBatchBuilder rest = KafkaBatchBuilder.inPlaceOf(original, seed, offset);
        try (RecordWalk walk = RecordWalk.of(original)) {
            while (walk.next()) {
                if (walk.offset() >= offset) {
                    rest.add(walk);
                }
            }
        } catch (MalformedBatchException e) {
            return unreadable(offset, original, seed);
        }
        if (rest.recordCount() == 0) {
            throw new MalformedBatchException(original + " has no record from offset " + offset + " on");
        }
        return copy(rest.build(original.lastOffset()), seed);
    }

    private static RecordBatch unreadable(long offset, RecordBatch original, BatchSeed seed) {
        int offsets = (int) Math.min(original.nextOffset() - offset, BatchValidator.MAX_RECORDS);
        ByteBuffer bytes = ByteBuffer.allocate(BatchHeader.BYTES + 1)
                .put(original.bytes().slice().limit(BatchHeader.BYTES))
                .put(NativeConversion.UNREADABLE)
                .flip();
        bytes.putShort(BatchHeader.ATTRIBUTES_OFFSET, (short) Codec.NONE.id());
        bytes.putInt(BatchHeader.LENGTH_OFFSET, bytes.limit());
        bytes.putInt(BatchHeader.RECORD_COUNT_OFFSET, offsets);
        bytes.putInt(BatchHeader.LAST_OFFSET_DELTA_OFFSET, offsets - 1);
        bytes.putInt(BatchHeader.KAFKA_CRC_OFFSET, 0);
        return seal(bytes, offset, seed);
    }

    /**
     * A control batch that uses up the offsets from one to below the other, or as many of them as a batch can. Its
     * append time is 0, so that it never holds up retention.
     */
    public static RecordBatch gap(long from, long to, BatchSeed seed) {
        return gap(from, to, seed, 0);
    }

    /** The same with an append time. If that is positive, the gap is {@linkplain #isContent content}. */
    public static RecordBatch gap(long from, long to, BatchSeed seed, long appendTimeMillis) {
        return gap(from, to, from, seed, appendTimeMillis);
    }

    /**
     * As {@link #gap(long, long, BatchSeed, long)}, for up to 2^30 offsets. A gap that exceeds the record count of a
     * batch is a sparse batch of Kafka records.
     */
    public static RecordBatch wideGap(long from, long to, BatchSeed seed, long appendTimeMillis) {
        if (to - from <= BatchValidator.MAX_RECORDS) {
            return gap(from, to, seed, appendTimeMillis);
        }
        var sparse = new KafkaBatchBuilder(seed, from).stamp(0, appendTimeMillis);
        try (RecordWalk walk = RecordWalk.of(gap(from, from + 1, seed))) {
            walk.next();
            sparse.add(walk);
        }
        ByteBuffer bytes = bytesOf(sparse.build(from + Math.min(to - from, MAX_WIDE_GAP_OFFSETS) - 1));
        bytes.putShort(
                BatchHeader.ATTRIBUTES_OFFSET, (short) (BatchHeader.KAFKA_RECORDS_BIT | BatchHeader.CONTROL_BIT));
        return seal(bytes, from, seed);
    }

    /** A gap in place of an aborted batch. It has no source offset, so a mirror does not take it for a cleaning. */
    public static RecordBatch abortedGap(long from, long to, BatchSeed seed) {
        return gap(from, to, RecordBatch.NO_PRODUCER, seed, 0);
    }

    /**
     * A gap at one offset that stands for a removed batch. A mirror recognizes the batch by its append time, and a
     * cleaner recognizes a copy by its source offset.
     */
    public static RecordBatch gapFor(RecordBatch removed, long offset, BatchSeed seed) {
        long sourceOffset = removed.isCopy() ? removed.sequenceAt(offset) : RecordBatch.NO_PRODUCER;
        RecordBatch gap = gap(offset, offset + 1, sourceOffset, seed, 0);
        gap.stamp(offset, removed.leaderEpoch(), removed.appendTimeMillis());
        return gap;
    }

    private static RecordBatch gap(long from, long to, long sourceOffset, BatchSeed seed, long appendTimeMillis) {
        int offsets = (int) Math.min(to - from, BatchValidator.MAX_RECORDS);
        ByteBuffer bytes = bytesOf(ControlRecords.gap(seed));
        bytes.putInt(BatchHeader.RECORD_COUNT_OFFSET, offsets);
        bytes.putInt(BatchHeader.LAST_OFFSET_DELTA_OFFSET, offsets - 1);
        RecordBatch gap = seal(bytes, sourceOffset, seed);
        gap.stamp(from, 0, appendTimeMillis);
        return gap;
    }

    /**
     * Whether a batch counts toward the end offset that Kafka clients see, and ages under retention. That holds for
     * records, and for a gap with an append time, which stands for offsets that the source of a copy had used.
     */
    public static boolean isContent(RecordBatch batch) {
        return !batch.isControl() || (batch.isCopy() && batch.appendTimeMillis() > 0);
    }

    private static ByteBuffer bytesOf(RecordBatch batch) {
        return ByteBuffer.allocate(batch.length()).put(batch.bytes()).flip();
    }

    private static RecordBatch seal(ByteBuffer bytes, long sourceOffset, BatchSeed seed) {
        bytes.putLong(BatchHeader.PRODUCER_ID_OFFSET, RecordBatch.NO_PRODUCER);
        bytes.putInt(BatchHeader.PRODUCER_EPOCH_OFFSET, (int) RecordBatch.NO_PRODUCER);
        bytes.putLong(BatchHeader.BASE_SEQUENCE_OFFSET, sourceOffset);
        RecordBatch batch = RecordBatch.wrap(bytes);
        if (batch.hasKafkaRecords()) {
            return KafkaHeader.seal(bytes, seed, KafkaHeader.sum(batch.recordBytes()));
        }
        bytes.putInt(BatchHeader.CRC_OFFSET, batch.computeCrc(seed));
        return batch;
    }
}
