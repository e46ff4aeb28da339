package io.thalweg.broker.simulation;

import io.thalweg.broker.rpc.cut.CutThread;

/** Runs the tasks of cuts in virtual time. */
public record SimCutThread(SimClock clock) implements CutThread {
    @Override
    public void schedule(long delayMillis, Runnable task) {
        clock.in(delayMillis, task);
    }

    @Override
    public long steadyMillis() {
        return clock.now();
    }

    @Override
    public long wallMillis() {
        return clock.now();
    }
}
