package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** The header of a batch in Kafka's format 2, and how it follows from ours: docs/design/protocols.md#batch-format. */
public final class KafkaHeader {
    /** Its size. The record section follows. */
    public static final int BYTES = 61;

    static final int LENGTH_OFFSET = 8;
    /** The length counts the bytes from here on. */
    static final int LEADER_EPOCH_OFFSET = 12;

    static final int MAGIC_OFFSET = 16;
    static final int CRC_OFFSET = 17;
    /** The checksum covers the bytes from here on. */
    static final int ATTRIBUTES_OFFSET = 21;

    static final int LAST_OFFSET_DELTA_OFFSET = 23;
    static final int BASE_TIME_OFFSET = 27;
    static final int MAX_TIME_OFFSET = 35;
    static final int PRODUCER_ID_OFFSET = 43;
    static final int PRODUCER_EPOCH_OFFSET = 51;
    static final int BASE_SEQUENCE_OFFSET = 53;
    static final int RECORD_COUNT_OFFSET = 57;

    static final byte MAGIC = 2;

    private static final int LOG_APPEND_TIME_BIT = 1 << 3;
    private static final int UNKNOWN_EPOCH = -1;

    private KafkaHeader() {}

    /** The size of a batch with Kafka records as a Kafka client gets it. */
    public static int batchBytes(RecordBatch batch) {
        return batch.length() - RecordBatch.HEADER_BYTES + BYTES;
    }

    /** The place of a batch in the sequence of its idempotent producer. */
    public record Sequence(long producerId, short epoch, int first) {}

    /** Reads the sequence from the unchecked bytes that a producer sent. Returns null if they name no producer. */
    public static @Nullable Sequence sequence(ByteBuffer sent) {
        int start = sent.position();
        if (sent.remaining() < BYTES || sent.getLong(start + PRODUCER_ID_OFFSET) < 0) {
            return null;
        }
        return new Sequence(
                sent.getLong(start + PRODUCER_ID_OFFSET),
                sent.getShort(start + PRODUCER_EPOCH_OFFSET),
                sent.getInt(start + BASE_SEQUENCE_OFFSET));
    }

    /** A leader epoch in Kafka's 32 bits: -1, unknown, if it does not fit. */
    public static int leaderEpoch(long leaderEpoch) {
        return leaderEpoch >= 0 && leaderEpoch <= Integer.MAX_VALUE ? (int) leaderEpoch : UNKNOWN_EPOCH;
    }

    /**
     * Writes the header for a batch with Kafka records at the position of a big-endian buffer, and moves that on. With
     * {@link RecordBatch#recordBytes} behind it, it is a batch of Kafka's.
     */
    public static void write(RecordBatch batch, ByteBuffer into) {
        if (!batch.hasKafkaRecords()) {
            throw new IllegalArgumentException(batch + " has no Kafka records");
        }
        into.putLong(batch.baseOffset())
                .putInt(batchBytes(batch) - LEADER_EPOCH_OFFSET)
                .putInt(leaderEpoch(batch.leaderEpoch()))
                .put(MAGIC)
                .putInt(batch.kafkaCrc());
        writeSummed(batch, into);
    }

    /**
     * Verifies a stored header without its record section. Both checksums cover that section, so Kafka's yields the sum
     * of the section, with which ours must match. A client that verifies Kafka's checksum then completes the check.
     *
     * @param header {@link RecordBatch#HEADER_BYTES} from index 0, whose length and stamped fields match the index
     * @return a batch that has only its header; null if it is damaged, of another partition, or without Kafka records
     */
    public static @Nullable RecordBatch verified(ByteBuffer header, BatchSeed seed) {
        RecordBatch batch = RecordBatch.ofHeader(header);
        int sectionBytes = batch.length() - RecordBatch.HEADER_BYTES;
        boolean intact = batch.hasKafkaRecords()
                && sectionBytes >= 0
                && batch.crcMatches(seed, Crc32cSum.withoutBegin(batch.kafkaCrc(), headerSum(batch), sectionBytes));
        return intact ? batch : null;
    }

    /** A copy has its source offset in place of a sequence, and a compacted native batch may have wider numbers. */
    private static void writeSummed(RecordBatch batch, ByteBuffer into) {
        boolean producer = batch.hasProducer();
        into.putShort((short) ((batch.attributes() & ~BatchHeader.KAFKA_RECORDS_BIT) | timestampType(batch)))
                .putInt(batch.lastOffsetDelta())
                .putLong(batch.baseCreateTimeMillis())
                .putLong(batch.maxCreateTimeMillis())
                .putLong(batch.producerId())
                .putShort((short) (producer ? batch.producerEpoch() & Short.MAX_VALUE : RecordBatch.NO_PRODUCER))
                .putInt((int) (producer ? batch.baseSequence() & Integer.MAX_VALUE : RecordBatch.NO_PRODUCER))
                .putInt(batch.recordCount());
    }

    /**
     * Writes Kafka's checksum and then ours into a batch with Kafka records that is complete but for them.
     *
     * @param bytes the batch, from index 0
     * @param sectionSum CRC-32C of its record section alone
     */
    static RecordBatch seal(ByteBuffer bytes, BatchSeed seed, int sectionSum) {
        RecordBatch batch = RecordBatch.wrap(bytes, 0);
        int sectionBytes = batch.length() - RecordBatch.HEADER_BYTES;
        bytes.putInt(BatchHeader.KAFKA_CRC_OFFSET, Crc32cSum.append(headerSum(batch), sectionSum, sectionBytes));
        batch.seal(seed, sectionSum);
        return batch;
    }

    /** The offsets, the number of records and the timestamps of a batch. */
    record Extent(long baseOffset, long lastOffset, int records, long baseTimeMillis, long maxTimeMillis) {}

    /**
     * Writes the header of an uncompressed batch without a producer.
     *
     * @param batch from index 0 to its limit, complete but for the header; its position is changed
     */
    static void writeAnonymous(ByteBuffer batch, Extent extent, long leaderEpoch, boolean logAppendTime) {
        batch.putLong(extent.baseOffset())
                .putInt(batch.limit() - LEADER_EPOCH_OFFSET)
                .putInt(leaderEpoch(leaderEpoch))
                .put(MAGIC)
                .position(ATTRIBUTES_OFFSET)
                .putShort(logAppendTime ? (short) LOG_APPEND_TIME_BIT : 0)
                .putInt((int) (extent.lastOffset() - extent.baseOffset()))
                .putLong(extent.baseTimeMillis())
                .putLong(extent.maxTimeMillis())
                .putLong(RecordBatch.NO_PRODUCER)
                .putShort((short) RecordBatch.NO_PRODUCER)
                .putInt((int) RecordBatch.NO_PRODUCER)
                .putInt(extent.records());
        batch.putInt(CRC_OFFSET, sum(batch.position(ATTRIBUTES_OFFSET)));
    }

    /** The attribute bit by which Kafka's clients know the timestamp type. */
    static short timestampType(RecordBatch batch) {
        return batch.hasLogAppendTime() ? (short) LOG_APPEND_TIME_BIT : 0;
    }

    /** CRC-32C of the part of Kafka's header that its checksum covers. */
    static int headerSum(RecordBatch batch) {
        ByteBuffer summed = ByteBuffer.allocate(BYTES - ATTRIBUTES_OFFSET);
        writeSummed(batch, summed);
        return sum(summed.flip());
    }

    /** CRC-32C of what remains in a buffer, which is used up. */
    static int sum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return (int) crc.getValue();
    }
}
