package io.thalweg.cli.record;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Counts what became of the records of one run, and bounds how many are on their way. Sends come from one thread,
 * outcomes from the library's.
 */
final class Delivery {
    private static final int MOST_IN_FLIGHT = 20_000;

    private final Semaphore inFlight = new Semaphore(MOST_IN_FLIGHT);
    private final Runnable onHopeless;
    private long delivered;
    private long failed;
    private long firstLine = Long.MAX_VALUE;
    private boolean unknown;
    private @Nullable ThalwegException cause;
    private boolean hopeless;

    /** @param onHopeless called when a record failed for a reason that the next one would share */
    Delivery(Runnable onHopeless) {
        this.onHopeless = onHopeless;
    }

    /** Waits until a further record may be sent. */
    void begin() throws InterruptedException {
        inFlight.acquire();
    }

    /** The outcome of the record of that line. */
    void outcome(long line, @Nullable Throwable failure) {
        inFlight.release();
        if (count(line, failure) && hopeless()) {
            onHopeless.run();
        }
    }

    private synchronized boolean count(long line, @Nullable Throwable failure) {
        if (failure == null) {
            delivered++;
            return false;
        }
        failed++;
        firstLine = Math.min(firstLine, line);
        ThalwegException known = ThalwegException.from(failure);
        unknown |= known.outcomeUnknown();
        boolean shared = known.reason() != ErrorReason.RECORD_TOO_LARGE;
        if (cause == null || shared && !hopeless) {
            cause = known;
        }
        hopeless |= shared;
        return true;
    }

    synchronized long delivered() {
        return delivered;
    }

    synchronized long failed() {
        return failed;
    }

    /** The first failure, or the first that others share; null if there is none. */
    synchronized @Nullable ThalwegException cause() {
        return cause;
    }

    /** The lowest line whose record failed. */
    synchronized long firstLine() {
        return firstLine;
    }

    /** Whether some that failed may be stored all the same. */
    synchronized boolean outcomeUnknown() {
        return unknown;
    }

    /** A failure that the next record would share; a record that is too large concerns itself only. */
    synchronized boolean hopeless() {
        return hopeless;
    }
}
