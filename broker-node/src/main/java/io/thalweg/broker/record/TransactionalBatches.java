package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Changes the transaction fields of a batch. The checksums are corrected from the header alone, because CRCs are
 * linear. Layout: docs/design/protocols.md#batch-format.
 */
public final class TransactionalBatches {
    private TransactionalBatches() {}

    /** A copy of a batch without its transactional attribute and number; the batch itself if it has none. */
    public static RecordBatch plain(RecordBatch batch) {
        if (!batch.isTransactional()) {
            return batch;
        }
        ByteBuffer copy = ByteBuffer.allocate(batch.length());
        writePlain(batch, copy);
        return RecordBatch.wrap(copy.flip());
    }

    /** Writes a batch without its transactional attribute and number at a buffer's position, and advances that. */
    public static void writePlain(RecordBatch batch, ByteBuffer into) {
        int start = into.position();
        into.put(batch.bytes());
        RecordBatch copy = RecordBatch.wrap(into, start);
        write(copy, copy.attributes() & ~BatchHeader.TRANSACTIONAL_BIT, 0);
    }

    /** Changes both fields in place. Returns the bits in which our checksum has changed. */
    static int write(RecordBatch batch, int attributes, long number) {
        ByteBuffer bytes = batch.bytes().slice();
        int sectionBytes = batch.length() - BatchHeader.BYTES;
        int headerBefore = headerSum(bytes);
        int kafkaHeaderBefore = batch.hasKafkaRecords() ? KafkaHeader.headerSum(batch) : 0;
        bytes.putShort(BatchHeader.ATTRIBUTES_OFFSET, (short) attributes);
        bytes.putLong(BatchHeader.TRANSACTION_NUMBER_OFFSET, number);
        if (batch.hasKafkaRecords()) {
            int kafkaChange = Crc32cSum.append(kafkaHeaderBefore ^ KafkaHeader.headerSum(batch), 0, sectionBytes);
            bytes.putInt(BatchHeader.KAFKA_CRC_OFFSET, batch.kafkaCrc() ^ kafkaChange);
        }
        int change = Crc32cSum.append(headerBefore ^ headerSum(bytes), 0, sectionBytes);
        bytes.putInt(BatchHeader.CRC_OFFSET, batch.crc() ^ change);
        return change;
    }

    /** CRC-32C of the header bytes that the checksum covers. */
    private static int headerSum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.slice(0, BatchHeader.BASE_OFFSET_OFFSET));
        crc.update(bytes.slice(BatchHeader.RECORD_COUNT_OFFSET, BatchHeader.BYTES - BatchHeader.RECORD_COUNT_OFFSET));
        return (int) crc.getValue();
    }
}
