package io.thalweg.client.api.producer;

/**
 * The work of one transaction.
 *
 * @param <E> the checked exception that the body may throw
 */
@FunctionalInterface
public interface TransactionBody<K, V, E extends Exception> {
    /** Returns to commit the transaction, or throws to abort it. */
    void run(Transaction<K, V> transaction) throws E;
}
