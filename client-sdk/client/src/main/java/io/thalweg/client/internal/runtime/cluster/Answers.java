package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.batching.Interrupts;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Waits for what the cluster answers. An interrupt ends the wait only after a while: the commit, the farewell or the
 * last records are on their way, and whoever stops a program by an interrupt wants to see them done. The thread stays
 * interrupted.
 */
public final class Answers {
    /** How long an interrupted thread still waits for an answer. */
    private static final long PATIENCE_MILLIS = 5_000;

    private Answers() {}

    /** The answer; the call behind it has a deadline of its own. */
    public static <T> T await(Clocks clocks, CompletableFuture<T> answer) {
        try {
            return answer.get();
        } catch (InterruptedException e) {
            return afterInterrupt(clocks, answer);
        } catch (ExecutionException e) {
            throw ThalwegException.from(e);
        }
    }

    private static <T> T afterInterrupt(Clocks clocks, CompletableFuture<T> answer) {
        try {
            return within(clocks, PATIENCE_MILLIS, answer);
        } catch (TimeoutException e) {
            throw Interrupts.whileWaitingFor(
                    "the cluster, and no response arrived within " + PATIENCE_MILLIS + " ms", true);
        } catch (ExecutionException e) {
            throw ThalwegException.from(e);
        } finally {
            Thread.currentThread().interrupt();
        }
    }

    /** The answer, if it comes in that time, whether the thread is interrupted or not. */
    public static <T> T within(Clocks clocks, long millis, CompletableFuture<T> answer)
            throws ExecutionException, TimeoutException {
        long deadline = clocks.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return answer.get(deadline - clocks.nowNanos(), TimeUnit.NANOSECONDS);
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** As {@link #within}, but an interrupted thread waits no longer than for {@link #await}. */
    public static void patiently(Clocks clocks, long millis, CompletableFuture<?> answer)
            throws ExecutionException, TimeoutException {
        long deadline = clocks.nowNanos() + TimeUnit.MILLISECONDS.toNanos(millis);
        try {
            answer.get(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - clocks.nowNanos());
            try {
                within(clocks, Math.min(left, PATIENCE_MILLIS), answer);
            } finally {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Why there is no answer, for the log. */
    public static String explain(Throwable failure) {
        return failure instanceof TimeoutException
                ? "no response in time"
                : ThalwegException.from(failure).toString();
    }
}
