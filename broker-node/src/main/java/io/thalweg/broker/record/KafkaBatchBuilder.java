package io.thalweg.broker.record;

import io.thalweg.codec.compression.Codec;
import io.thalweg.codec.compression.SnappyBlocks;
import java.nio.ByteBuffer;

/**
 * Builds one stamped batch with Kafka records out of the records of other batches, of either encoding. They keep their
 * offsets, so the batch may be sparse. Use once; not thread-safe.
 */
public final class KafkaBatchBuilder {
    private final BatchSeed seed;
    private final long baseOffset;
    private final SectionWriter writer = new SectionWriter(1024);
    private Codec codec = Codec.NONE;
    private boolean logAppendTime;
    private int records;
    private long lastOffset;
    private long baseCreateTimeMillis;
    private long maxCreateTimeMillis = Long.MIN_VALUE;
    private long leaderEpoch;
    private long appendTimeMillis;
    private long producerId = RecordBatch.NO_PRODUCER;
    private int producerEpoch = (int) RecordBatch.NO_PRODUCER;
    private long baseSequence = RecordBatch.NO_PRODUCER;

    /** @param baseOffset the first offset that the batch fills, at or below that of its first record */
    public KafkaBatchBuilder(BatchSeed seed, long baseOffset) {
        this.seed = seed;
        this.baseOffset = baseOffset;
        this.lastOffset = baseOffset - 1;
        writer.zeros(BatchHeader.BYTES);
    }

    /**
     * A builder for a batch that takes the place of another. It has the other's base offset, codec, leader epoch,
     * append time, timestamp type and producer, or for a copy its source offset.
     */
    public static KafkaBatchBuilder inPlaceOf(RecordBatch original, BatchSeed seed) {
        return inPlaceOf(original, seed, original.baseOffset());
    }

    /** The same for a batch that begins at a later offset of the other. */
    public static KafkaBatchBuilder inPlaceOf(RecordBatch original, BatchSeed seed, long baseOffset) {
        KafkaBatchBuilder builder =
                new KafkaBatchBuilder(seed, baseOffset).stamp(original.leaderEpoch(), original.appendTimeMillis());
        Codec codec = Codec.ofId(original.codecId());
        builder.codec = codec == null ? Codec.NONE : codec;
        builder.logAppendTime = original.hasLogAppendTime();
        builder.producerId = original.producerId();
        builder.producerEpoch = original.producerEpoch();
        builder.baseSequence = original.sequenceAt(baseOffset);
        return builder;
    }

    /** Sets the leader's fields; both are 0 by default. */
    public KafkaBatchBuilder stamp(long epoch, long appendedMillis) {
        leaderEpoch = epoch;
        appendTimeMillis = appendedMillis;
        return this;
    }

    /**
     * Adds the record at which the walk stands, with all that it has.
     *
     * @throws IllegalArgumentException unless its offset is above the last and less than 2^31 above the base, and the
     *     batch has fewer than {@link BatchValidator#MAX_RECORDS}
     */
    public KafkaBatchBuilder add(RecordWalk walk) {
        long offset = walk.offset();
        if (offset <= lastOffset || records == BatchValidator.MAX_RECORDS) {
            throw new IllegalArgumentException("offset " + offset + " after " + records + " up to " + lastOffset);
        }
        if (records == 0) {
            baseCreateTimeMillis = walk.createTimeMillis();
        }
        writer.kafkaRecord(walk, delta(offset), walk.createTimeMillis() - baseCreateTimeMillis);
        maxCreateTimeMillis = Math.max(maxCreateTimeMillis, walk.createTimeMillis());
        lastOffset = offset;
        records++;
        return this;
    }

    /** Bytes of the records so far, before compression. */
    public int sectionBytes() {
        return writer.size() - BatchHeader.BYTES;
    }

    public int recordCount() {
        return records;
    }

    /** The batch, ending with its last record. */
    public RecordBatch build() {
        return build(lastOffset);
    }

    /**
     * The batch in a heap buffer.
     *
     * @param lastFilledOffset the last offset that it fills, at or above that of its last record
     * @throws IllegalStateException without a record
     */
    public RecordBatch build(long lastFilledOffset) {
        if (records == 0 || lastFilledOffset < lastOffset) {
            throw new IllegalStateException(records + " records up to " + lastOffset + " end at " + lastFilledOffset);
        }
        if (codec != Codec.NONE) {
            byte[] section = writer.copyFrom(BatchHeader.BYTES);
            writer.cutTo(BatchHeader.BYTES);
            writer.put(
                    ByteBuffer.wrap(codec == Codec.SNAPPY ? SnappyBlocks.compress(section) : codec.compress(section)));
        }
        ByteBuffer bytes = ByteBuffer.wrap(writer.copyFrom(0));
        bytes.put(BatchHeader.MAGIC_OFFSET, BatchHeader.MAGIC);
        bytes.putShort(BatchHeader.ATTRIBUTES_OFFSET, (short) (BatchHeader.KAFKA_RECORDS_BIT | codec.id()));
        bytes.put(BatchHeader.FLAGS_OFFSET, logAppendTime ? BatchHeader.LOG_APPEND_TIME_FLAG : 0);
        bytes.putInt(BatchHeader.LENGTH_OFFSET, bytes.capacity());
        bytes.putInt(BatchHeader.RECORD_COUNT_OFFSET, records);
        bytes.putInt(BatchHeader.LAST_OFFSET_DELTA_OFFSET, delta(lastFilledOffset));
        bytes.putLong(BatchHeader.BASE_CREATE_TIME_OFFSET, baseCreateTimeMillis);
        bytes.putLong(BatchHeader.MAX_CREATE_TIME_OFFSET, maxCreateTimeMillis);
        bytes.putLong(BatchHeader.PRODUCER_ID_OFFSET, producerId);
        bytes.putInt(BatchHeader.PRODUCER_EPOCH_OFFSET, producerEpoch);
        bytes.putLong(BatchHeader.BASE_SEQUENCE_OFFSET, baseSequence);
        RecordBatch batch = KafkaHeader.seal(bytes, seed, KafkaHeader.sum(writer.from(BatchHeader.BYTES)));
        batch.stamp(baseOffset, leaderEpoch, appendTimeMillis);
        return batch;
    }

    private int delta(long offset) {
        if (offset - baseOffset > Integer.MAX_VALUE) {
            throw new IllegalArgumentException("offset " + offset + " is too far from the base " + baseOffset);
        }
        return (int) (offset - baseOffset);
    }
}
