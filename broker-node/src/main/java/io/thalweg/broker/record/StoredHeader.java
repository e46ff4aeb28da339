package io.thalweg.broker.record;

import java.nio.ByteBuffer;

/**
 * The fields of a batch header that was read without its record section, and so without a check of its checksum.
 *
 * @param records 0 for a control batch
 */
public record StoredHeader(
        int length, long baseOffset, long nextOffset, long leaderEpoch, long appendTimeMillis, int records) {

    /** Parses the {@link RecordBatch#HEADER_BYTES} at the start of a buffer. */
    public static StoredHeader of(ByteBuffer header) {
        long baseOffset = header.getLong(BatchHeader.BASE_OFFSET_OFFSET);
        boolean control = (header.getShort(BatchHeader.ATTRIBUTES_OFFSET) & BatchHeader.CONTROL_BIT) != 0;
        return new StoredHeader(
                header.getInt(BatchHeader.LENGTH_OFFSET),
                baseOffset,
                baseOffset + header.getInt(BatchHeader.LAST_OFFSET_DELTA_OFFSET) + 1,
                header.getLong(BatchHeader.LEADER_EPOCH_OFFSET),
                header.getLong(BatchHeader.APPEND_TIME_OFFSET),
                control ? 0 : header.getInt(BatchHeader.RECORD_COUNT_OFFSET));
    }
}
