package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * A valid batch of one record, made from the length and the checksum of the record's value without the value itself.
 *
 * @param prefix the bytes before the value, which ends the batch
 */
public record SparseBatch(ByteBuffer prefix, int crc) {
    private static final int MAX_PREFIX_BYTES = BatchHeader.BYTES + 12;

    /** The fields that a leader stamps. The time is also the record's create time. */
    public record Stamp(long offset, long leaderEpoch, long timeMillis) {}

    /** @param valueSum CRC-32C of the value */
    public static SparseBatch of(BatchSeed seed, Stamp stamp, int valueBytes, int valueSum) {
        ByteBuffer prefix = ByteBuffer.allocate(MAX_PREFIX_BYTES).position(BatchHeader.BYTES);
        putVarint(prefix.put((byte) RecordFields.SET_RECORDS), fieldBytes(valueBytes));
        putVarint(prefix.put((byte) RecordFields.RECORD_VALUE), valueBytes);
        prefix.flip()
                .put(BatchHeader.MAGIC_OFFSET, BatchHeader.MAGIC)
                .putInt(BatchHeader.LENGTH_OFFSET, length(valueBytes))
                .putLong(BatchHeader.BASE_OFFSET_OFFSET, stamp.offset())
                .putLong(BatchHeader.LEADER_EPOCH_OFFSET, stamp.leaderEpoch())
                .putLong(BatchHeader.APPEND_TIME_OFFSET, stamp.timeMillis())
                .putInt(BatchHeader.RECORD_COUNT_OFFSET, 1)
                .putLong(BatchHeader.BASE_CREATE_TIME_OFFSET, stamp.timeMillis())
                .putLong(BatchHeader.MAX_CREATE_TIME_OFFSET, stamp.timeMillis())
                .putLong(BatchHeader.PRODUCER_ID_OFFSET, RecordBatch.NO_PRODUCER)
                .putInt(BatchHeader.PRODUCER_EPOCH_OFFSET, (int) RecordBatch.NO_PRODUCER)
                .putLong(BatchHeader.BASE_SEQUENCE_OFFSET, RecordBatch.NO_PRODUCER);
        CRC32C sum = new CRC32C();
        seed.update(sum);
        sum.update(prefix.array(), 0, BatchHeader.BASE_OFFSET_OFFSET);
        sum.update(prefix.duplicate().position(BatchHeader.RECORD_COUNT_OFFSET));
        int crc = appendSum((int) sum.getValue(), valueSum, valueBytes);
        return new SparseBatch(prefix.putInt(BatchHeader.CRC_OFFSET, crc), crc);
    }

    /** Returns the length of a batch with a value of that size. */
    public static int length(int valueBytes) {
        return BatchHeader.BYTES + fieldBytes(fieldBytes(valueBytes));
    }

    /** Returns the CRC-32C of two adjacent parts. */
    public static int appendSum(int firstSum, int secondSum, int secondBytes) {
        return Crc32cSum.append(firstSum, secondSum, secondBytes);
    }

    /** Writes a number as protobuf and RocksDB do. */
    public static void putVarint(ByteBuffer target, int value) {
        int rest = value;
        for (; rest > 0x7f; rest >>>= 7) {
            target.put((byte) (rest | 0x80));
        }
        target.put((byte) rest);
    }

    private static int fieldBytes(int contentBytes) {
        return 1 + (Integer.SIZE - Integer.numberOfLeadingZeros(contentBytes | 1) + 6) / 7 + contentBytes;
    }
}
