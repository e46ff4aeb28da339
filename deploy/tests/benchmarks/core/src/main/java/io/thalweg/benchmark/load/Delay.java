package io.thalweg.benchmark.load;

import java.util.ArrayDeque;
import java.util.Deque;

/** A delay line for a counter that starts at zero. Used by one thread. */
final class Delay {
    private final long delayNanos;
    private final Deque<Reading> readings = new ArrayDeque<>();
    private long delayed;

    Delay(long delayNanos) {
        this.delayNanos = delayNanos;
    }

    /** Records the current value, and returns the latest value that is at least as old as the delay. */
    long advance(long nowNanos, long value) {
        readings.addLast(new Reading(nowNanos, value));
        while (!readings.isEmpty() && nowNanos - readings.getFirst().nanos >= delayNanos) {
            delayed = readings.removeFirst().value;
        }
        return delayed;
    }

    private record Reading(long nanos, long value) {}
}
