package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.Refusal;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listeners of the appends that the replica has not answered. Only for the loop; the replica bounds their number.
 */
final class AppendListeners {
    private static final Logger LOG = LoggerFactory.getLogger(AppendListeners.class);

    /** From the first append on: many partitions never get one. */
    private @Nullable Map<Long, AppendListener> listeners;

    private long lastToken;

    /** @return the token under which the replica will answer */
    long add(AppendListener listener) {
        Map<Long, AppendListener> known = listeners;
        if (known == null) {
            known = new HashMap<>();
            listeners = known;
        }
        lastToken++;
        known.put(lastToken, listener);
        return lastToken;
    }

    void complete(long token, Appended result) {
        AppendListener listener = remove(token);
        if (listener != null) {
            complete(listener, result);
        }
    }

    static void complete(AppendListener listener, Appended result) {
        answer(() -> listener.appended(result));
    }

    void reject(long token, Rejection rejection) {
        AppendListener listener = remove(token);
        if (listener != null) {
            refuse(listener, new Refusal.ByReplica(rejection));
        }
    }

    void rejectAll(Rejection rejection) {
        Map<Long, AppendListener> known = listeners;
        if (known != null) {
            listeners = null;
            known.values().forEach(listener -> refuse(listener, new Refusal.ByReplica(rejection)));
        }
    }

    /** Refuses an append that the replica never saw, or does not know any more. */
    static void refuse(AppendListener listener, Refusal refusal) {
        answer(() -> listener.refused(refusal));
    }

    /** An answer that cannot be given is the failure of one request, not of the partition or its loop. */
    private static void answer(Runnable telling) {
        try {
            telling.run();
        } catch (RuntimeException e) {
            LOG.error("Failed to report the outcome of an append.", e);
        }
    }

    boolean isEmpty() {
        return listeners == null || listeners.isEmpty();
    }

    private @Nullable AppendListener remove(long token) {
        return listeners == null ? null : listeners.remove(token);
    }
}
