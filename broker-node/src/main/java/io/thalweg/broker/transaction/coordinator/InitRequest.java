package io.thalweg.broker.transaction.coordinator;

import org.jspecify.annotations.Nullable;

/**
 * A producer takes a transactional id over, or continues with it after an abort.
 *
 * @param timeoutMillis must be positive; the caller applies the default of its protocol
 * @param previous the producer id and epoch that the producer has (KIP-360); null for a new producer
 * @param user the name of the authenticated caller; only this user may add to the transactions
 * @param connection as in {@link Connections}; {@link Connections#NONE} on the native protocol
 */
public record InitRequest(
        TransactionalId id, int timeoutMillis, @Nullable TransactionRef previous, String user, long connection) {}
