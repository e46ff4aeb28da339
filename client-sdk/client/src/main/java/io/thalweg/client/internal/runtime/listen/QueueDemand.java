package io.thalweg.client.internal.runtime.listen;

import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides how many records a listener asks for, and how often it calls. Not thread-safe.
 *
 * <p>It asks for one task for each free worker. To hide the round trip, it adds one for each task that a worker has
 * both started and ended in the last 100 ms. A listener with slow handlers therefore locks only what it can start at
 * once, and one with fast handlers is about 100 ms of work ahead. At a high rate it adds twice as many, because busy
 * CPUs delay the calls. While workers are idle, the round trip may be longer still, so it adds three times as many.
 */
final class QueueDemand {
    static final long WINDOW_NANOS = 100_000_000;

    /** Smaller than the default of {@code maxInFlight}, so that calls and handlers overlap. */
    private static final int MAX_RECORDS_PER_CALL = 2_500;

    private static final int MAX_RECORDS_OF_PROTOCOL = 10_000;

    private static final int BUSY_FACTOR = 2;
    private static final int IDLE_FACTOR = 3;

    /** From this rate on, it pays to collect the work of the loop instead of waking for each record. */
    private static final int BUSY_TASKS_PER_WINDOW = 200;

    /** At a high rate, replicated writes dominate the brokers' CPU time, so accepts are collected for longer. */
    private static final long SATURATED_LINGER_NANOS = 400_000_000;

    private static final long MIN_BUSY_PAUSE_NANOS = 1_000_000;
    private static final long MAX_BUSY_PAUSE_NANOS = 10_000_000;

    private final int batchSize;
    private final int maxInFlight;
    private final int maxRecordsPerCall;
    private final Deque<Sample> samples = new ArrayDeque<>();
    private long ahead;

    private record Sample(long nanos, long fastTasks) {}

    QueueDemand(int batchSize, int maxInFlight) {
        this.batchSize = batchSize;
        this.maxInFlight = maxInFlight;
        this.maxRecordsPerCall = Math.min(MAX_RECORDS_OF_PROTOCOL, Math.max(MAX_RECORDS_PER_CALL, batchSize));
    }

    /** @param fastTasks how many tasks have taken less than the window, since the start */
    void observe(long nowNanos, long fastTasks) {
        samples.add(new Sample(nowNanos, fastTasks));
        while (nowNanos - samples.element().nanos() > WINDOW_NANOS) {
            samples.remove();
        }
        ahead = fastTasks - samples.element().fastTasks();
    }

    /**
     * Returns how long accepts may be collected. Idle workers and short responses may be due to the limit on locks,
     * which the accepts would free.
     *
     * @param filled whether the last response had all the records that were requested
     */
    long acceptLingerNanos(int spareWorkers, boolean filled, long lockNanos) {
        boolean saturated = isBusy() && spareWorkers <= 0 && filled;
        return saturated ? Math.min(SATURATED_LINGER_NANOS, lockNanos / 12) : QueueAcknowledger.LINGER_NANOS;
    }

    private boolean isBusy() {
        return ahead >= BUSY_TASKS_PER_WINDOW;
    }

    /** Returns how long the loop may ignore its workers: about an eighth of the time that the waiting tasks take. */
    long pauseNanos(int spareWorkers) {
        if (!isBusy()) {
            return 0;
        }
        long suppliedNanos = -spareWorkers * WINDOW_NANOS / ahead;
        return Math.max(MIN_BUSY_PAUSE_NANOS, Math.min(MAX_BUSY_PAUSE_NANOS, suppliedNanos / 8));
    }

    /**
     * Returns the size of the next call, or 0 if none is due.
     *
     * @param spareWorkers free workers less waiting tasks; may be negative
     * @param held records that are not finished
     * @param requested records that calls under way may return
     */
    int next(int spareWorkers, int held, int requested) {
        long supply = ahead * (isBusy() ? BUSY_FACTOR : 1);
        long tasks = spareWorkers + (spareWorkers > 0 ? ahead * IDLE_FACTOR : supply);
        long wanted = Math.min(tasks * batchSize, maxInFlight - held) - requested;
        // While workers are supplied, a few large calls cost less than many small ones.
        boolean starving = spareWorkers > 0 && requested == 0;
        long worthACall = starving ? 1 : Math.min(maxRecordsPerCall, Math.min(supply * batchSize, maxInFlight) / 4);
        return wanted < Math.max(1, worthACall) ? 0 : (int) Math.min(wanted, maxRecordsPerCall);
    }
}
