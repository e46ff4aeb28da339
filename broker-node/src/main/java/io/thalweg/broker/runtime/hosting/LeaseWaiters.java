package io.thalweg.broker.runtime.hosting;

import io.thalweg.broker.replication.view.LeaseState;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The lookups that wait for the end of the lease's grace period. They share one timer. Thread-safe. */
public final class LeaseWaiters {
    static final int MAX_WAITERS = 10_000;

    private final Supplier<LeaseState> lease;
    private final Executor timer;
    private CompletableFuture<Void> graceEnd = new CompletableFuture<>();
    private int waiters;

    /** @param timer runs each task after a short delay */
    public LeaseWaiters(Supplier<LeaseState> lease, Executor timer) {
        this.lease = lease;
        this.timer = timer;
    }

    LeaseState state() {
        return lease.get();
    }

    /** As {@code PartitionAccess.awaitLease}. */
    synchronized @Nullable CompletionStage<Void> add() {
        if (state() == LeaseState.NONE || waiters == MAX_WAITERS) {
            return null;
        }
        if (waiters++ == 0) {
            timer.execute(this::check);
        }
        return graceEnd;
    }

    private void check() {
        if (state() == LeaseState.GRACE) {
            timer.execute(this::check);
        } else {
            removeAll().complete(null);
        }
    }

    private synchronized CompletableFuture<Void> removeAll() {
        CompletableFuture<Void> ended = graceEnd;
        graceEnd = new CompletableFuture<>();
        waiters = 0;
        return ended;
    }
}
