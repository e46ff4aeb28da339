package io.thalweg.client.internal.runtime.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one after the other, on one daemon thread except for {@link #tryInline}. After {@link #stop} it refuses
 * further tasks.
 */
public final class Loop {
    private static final Logger LOG = LoggerFactory.getLogger(Loop.class);

    private final ScheduledThreadPoolExecutor executor;
    /** Held while a task runs. Only the loop's own thread ever waits for it. */
    private final ReentrantLock running = new ReentrantLock();

    private final AtomicInteger queued = new AtomicInteger();
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    public Loop(String name) {
        executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            return thread;
        });
        executor.setRemoveOnCancelPolicy(true);
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Runs a task soon; false if the loop has stopped. */
    public boolean execute(Runnable task) {
        queued.incrementAndGet();
        Runnable counted = () -> {
            queued.decrementAndGet();
            task.run();
        };
        return submit(counted, 0, TimeUnit.NANOSECONDS);
    }

    /**
     * Runs a short task on the calling thread if the loop is idle, which saves waking the loop's thread. It never
     * waits, and never overtakes a task of {@link #execute}.
     *
     * @param condition may read the loop's state
     * @return whether the task has run
     */
    public boolean tryInline(BooleanSupplier condition, Runnable task) {
        if (running.isHeldByCurrentThread() || !running.tryLock()) {
            return false;
        }
        try {
            boolean runs = queued.get() == 0 && !executor.isShutdown() && condition.getAsBoolean();
            if (runs) {
                guarded(task).run();
            }
            return runs;
        } finally {
            running.unlock();
        }
    }

    /** Runs a task once after a delay; false if the loop has stopped. */
    public boolean after(long millis, Runnable task) {
        return submit(task, millis, TimeUnit.MILLISECONDS);
    }

    /** Runs a task once after a delay; false if the loop has stopped. */
    public boolean afterNanos(long nanos, Runnable task) {
        return submit(task, nanos, TimeUnit.NANOSECONDS);
    }

    private boolean submit(Runnable task, long delay, TimeUnit unit) {
        try {
            executor.schedule(guarded(task), delay, unit);
            return true;
        } catch (RejectedExecutionException e) {
            LOG.trace("stopped; dropped a task", e);
            return false;
        }
    }

    /**
     * Returns a task that saves waking the loop's thread: if the loop is idle and the condition holds, {@code
     * shortTask} runs on the calling thread. Otherwise {@code task} runs on the loop's thread.
     */
    public Runnable inlineIf(BooleanSupplier condition, Runnable shortTask, Runnable task) {
        return () -> {
            if (!tryInline(condition, shortTask)) {
                execute(task);
            }
        };
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            running.lock();
            try {
                task.run();
            } catch (Throwable e) {
                LOG.error("a task of the client failed; this is a bug", e);
            } finally {
                running.unlock();
            }
        };
    }

    /** Runs the tasks that are due, then the last one, then no more. Completes after the last one. */
    public CompletableFuture<Void> stop(Runnable last) {
        execute(() -> {
            try {
                last.run();
            } finally {
                executor.shutdown();
                stopped.complete(null);
            }
        });
        return stopped;
    }
}
