package io.thalweg.broker.runtime.access;

import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Suspends a task that needs data from object storage or the disk, or the broker's lease, so that its thread does not
 * wait. The task then runs again.
 */
public final class LoadPending extends RuntimeException {
    private final transient CompletionStage<Void> progress;

    private LoadPending(CompletionStage<Void> progress) {
        super(null, null, false, false);
        this.progress = progress;
    }

    /** Returns the outcome, or suspends the caller if a load is in progress and is not slow yet. */
    public static <T> Outcome<T> check(Outcome<T> outcome) {
        if (outcome instanceof Outcome.Refused<T> refused
                && refused.refusal() instanceof Refusal.Loading loading
                && !loading.slow()) {
            throw new LoadPending(loading.progress());
        }
        return outcome;
    }

    /** Returns whether a leader held its lease at these positions, or suspends the caller if a renewal is expected. */
    public static boolean checkLease(PartitionPositions positions, PartitionAccess partitions) {
        CompletionStage<Void> renewal = positions.leading() && !positions.leased() ? partitions.awaitLease() : null;
        if (renewal != null) {
            throw new LoadPending(renewal);
        }
        return positions.leased();
    }

    /** Runs a task on the calling thread, and again on the executor after each suspension. */
    public static <T> CompletableFuture<T> run(Callable<T> task, Executor executor) {
        CompletableFuture<T> result = new CompletableFuture<>();
        attempt(task, executor, result);
        return result;
    }

    private static <T> void attempt(Callable<T> task, Executor executor, CompletableFuture<T> result) {
        try {
            result.complete(task.call());
        } catch (LoadPending pending) {
            pending.progress
                    .thenRunAsync(() -> attempt(task, executor, result), executor)
                    .exceptionally(failure -> {
                        result.completeExceptionally(failure);
                        return null;
                    });
        } catch (Exception e) {
            result.completeExceptionally(e);
        }
    }

    /** Runs the action when the task should try again. The action must not block. */
    public void onProgress(Runnable action) {
        progress.thenRun(action);
    }
}
