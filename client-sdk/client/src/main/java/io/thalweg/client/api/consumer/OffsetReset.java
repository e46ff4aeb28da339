package io.thalweg.client.api.consumer;

/** Where a consumer starts when there is no committed offset, or when its offset no longer exists. */
public enum OffsetReset {
    /** Starts at the oldest retained record, so that no record is missed. This is the default. */
    EARLIEST,
    /**
     * Starts after the last record. Partitions that are created while a group subscribes to them are read from the
     * start.
     */
    LATEST,
    /** Makes {@code poll} throw {@code OFFSET_OUT_OF_RANGE}. The application must then seek. */
    FAIL
}
