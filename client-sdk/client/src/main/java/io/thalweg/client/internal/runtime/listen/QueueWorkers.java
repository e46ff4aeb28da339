package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.cluster.RegistryCall;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The tasks of a queue that wait for a worker, and the workers that wait for a task. Thread-safe. */
final class QueueWorkers implements Dispatcher {

    /** A task that waits longer was fetched for handlers that have become slow, and belongs with another listener. */
    private static final long MAX_WAIT_NANOS = 500_000_000;

    private static final long RESEND_DELAY_NANOS = 500_000_000;

    private final int concurrency;
    private final Clocks clocks;
    private final Runnable wakeLoop;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition workable = lock.newCondition();

    private final Deque<QueueTask> received = new ArrayDeque<>();
    private final Deque<QueueTask> urgent = new ArrayDeque<>();
    private final Deque<QueueTask> resends = new ArrayDeque<>();

    private final Map<Thread, QueueTask> running = new HashMap<>();
    private long fastTasks;
    private volatile boolean paused;
    private boolean stopped;

    /**
     * The load of the workers.
     *
     * @param spareWorkers free workers less waiting tasks
     * @param fastTasks see {@link QueueDemand#observe}
     */
    record Load(int spareWorkers, long fastTasks) {}

    QueueWorkers(int concurrency, Clocks clocks, Runnable wakeLoop) {
        this.concurrency = concurrency;
        this.clocks = clocks;
        this.wakeLoop = wakeLoop;
    }

    private <R> R ask(Supplier<R> question) {
        lock.lock();
        try {
            return question.get();
        } finally {
            lock.unlock();
        }
    }

    /** Waking one worker is enough: a worker that takes a task wakes the next. */
    private void change(Runnable change) {
        lock.lock();
        try {
            change.run();
            if (nextQueue() != null) {
                workable.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    void add(List<QueueTask> tasks, long nowNanos) {
        tasks.forEach(task -> task.readyNanos = nowNanos);
        change(() -> received.addAll(tasks));
    }

    /** Adds a task that precedes the received ones, and that is not returned for having waited too long. */
    void addFirst(QueueTask single) {
        change(() -> urgent.add(single));
        wakeLoop.run();
    }

    void resend(QueueTask task) {
        change(() -> {
            task.readyNanos = clocks.nowNanos() + RESEND_DELAY_NANOS;
            resends.add(task);
        });
        wakeLoop.run();
    }

    /** The body of a worker thread. Returns when the listener stops. */
    void work(java.util.function.Consumer<QueueTask> processor) {
        QueueTask task = take(false);
        while (task != null) {
            long began = clocks.nowNanos();
            processor.accept(task);
            task = take(clocks.nowNanos() - began < QueueDemand.WINDOW_NANOS);
        }
    }

    /** Returns null when the listener stops. */
    private @Nullable QueueTask take(boolean wasFast) {
        QueueTask task;
        lock.lock();
        try {
            running.remove(Thread.currentThread());
            fastTasks += wasFast ? 1 : 0;
            task = poll();
        } finally {
            lock.unlock();
        }
        // Not under the lock: the loop may preempt this thread, and all workers would then queue up behind it.
        wakeLoop.run();
        return task != null ? task : awaitTask();
    }

    private @Nullable QueueTask awaitTask() {
        lock.lock();
        try {
            QueueTask task = poll();
            while (task == null && !stopped) {
                workable.awaitUninterruptibly();
                task = poll();
            }
            return task;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable QueueTask poll() {
        Deque<QueueTask> queue = stopped ? null : nextQueue();
        if (queue == null) {
            return null;
        }
        QueueTask task = queue.remove();
        running.put(Thread.currentThread(), task);
        if (nextQueue() != null) {
            workable.signal();
        }
        Thread.interrupted(); // An interrupt was meant for the task before.
        return task;
    }

    /** Returns the queue whose first task may start. A pause does not hold up the output of finished handlers. */
    private @Nullable Deque<QueueTask> nextQueue() {
        if (!resends.isEmpty() && clocks.nowNanos() - resends.element().readyNanos >= 0) {
            return paused && resends.element().awaitsRegistry ? null : resends;
        } else if (paused) {
            return null;
        } else if (!urgent.isEmpty()) {
            return urgent;
        }
        return received.isEmpty() ? null : received;
    }

    /** Removes the tasks that no worker will start soon, and wakes a worker if a resend is due. */
    List<QueueTask> reclaim(long nowNanos) {
        List<QueueTask> surplus = new ArrayList<>();
        change(() -> {
            boolean all = paused || stopped;
            while (!received.isEmpty() && (all || nowNanos - received.element().readyNanos > MAX_WAIT_NANOS)) {
                surplus.add(received.remove());
            }
            if (all) {
                surplus.addAll(urgent);
                urgent.clear();
                resends.removeIf(task -> task.awaitsRegistry && surplus.add(task));
            }
            if (stopped) {
                surplus.addAll(resends);
                resends.clear();
            }
        });
        return surplus;
    }

    /** Returns the records that wait for the schema registry, or for a worker that does. */
    List<RecordLock> delayedByRegistry() {
        return ask(() -> {
            List<RecordLock> delayed = new ArrayList<>();
            running.forEach((worker, task) -> {
                if (RegistryCall.isBlocking(worker)) {
                    delayed.addAll(task.locks);
                }
            });
            if (!delayed.isEmpty()) {
                urgent.forEach(task -> delayed.addAll(task.locks));
            }
            for (QueueTask task : resends) {
                if (task.awaitsRegistry || task.outputAwaitsRegistry) {
                    delayed.addAll(task.locks);
                }
            }
            return delayed;
        });
    }

    /** Interrupts the handlers that work on one of these records. */
    void interrupt(Set<RecordLock> lost) {
        change(() -> running.forEach((worker, task) -> {
            if (task.locks.stream().anyMatch(lost::contains)) {
                worker.interrupt();
            }
        }));
    }

    Load load() {
        return ask(() -> new Load(concurrency - running.size() - received.size() - urgent.size(), fastTasks));
    }

    int resending() {
        return ask(resends::size);
    }

    @Override
    public void pause(boolean on) {
        change(() -> paused = on);
        wakeLoop.run();
    }

    @Override
    public boolean isPaused() {
        return paused;
    }

    @Override
    public void stop() {
        change(() -> {
            stopped = true;
            workable.signalAll();
        });
        wakeLoop.run();
    }
}
