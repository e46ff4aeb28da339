package io.thalweg.client.internal.runtime.cluster;

import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * A task with at most one deadline. The task runs on the timer that all clients share, so it must not wait or call the
 * application. It may run up to 50 ms early. The alarm is cleared before the task runs, so a thread that changes some
 * state and then finds the alarm set knows that the task will see the change. Thread-safe.
 */
public final class Alarm {
    private final AlarmTimer timer;
    private final Runnable task;
    private volatile @Nullable Future<?> scheduled;
    private long deadlineNanos;
    private long generation;

    Alarm(AlarmTimer timer, Runnable task) {
        this.timer = timer;
        this.task = task;
    }

    /** Takes no lock. */
    public boolean isSet() {
        return scheduled != null;
    }

    /** Sets the deadline, unless an earlier one is set. */
    public synchronized void setWithin(long delayNanos) {
        long deadline = timer.deadlineAfter(delayNanos);
        if (!isSet() || deadline - deadlineNanos < 0) {
            schedule(deadline);
        }
    }

    /** Replaces the deadline. */
    synchronized void reset(long delayNanos) {
        schedule(timer.deadlineAfter(delayNanos));
    }

    private void schedule(long deadline) {
        Future<?> replaced = scheduled;
        if (replaced != null) {
            replaced.cancel(false);
        }
        long current = ++generation;
        deadlineNanos = deadline;
        scheduled = timer.schedule(deadline, () -> fire(current));
    }

    private void fire(long expectedGeneration) {
        synchronized (this) {
            if (generation != expectedGeneration) {
                return;
            }
            scheduled = null;
        }
        task.run();
    }
}
