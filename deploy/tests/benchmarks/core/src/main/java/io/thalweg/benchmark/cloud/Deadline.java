package io.thalweg.benchmark.cloud;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The end of a measurement or a wait. */
record Deadline(long nanos) {
    private static final int PATIENCE_SECONDS = 60;

    static Deadline in(int seconds) {
        return new Deadline(System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds));
    }

    /** Waits for a condition, and fails after a minute. */
    static void require(String what, BooleanSupplier condition) throws InterruptedException {
        if (!in(PATIENCE_SECONDS).await(condition)) {
            throw new IllegalStateException("timed out waiting for " + what);
        }
    }

    boolean isAhead() {
        return System.nanoTime() < nanos;
    }

    /** Waits for a condition, and returns whether it came to hold in time. */
    boolean await(BooleanSupplier condition) throws InterruptedException {
        while (isAhead()) {
            if (condition.getAsBoolean()) {
                return true;
            }
            TimeUnit.MILLISECONDS.sleep(50);
        }
        return false;
    }
}
