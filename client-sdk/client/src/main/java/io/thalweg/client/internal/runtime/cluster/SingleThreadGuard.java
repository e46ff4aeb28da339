package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Lets one thread at a time use a consumer, and lets any thread close it. Once a thread wants to close, nobody else
 * gets in; calls from within, as those of a rebalance listener, are the same thread. Thread-safe.
 */
public final class SingleThreadGuard {
    private final CompletableFuture<Void> vacated = new CompletableFuture<>();
    private @Nullable Thread user;
    private int depth;
    private volatile @Nullable Thread closer;

    public synchronized void enter() {
        Thread me = Thread.currentThread();
        if (user != me && closer != null && (closer != me || user != null)) {
            throw closed();
        }
        if (user != me && user != null) {
            throw new IllegalStateException("a consumer must be used by one thread at a time; it is in use by " + user);
        }
        user = me;
        depth++;
    }

    public synchronized void exit() {
        depth--;
        if (depth == 0) {
            user = null;
            if (closer != null) {
                vacated.complete(null);
            }
        }
    }

    /** Makes the caller the one who closes; false if somebody was first. */
    public synchronized boolean beginClose() {
        if (closer != null) {
            return false;
        }
        closer = Thread.currentThread();
        if (user == null || isMine()) {
            vacated.complete(null);
        }
        return true;
    }

    /** Completes when the thread that closes can enter. Only for waiting. */
    public CompletableFuture<Void> vacated() {
        return vacated;
    }

    public synchronized boolean isMine() {
        return user == Thread.currentThread();
    }

    /** Ends a call that waits, when another thread wants to close. */
    public void requireNoCloser() {
        if (closer != null) {
            throw closed();
        }
    }

    public static ThalwegException closed() {
        return ThalwegException.of(ErrorReason.CLOSED, "the consumer is closed");
    }
}
