package io.thalweg.client.api.copy;

/**
 * A batch, and the committed transaction that wrote it.
 *
 * @param batch as {@link StoredLogs#read} returns it, without its transactional attribute
 * @param producerId the producer of the transaction; -1 outside transactions
 * @param transactionNumber increases with each transaction of the producer; 0 outside transactions
 */
public record SourceBatch(StoredBatch batch, long producerId, long transactionNumber) {
    /** Returns a batch that is not part of a transaction. */
    public static SourceBatch plain(StoredBatch batch) {
        return new SourceBatch(batch, -1, 0);
    }

    /** Whether a transaction wrote the batch. */
    public boolean isTransactional() {
        return transactionNumber != 0;
    }
}
