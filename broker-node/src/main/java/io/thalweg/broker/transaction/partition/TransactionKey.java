package io.thalweg.broker.transaction.partition;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.OpenTransaction;

/** Identifies a transaction in batches and markers. */
record TransactionKey(long producerId, long number) {
    static TransactionKey of(RecordBatch batch) {
        return new TransactionKey(batch.producerId(), batch.transactionNumber());
    }

    static TransactionKey of(TransactionMarker marker) {
        return new TransactionKey(marker.producerId(), marker.number());
    }

    static TransactionKey of(OpenTransaction transaction) {
        return new TransactionKey(transaction.producerId(), transaction.number());
    }
}
