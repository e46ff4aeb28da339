package io.thalweg.broker.rpc;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * A task that any thread may signal and that runs on one thread at a time, without a lock.
 *
 * <ul>
 *   <li>Every signal is followed by a run that begins after it. Signals during a run are coalesced into one more run.
 *   <li>A run sees what earlier runs wrote, so state that only the task uses needs no synchronization.
 *   <li>A signal from inside the task does not recurse.
 *   <li>If the task throws, or the executor rejects it, it never runs again.
 * </ul>
 */
public final class SerialTask {

    private final Executor executor;
    private final BooleanSupplier step;
    private final boolean yieldsThread;

    /** The signals that no finished run has covered. The thread that raises it from zero starts the task. */
    private final AtomicInteger signals = new AtomicInteger();

    private SerialTask(Executor executor, BooleanSupplier step, boolean yieldsThread) {
        this.executor = executor;
        this.step = step;
        this.yieldsThread = yieldsThread;
    }

    /** Returns a task that runs on the signalling thread, unless another thread is running it already. */
    public static SerialTask inline(Runnable task) {
        return on(Runnable::run, task);
    }

    /** Returns a task that runs on the executor and keeps its thread until no signal is left. */
    public static SerialTask on(Executor executor, Runnable task) {
        BooleanSupplier step = () -> {
            task.run();
            return false;
        };
        return new SerialTask(executor, step, false);
    }

    /**
     * Returns a task that goes to the back of the executor's queue between runs, so that it cannot starve others.
     *
     * @param step does a bounded amount of work and returns whether it must run again even without a signal
     */
    public static SerialTask yielding(Executor executor, BooleanSupplier step) {
        return new SerialTask(executor, step, true);
    }

    /** Requests a run. Never waits for another thread. */
    public void signal() {
        if (signals.getAndIncrement() == 0) {
            executor.execute(this::run);
        }
    }

    private void run() {
        boolean again;
        do {
            int covered = signals.get();
            again = step.getAsBoolean() || signals.addAndGet(-covered) != 0;
        } while (again && !yieldsThread);
        if (again) {
            executor.execute(this::run);
        }
    }
}
