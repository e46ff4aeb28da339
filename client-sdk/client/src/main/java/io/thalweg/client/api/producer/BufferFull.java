package io.thalweg.client.api.producer;

import java.time.Duration;
import java.util.Objects;

/**
 * Determines what {@code send} does when the producer's buffer is full.
 *
 * @param maxWait how long the caller blocks for buffer space; zero fails immediately
 */
public record BufferFull(Duration maxWait) {
    public BufferFull {
        Objects.requireNonNull(maxWait, "maxWait must not be null");
        if (maxWait.isNegative()) {
            throw new IllegalArgumentException("maxWait must not be negative, but is " + maxWait);
        }
    }

    /** Returns a policy that blocks for up to {@code maxWait}, and then fails the send with {@code BUFFER_FULL}. */
    public static BufferFull block(Duration maxWait) {
        return new BufferFull(maxWait);
    }

    /** Returns a policy that immediately fails the send with {@code BUFFER_FULL}. */
    public static BufferFull failFast() {
        return new BufferFull(Duration.ZERO);
    }
}
