package io.thalweg.client.api.consumer;

import java.util.Objects;

/**
 * The fetch settings of a consumer. Internal, and not part of the API.
 *
 * @param maxPollRecords the maximum number of records that one poll returns
 * @param bufferMemory the maximum number of compressed bytes to prefetch
 * @param reset where to start without an offset
 * @param allRedeliveries whether the consumer also gets the redelivered dead letters of other groups
 */
public record FetchSettings(int maxPollRecords, long bufferMemory, OffsetReset reset, boolean allRedeliveries) {
    public FetchSettings {
        Objects.requireNonNull(reset, "reset must not be null");
        if (maxPollRecords < 1) {
            throw new IllegalArgumentException("maxPollRecords must be positive, but is " + maxPollRecords);
        }
        if (bufferMemory < 1 << 16) {
            throw new IllegalArgumentException("bufferMemory must be at least 64 KiB, but is " + bufferMemory);
        }
    }
}
