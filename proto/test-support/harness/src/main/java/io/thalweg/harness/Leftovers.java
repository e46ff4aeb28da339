package io.thalweg.harness;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/** Waits for resources that are being released in the background. */
final class Leftovers {
    /** Distinguishes a leak from a slow machine. Only a failing test waits this long. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private Leftovers() {}

    /** Polls until nothing remains or the timeout expires, and returns what remains. Ignores interrupts. */
    static List<String> await(Duration timeout, Supplier<List<String>> remaining) {
        long start = System.nanoTime();
        boolean interrupted = false;
        List<String> names = remaining.get();
        while (!names.isEmpty() && System.nanoTime() - start < timeout.toNanos()) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(POLL_NANOS);
            names = remaining.get();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return names;
    }
}
