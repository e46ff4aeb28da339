package io.thalweg.broker.rpc.peer;

import io.thalweg.codec.retry.Backoff;
import java.time.Duration;

/**
 * When to dial a leader again: the wait doubles after each failed or short-lived stream; a stream that lived longer
 * than the longest wait makes it short again. Not thread-safe.
 */
final class DialBackoff {
    private final long lastNanos;
    private final Backoff.Series waitNanos;
    private long startedNanos;

    DialBackoff(Duration first, Duration last) {
        this.lastNanos = last.toNanos();
        this.waitNanos = new Backoff(first.toNanos(), lastNanos).series();
    }

    void started(long nowNanos) {
        startedNanos = nowNanos;
    }

    /** The attempt or the stream ended. @return how long to wait before the next attempt */
    long ended(long nowNanos) {
        if (nowNanos - startedNanos > lastNanos) {
            waitNanos.reset();
        }
        return waitNanos.next();
    }
}
