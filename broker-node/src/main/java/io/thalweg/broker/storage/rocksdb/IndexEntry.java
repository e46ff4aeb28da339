package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.nio.ByteBuffer;

/**
 * An entry of the index: where a batch lies and what is asked of it without reading it. Its key is the partition uid
 * (4) and the base offset (8). Numbers are big-endian, and sizes in parentheses are bytes.
 *
 * <ul>
 *   <li><b>Index row of a batch</b>: position (8), length (4), last offset delta (4), append time (8), max create time
 *       (8), chain hash after the batch (8), cumulative log bytes (8). The highest bit of the length marks a batch that
 *       is withheld from clients.
 *   <li><b>Index row of a run</b>: position (8) and log bytes before the run. Then, for each batch: twice the length
 *       plus the withheld bit, number of offsets, append time minus the previous one, max create time minus append
 *       time, chain hash (8). Numbers without a size are varints, and differences are zigzag-encoded.
 * </ul>
 *
 * @param position where the batch lies: see {@link DataTable}
 * @param length bytes of the batch
 * @param withheld whether clients never get the batch; stored as the highest bit of the length
 * @param sums chain hash and length of everything up to and including the batch
 */
record IndexEntry(
        long baseOffset,
        long nextOffset,
        long position,
        int length,
        long appendTimeMillis,
        long maxCreateTimeMillis,
        boolean withheld,
        Sums sums) {
    static final int KEY_BYTES = Integer.BYTES + Long.BYTES;
    static final int VALUE_BYTES = 48;

    /** What grows along the log. */
    record Sums(long chainAfter, long bytesAfter) {}

    static IndexEntry of(RecordBatch batch, long position, LogHead.Boundary after) {
        return new IndexEntry(
                batch.baseOffset(),
                batch.nextOffset(),
                position,
                batch.length(),
                batch.appendTimeMillis(),
                batch.maxCreateTimeMillis(),
                CompactionRecords.isWithheld(batch),
                new Sums(after.chain(), after.bytes()));
    }

    /** The boundary at the end of the batch. */
    LogHead.Boundary end() {
        return new LogHead.Boundary(nextOffset, sums.chainAfter(), sums.bytesAfter());
    }

    BatchOutline outline() {
        return new BatchOutline(baseOffset, nextOffset, length, appendTimeMillis, maxCreateTimeMillis, withheld);
    }

    long bytesBefore() {
        return sums.bytesAfter() - length;
    }

    /** Whether this batch lies directly after another one in a run table. */
    boolean adjoins(IndexEntry before) {
        return DataTable.isInRun(position) && position == before.position + before.length;
    }

    /** The same batch at another position. */
    IndexEntry at(long newPosition) {
        return new IndexEntry(
                baseOffset, nextOffset, newPosition, length, appendTimeMillis, maxCreateTimeMillis, withheld, sums);
    }

    /** Stands for this batch and those that adjoin it, where only position and length matter. */
    IndexEntry spanning(int bytes) {
        return new IndexEntry(
                baseOffset, nextOffset, position, bytes, appendTimeMillis, maxCreateTimeMillis, withheld, sums);
    }

    static byte[] key(LogId log, long baseOffset) {
        return ByteBuffer.allocate(KEY_BYTES)
                .putInt(log.partitionUid())
                .putLong(baseOffset)
                .array();
    }

    static LogId logOf(byte[] key) {
        return new LogId(ByteBuffer.wrap(key).getInt());
    }

    void writeValue(ByteBuffer target) {
        target.putLong(position)
                .putInt(withheld ? length | Integer.MIN_VALUE : length)
                .putInt((int) (nextOffset - baseOffset - 1))
                .putLong(appendTimeMillis)
                .putLong(maxCreateTimeMillis)
                .putLong(sums.chainAfter())
                .putLong(sums.bytesAfter());
    }

    static IndexEntry decode(byte[] key, byte[] value) {
        long baseOffset = StateRows.row(key, KEY_BYTES).getLong(Integer.BYTES);
        ByteBuffer row = StateRows.row(value, VALUE_BYTES);
        long position = row.getLong();
        int length = row.getInt();
        long nextOffset = baseOffset + row.getInt() + 1;
        return new IndexEntry(
                baseOffset,
                nextOffset,
                position,
                length & Integer.MAX_VALUE,
                row.getLong(),
                row.getLong(),
                length < 0,
                new Sums(row.getLong(), row.getLong()));
    }
}
