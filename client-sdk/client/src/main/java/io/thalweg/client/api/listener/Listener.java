package io.thalweg.client.api.listener;

import io.thalweg.client.api.ThalwegException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A running group member that passes records to a handler. Thread-safe. It keeps the JVM alive until it stops.
 * Applications must not implement this interface.
 */
public interface Listener extends AutoCloseable {
    /** Returns the current state, last error and assigned partitions. Never waits for the cluster. */
    ListenerHealth health();

    /**
     * Returns a future that completes when the listener has stopped: normally after a close, or exceptionally with the
     * {@link ThalwegException} that stopped it. Completing or cancelling the future does not affect the listener.
     */
    CompletableFuture<Void> stopped();

    /**
     * Stops dispatching records until {@link #resume} is called. Running handlers finish, and the listener keeps its
     * partitions for as long as it is paused.
     */
    void pause();

    /** Resumes dispatching after {@link #pause}. */
    void resume();

    /** Starts to {@link #close()} the listener without waiting, and returns {@link #stopped()}. */
    CompletableFuture<Void> closeAsync();

    /**
     * Like {@link #close()}, but waits at most {@code timeout}. Running handlers get up to three quarters of that time.
     */
    void close(Duration timeout);

    /**
     * Stops dispatching records, waits up to the drain timeout for running handlers, commits, and leaves the group.
     * Blocks for at most the drain timeout plus 10 s, or for the client's close timeout if one is set. It does not
     * block when called from a handler, and never throws.
     */
    @Override
    void close();
}
