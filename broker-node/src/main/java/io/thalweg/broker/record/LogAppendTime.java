package io.thalweg.broker.record;

import java.nio.ByteBuffer;

/**
 * Batches whose records have the leader's append time as their timestamp. Such a batch is marked on arrival, and
 * {@link RecordBatch#stamp} then writes the append time into its base and max create time. The partition loop does not
 * read the record section for that, because CRCs are linear. Layout: docs/design/protocols.md#batch-format.
 */
public final class LogAppendTime {

    private LogAppendTime() {}

    /**
     * Marks an unstamped batch with Kafka records, in place. Its records stay as they are, since Kafka's clients and
     * {@link RecordWalk} ignore their time deltas. Protobuf records need a {@link BatchRewrite} instead.
     */
    public static RecordBatch mark(RecordBatch batch, BatchSeed seed) {
        if (!batch.hasKafkaRecords()) {
            throw new IllegalArgumentException(batch + " has no Kafka records");
        }
        ByteBuffer bytes = batch.bytes().slice();
        bytes.put(BatchHeader.FLAGS_OFFSET, BatchHeader.LOG_APPEND_TIME_FLAG);
        return KafkaHeader.seal(bytes, seed, KafkaHeader.sum(batch.recordBytes()));
    }

    /** Sets both create times and corrects the checksums. Returns the bits in which our checksum has changed. */
    static int write(RecordBatch batch, long timeMillis) {
        ByteBuffer bytes = batch.bytes().slice();
        int sectionBytes = batch.length() - BatchHeader.BYTES;
        int headerBefore = headerSum(bytes);
        int kafkaHeaderBefore = batch.hasKafkaRecords() ? KafkaHeader.headerSum(batch) : 0;
        bytes.putLong(BatchHeader.BASE_CREATE_TIME_OFFSET, timeMillis);
        bytes.putLong(BatchHeader.MAX_CREATE_TIME_OFFSET, timeMillis);
        if (batch.hasKafkaRecords()) {
            int kafkaChange = Crc32cSum.append(kafkaHeaderBefore ^ KafkaHeader.headerSum(batch), 0, sectionBytes);
            bytes.putInt(BatchHeader.KAFKA_CRC_OFFSET, batch.kafkaCrc() ^ kafkaChange);
        }
        int change = Crc32cSum.append(headerBefore ^ headerSum(bytes), 0, sectionBytes);
        bytes.putInt(BatchHeader.CRC_OFFSET, batch.crc() ^ change);
        return change;
    }

    private static int headerSum(ByteBuffer bytes) {
        int from = BatchHeader.RECORD_COUNT_OFFSET;
        return KafkaHeader.sum(bytes.slice(from, BatchHeader.BYTES - from));
    }
}
