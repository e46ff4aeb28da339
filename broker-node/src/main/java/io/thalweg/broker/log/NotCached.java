package io.thalweg.broker.log;

import java.util.function.Consumer;

/**
 * A read would have to wait for the disk. The store has begun to load the batches, and the read must be repeated. All
 * reads that wait for one load get the same instance.
 */
public final class NotCached extends RuntimeException {
    private final transient Consumer<Runnable> load;
    private final transient Consumer<Object> readers;

    /**
     * @param load runs an action when the load has ended
     * @param readers is told who waits for the load
     */
    public NotCached(Consumer<Runnable> load, Consumer<Object> readers) {
        super(null, null, false, false);
        this.load = load;
        this.readers = readers;
    }

    /**
     * Has the load, and those that follow it, run in the turns of a reader. Readers that do not call this share one
     * turn.
     *
     * @param reader equal for all reads of one consumer or replication stream
     */
    public void awaitedBy(Object reader) {
        readers.accept(reader);
    }

    /** Runs the action on any thread when the load has ended, with or without success. The action must not block. */
    public void whenLoaded(Runnable action) {
        load.accept(action);
    }
}
