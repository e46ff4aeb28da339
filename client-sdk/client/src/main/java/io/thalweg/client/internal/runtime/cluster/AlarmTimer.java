package io.thalweg.client.internal.runtime.cluster;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that runs the {@link Alarm}s of all clients. Deadlines that are at least 100 ms away are rounded down to a
 * multiple of 50 ms, so that one wake-up serves many alarms. Thread-safe.
 */
public final class AlarmTimer {
    private static final Logger LOG = LoggerFactory.getLogger(AlarmTimer.class);
    private static final long GRID_NANOS = 50_000_000;

    private final LongSupplier nanoTime;
    private final ScheduledThreadPoolExecutor executor;

    AlarmTimer(LongSupplier nanoTime, ThreadFactory factory) {
        this.nanoTime = nanoTime;
        executor = new ScheduledThreadPoolExecutor(1, factory);
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
        executor.prestartCoreThread(); // An alarm must also work when the process can start no more threads.
    }

    /** Any client may start the shared thread, so it inherits no thread-local values. */
    public static AlarmTimer start(LongSupplier nanoTime) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        return new AlarmTimer(nanoTime, task -> {
            Thread thread = new Thread(null, task, "thalweg-timer", 0, false);
            thread.setContextClassLoader(loader);
            thread.setDaemon(true);
            return thread;
        });
    }

    long nowNanos() {
        return nanoTime.getAsLong();
    }

    long deadlineAfter(long delayNanos) {
        long deadline = nowNanos() + delayNanos;
        return delayNanos < 2 * GRID_NANOS ? deadline : deadline - Math.floorMod(deadline, GRID_NANOS);
    }

    /** Returns null if the timer has stopped. */
    @Nullable
    Future<?> schedule(long deadlineNanos, Runnable task) {
        try {
            return executor.schedule(() -> run(task), deadlineNanos - nowNanos(), TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            LOG.trace("stopped; dropped an alarm", e);
            return null;
        }
    }

    private static void run(Runnable task) {
        try {
            task.run();
        } catch (Throwable e) {
            LOG.error("an alarm of the client failed; this is a bug", e);
        }
    }

    public void stop() {
        executor.shutdown();
    }
}
