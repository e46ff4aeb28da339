package io.thalweg.client.internal.runtime.port;

/**
 * Identity of an idempotent producer.
 *
 * @param id unique for all time
 * @param epoch epoch of that id
 * @param transactionNumber number of the transaction that the identity is valid for, or 0 outside transactions
 */
public record ProducerIdentity(long id, int epoch, long transactionNumber) {
    public ProducerIdentity(long id, int epoch) {
        this(id, epoch, 0);
    }
}
