package io.thalweg.client.internal.runtime.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;

/**
 * The result of a call to the schema registry. A serde blocks in {@link #get()} on whichever thread uses it. If that is
 * a queue's worker, the listener must know.
 */
public final class RegistryCall<T> extends CompletableFuture<T> {
    private RegistryCall() {}

    /** Like {@link Callbacks#handOver(CompletableFuture)}. */
    public static <T> CompletableFuture<T> of(Callbacks callbacks, CompletableFuture<T> inner) {
        return callbacks.handOver(inner, new RegistryCall<>());
    }

    /** Returns whether the thread is waiting for the registry of any client. */
    public static boolean isBlocking(Thread thread) {
        return LockSupport.getBlocker(thread) instanceof RegistryCall;
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new RegistryCall<>();
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        if (!isDone()) {
            Thread waiter = Thread.currentThread();
            whenComplete((value, failure) -> LockSupport.unpark(waiter));
            while (!isDone() && !waiter.isInterrupted()) {
                LockSupport.park(this);
            }
        }
        return super.get();
    }
}
