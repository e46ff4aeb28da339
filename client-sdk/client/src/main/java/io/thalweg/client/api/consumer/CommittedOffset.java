package io.thalweg.client.api.consumer;

import java.util.Objects;

/**
 * A committed position of a group.
 *
 * @param offset offset of the next record to process
 * @param leaderEpoch leader epoch of the last processed record, -1 if unknown
 * @param metadata application-defined metadata, or empty for none
 */
public record CommittedOffset(long offset, long leaderEpoch, String metadata) {
    public CommittedOffset {
        Objects.requireNonNull(metadata, "the metadata of a committed offset must not be null; write \"\" for none");
        if (offset < 0) {
            throw new IllegalArgumentException("a committed offset must not be negative, but is " + offset);
        }
    }

    /** Returns an offset without metadata and with an unknown leader epoch. */
    public static CommittedOffset of(long offset) {
        return new CommittedOffset(offset, -1, "");
    }

    /** Returns the offset to commit after processing this record. */
    public static CommittedOffset after(ConsumerRecord<?, ?> record) {
        return new CommittedOffset(record.offset() + 1, record.leaderEpoch(), "");
    }
}
