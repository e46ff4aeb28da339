package io.thalweg.client.api.consumer;

/**
 * Where a consumer starts when there is no committed offset, or when its offset no longer exists. A consumer without a
 * policy starts at the oldest record, and fails if records expire before it has read them.
 */
public enum OffsetReset {
    /** Starts at the oldest retained record, also if unread records have expired. */
    EARLIEST,
    /**
     * Starts after the last record. Partitions that are created while a group subscribes to them are read from the
     * start.
     */
    LATEST,
    /** Makes {@code poll} throw {@code OFFSET_OUT_OF_RANGE}. The application must then seek. */
    FAIL
}
