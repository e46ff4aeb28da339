package io.thalweg.client.api.consumer;

import org.jspecify.annotations.Nullable;

/**
 * The fetch settings of a consumer. Internal, and not part of the API.
 *
 * @param maxPollRecords the maximum number of records that one poll returns
 * @param bufferMemory the maximum number of compressed bytes to prefetch
 * @param reset the reset policy; null if the application has chosen none
 * @param allRedeliveries whether the consumer also gets the redelivered dead letters of other groups
 */
public record FetchSettings(
        int maxPollRecords, long bufferMemory, @Nullable OffsetReset reset, boolean allRedeliveries) {
    public FetchSettings {
        if (maxPollRecords < 1) {
            throw new IllegalArgumentException("maxPollRecords must be positive, but is " + maxPollRecords);
        }
        if (bufferMemory < 1 << 16) {
            throw new IllegalArgumentException("bufferMemory must be at least 64 KiB, but is " + bufferMemory);
        }
    }
}
