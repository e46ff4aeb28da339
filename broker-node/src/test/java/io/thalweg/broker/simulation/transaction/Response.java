package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.transaction.TransactionError;
import org.jspecify.annotations.Nullable;

/**
 * The result of a request: a value or an error. {@link TransactionError#COORDINATOR_UNAVAILABLE} stands for every
 * failure after which the request may have taken effect.
 */
record Response<T>(@Nullable T value, @Nullable TransactionError error, boolean timedOut) {
    static <T> Response<T> of(T value) {
        return new Response<>(value, null, false);
    }

    static <T> Response<T> refused(TransactionError error) {
        return new Response<>(null, error, false);
    }

    static <T> Response<T> unavailable() {
        return refused(TransactionError.COORDINATOR_UNAVAILABLE);
    }

    static <T> Response<T> timeout() {
        return new Response<>(null, TransactionError.COORDINATOR_UNAVAILABLE, true);
    }

    static <T> Response<T> failed(GroupRefusal refusal) {
        if (refusal instanceof GroupRefusal.ByTransaction rule) {
            return refused(rule.error());
        }
        return refusal instanceof GroupRefusal.ByGroup ? refused(TransactionError.FENCED) : unavailable();
    }

    boolean isRetriable() {
        return error == TransactionError.COORDINATOR_UNAVAILABLE
                || error == TransactionError.CONCURRENT
                || error == TransactionError.STALE_CONNECTION;
    }

    @Override
    public String toString() {
        return timedOut ? "timeout" : String.valueOf(error == null ? value : error);
    }
}
