package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.transaction.TransactionError;

/**
 * Receives the outcome of one request: one of the two methods, once. If the shard is discarded first, neither is
 * called, and the outcome is unknown.
 */
public interface Reply<T> {
    void done(T result);

    void refused(TransactionError error, String message);
}
