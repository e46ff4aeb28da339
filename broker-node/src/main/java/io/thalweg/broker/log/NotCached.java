package io.thalweg.broker.log;

import java.util.function.Consumer;

/**
 * A read would have to wait for the disk. The store has begun to load the batches, and the read must be repeated. All
 * reads that wait for one load get the same instance.
 */
public final class NotCached extends RuntimeException {
    private final transient Consumer<Runnable> load;

    /** @param load runs an action when the load has ended */
    public NotCached(Consumer<Runnable> load) {
        super(null, null, false, false);
        this.load = load;
    }

    /** Runs the action on any thread when the load has ended, with or without success. The action must not block. */
    public void whenLoaded(Runnable action) {
        load.accept(action);
    }
}
