package io.thalweg.client.internal.batching;

/**
 * What makes a batch repeatable: the producer's identity and the sequence of the first record.
 *
 * @param producerId id of the producer, -1 without idempotence
 * @param producerEpoch epoch of that id, -1 without idempotence
 * @param baseSequence sequence of the first record, -1 without idempotence
 * @param transactionNumber number of the transaction, 0 outside transactions
 */
public record ProducerStamp(long producerId, int producerEpoch, long baseSequence, long transactionNumber) {
    /** A batch that is not idempotent. */
    public static final ProducerStamp NONE = new ProducerStamp(-1, -1, -1);

    public ProducerStamp(long producerId, int producerEpoch, long baseSequence) {
        this(producerId, producerEpoch, baseSequence, 0);
    }
}
