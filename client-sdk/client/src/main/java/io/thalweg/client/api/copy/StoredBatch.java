package io.thalweg.client.api.copy;

import java.nio.ByteBuffer;

/**
 * A batch in the form in which a broker stores it.
 *
 * @param offset the offset of the first record
 * @param nextOffset the offset after its last record
 * @param records the number of records, which after compaction can be less than the number of offsets
 * @param leaderEpoch the epoch of the leader that appended the batch
 * @param appendTime the append time in milliseconds since the epoch
 * @param control whether this is a control batch
 * @param sourceOffset the offset in the source log if the batch is a copy, otherwise -1
 * @param bytes the whole batch, including its header
 */
public record StoredBatch(
        long offset,
        long nextOffset,
        long records,
        long leaderEpoch,
        long appendTime,
        boolean control,
        long sourceOffset,
        ByteBuffer bytes) {

    /** Returns a new view of the bytes on each call. */
    @Override
    public ByteBuffer bytes() {
        return bytes.asReadOnlyBuffer();
    }

    /** Returns the size in bytes. */
    public int length() {
        return bytes.remaining();
    }

    /**
     * Returns this batch without the records below an offset. The bytes are unchanged: the broker removes those records
     * when it appends the batch.
     */
    public StoredBatch from(long firstOffset) {
        long cut = firstOffset - offset;
        return cut <= 0 || firstOffset >= nextOffset
                ? this
                : new StoredBatch(
                        firstOffset,
                        nextOffset,
                        Math.min(records, nextOffset - firstOffset),
                        leaderEpoch,
                        appendTime,
                        control,
                        sourceOffset < 0 ? sourceOffset : sourceOffset + cut,
                        bytes);
    }

    /** Whether compaction has removed a record between that offset and the end of this batch. */
    public boolean isCompactedFrom(long expectedOffset) {
        return offset > expectedOffset || (!control && records < count());
    }

    /** Returns the number of offsets that the batch occupies. */
    public long count() {
        return nextOffset - offset;
    }
}
