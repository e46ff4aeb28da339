package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.codec.retry.Backoff;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Decides whether and when a queue's listener repeats one kind of call that has failed. Not thread-safe. */
final class QueueRetries {

    /** A failover is shorter, and does not change the listener's health. */
    private static final long GRACE_NANOS = 5_000_000_000L;

    private final Backoff.Series backoff = Backoff.CLIENT_MILLIS.series();
    private @Nullable BrokerError last;
    private long failingSinceNanos;
    private long nextNanos;

    /** Whether the same call may succeed later, or at another broker. */
    static boolean isTemporary(BrokerError error) {
        return switch (error.reason()) {
            // The coordinator topic or an input topic may be about to appear.
            case NOT_ENOUGH_BROKERS, TOPIC_NOT_FOUND, GROUP_NOT_FOUND, INTERNAL, UNAUTHENTICATED, TLS_FAILED -> true;
            default -> error.reason().kind() == ErrorReason.Kind.RETRIABLE;
        };
    }

    void failed(BrokerError error, long nowNanos) {
        if (last == null) {
            failingSinceNanos = nowNanos;
        }
        last = error;
        nextNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(backoff.next());
    }

    void succeeded() {
        last = null;
        backoff.reset();
    }

    boolean isDue(long nowNanos) {
        return last == null || nowNanos - nextNanos >= 0;
    }

    /** Returns the failure that the listener's health should show, or null. */
    @Nullable
    ThalwegException problem(long nowNanos) {
        BrokerError error = last;
        if (error == null) {
            return null;
        }
        return error.isLockOut() || nowNanos - failingSinceNanos >= GRACE_NANOS ? error.toException() : null;
    }
}
