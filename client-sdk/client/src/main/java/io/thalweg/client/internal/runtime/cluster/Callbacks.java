package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.ThalwegException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes the futures of one client on virtual threads, so that the application's callbacks delay neither the network
 * nor the loops. Callbacks that have an order share a {@link CallbackQueue}; each of the others has its own thread.
 * Thread-safe.
 */
public final class Callbacks {
    private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
    private static final ThreadFactory THREADS = Thread.ofVirtual()
            .name("thalweg-callbacks")
            .inheritInheritableThreadLocals(false)
            .factory();

    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final ScopedValue<Boolean> within = ScopedValue.newInstance();
    private final AlarmTimer timer;
    private final CallbackQueue observers;

    /** Callbacks get the context class loader of the calling thread. */
    Callbacks(AlarmTimer timer) {
        this.timer = timer;
        this.observers = newQueue();
    }

    /** Returns a queue that needs no closing: it has a thread only while it has work. */
    public CallbackQueue newQueue() {
        return new CallbackQueue(this::start, timer);
    }

    /** Calls a state listener, a metric listener or an interceptor, after the earlier calls of this method. */
    public void run(Runnable observer) {
        observers.run(observer);
    }

    /** Returns a future for the application that completes as the inner one does, on a thread of its own. */
    public <T> CompletableFuture<T> handOver(CompletableFuture<T> inner) {
        return handOver(inner, new CompletableFuture<>());
    }

    <T> CompletableFuture<T> handOver(CompletableFuture<T> inner, CompletableFuture<T> outer) {
        inner.whenComplete((value, failure) -> start(() -> complete(outer, value, failure)));
        return outer;
    }

    static <T> void complete(CompletableFuture<T> outer, T value, @Nullable Throwable failure) {
        if (failure == null) {
            outer.complete(value);
        } else {
            outer.completeExceptionally(ThalwegException.from(failure));
        }
    }

    /** Whether the caller is a callback of this client, and so must not wait for its callbacks to end. */
    public boolean isWithin() {
        return within.isBound();
    }

    private void start(Runnable task) {
        Runnable marked = () -> ScopedValue.where(within, true).run(task);
        try {
            Thread thread = THREADS.newThread(marked);
            thread.setContextClassLoader(loader);
            thread.start();
        } catch (OutOfMemoryError e) {
            LOG.error("no thread is available for callbacks; running them on the current thread", e);
            marked.run();
        }
    }
}
