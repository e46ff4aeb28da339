package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.transaction.TransactionNumbers;

/**
 * One transaction of a producer.
 *
 * @param number {@link TransactionNumbers#UNKNOWN} in the requests of Kafka's clients
 */
public record TransactionRef(long producerId, int producerEpoch, long number) {
    /** As Kafka's clients name a transaction. */
    public TransactionRef(long producerId, int producerEpoch) {
        this(producerId, producerEpoch, TransactionNumbers.UNKNOWN);
    }

    boolean hasEpochOf(TransactionRef other) {
        return producerId == other.producerId && producerEpoch == other.producerEpoch;
    }
}
