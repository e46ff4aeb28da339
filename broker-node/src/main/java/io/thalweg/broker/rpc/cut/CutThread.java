package io.thalweg.broker.rpc.cut;

import java.util.concurrent.Executor;

/** One thread, with a timer and clocks. */
public interface CutThread extends Executor {
    void schedule(long delayMillis, Runnable task);

    long steadyMillis();

    long wallMillis();

    @Override
    default void execute(Runnable task) {
        schedule(0, task);
    }
}
