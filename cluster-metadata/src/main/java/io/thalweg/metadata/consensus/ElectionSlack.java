package io.thalweg.metadata.consensus;

import io.thalweg.metadata.model.Starvation;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time that a voter adds to its timeouts while it or its leader is starved. An election would only add work, and
 * move the leader's share of it to another broker. Thread-safe.
 */
final class ElectionSlack {
    private final LongSupplier nanoTime;
    private volatile long untilNanos;

    ElectionSlack(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        this.untilNanos = nanoTime.getAsLong();
    }

    /** The slack lasts long enough for a new leader to know that its predecessor was starved. */
    void onStarved() {
        untilNanos = nanoTime.getAsLong() + TimeUnit.MILLISECONDS.toNanos(Starvation.SESSION_MILLIS);
    }

    long millis() {
        return nanoTime.getAsLong() - untilNanos < 0 ? Starvation.SLACK_MILLIS : 0;
    }
}
