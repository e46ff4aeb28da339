package io.thalweg.codec.retry;

/**
 * An exponential back-off: a delay that doubles with each failure, up to a limit. The caller chooses the time unit.
 *
 * @param first the delay after the first failure; not negative
 * @param max the limit of every delay, including the first
 */
public record Backoff(long first, long max) {
    /** The delays between the attempts of a client, in milliseconds. */
    public static final Backoff CLIENT_MILLIS = new Backoff(10, 1_000);

    /** Returns the delay after a failure that follows the given number of failures. */
    public long delay(int earlierFailures) {
        int doublings = Math.min(Math.max(0, earlierFailures), Long.SIZE - 1);
        return first > max >> doublings ? max : first << doublings;
    }

    /** Returns the delay that follows the given one, or the first delay for 0. */
    public long after(long previous) {
        return previous > max / 2 ? max : Math.max(delay(0), 2 * previous);
    }

    /** Starts a series of delays. */
    public Series series() {
        return new Series(this);
    }

    /** The delays of consecutive failures. Not thread-safe. */
    public static final class Series {
        private final Backoff backoff;
        private long previous;

        private Series(Backoff backoff) {
            this.backoff = backoff;
        }

        /** Returns the delay after one more failure. */
        public long next() {
            previous = backoff.after(previous);
            return previous;
        }

        /** Returns to the first delay. */
        public void reset() {
            previous = 0;
        }
    }
}
