package io.thalweg.client.api.producer;

import java.time.Duration;
import java.util.Objects;

/**
 * The batching settings of a producer. Internal, and not part of the API.
 *
 * @param linger how long a batch waits for more records when the connection is idle; zero sends as soon as possible
 * @param batchSize the size in bytes at which a batch is full; with compression, it is estimated from the ratio of
 *     earlier batches
 * @param bufferMemory the maximum size in bytes of the queued and in-flight records; sends that may block are also
 *     subject to a smaller in-flight limit
 * @param bufferFull the policy for a full buffer
 * @param compression the compression codec
 */
public record BatchingSettings(
        Duration linger, int batchSize, long bufferMemory, BufferFull bufferFull, Compression compression) {
    /** The maximum batch size of the wire protocol. */
    public static final int MAX_BATCH_SIZE = 8 << 20;

    public BatchingSettings {
        Objects.requireNonNull(linger, "linger must not be null");
        Objects.requireNonNull(bufferFull, "bufferFull must not be null");
        Objects.requireNonNull(compression, "compression must not be null");
        if (linger.isNegative()) {
            throw new IllegalArgumentException("linger must not be negative, but is " + linger);
        }
        if (batchSize < 1 || batchSize > MAX_BATCH_SIZE) {
            throw new IllegalArgumentException(
                    "batchSize must be 1 to " + MAX_BATCH_SIZE + " bytes, but is " + batchSize);
        }
        if (bufferMemory < batchSize) {
            throw new IllegalArgumentException("bufferMemory (" + bufferMemory
                    + " bytes) must hold at least one batch (batchSize is " + batchSize + " bytes)");
        }
    }
}
