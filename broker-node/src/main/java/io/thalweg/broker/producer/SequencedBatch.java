package io.thalweg.broker.producer;

import io.thalweg.broker.record.RecordBatch;

/**
 * What is remembered of an appended batch of an idempotent producer.
 *
 * @param appendTimeMillis the leader's clock at the append
 * @param transactionNumber 0 outside transactions
 */
public record SequencedBatch(
        int producerEpoch,
        long firstSequence,
        long lastSequence,
        long baseOffset,
        long leaderEpoch,
        long appendTimeMillis,
        long transactionNumber) {
    /** A batch outside transactions. */
    public SequencedBatch(
            int producerEpoch,
            long firstSequence,
            long lastSequence,
            long baseOffset,
            long leaderEpoch,
            long appendTimeMillis) {
        this(producerEpoch, firstSequence, lastSequence, baseOffset, leaderEpoch, appendTimeMillis, 0);
    }

    /** A copied batch has no producer epoch, and gets 0. */
    static SequencedBatch of(RecordBatch batch) {
        return new SequencedBatch(
                Math.max(0, batch.producerEpoch()),
                batch.baseSequence(),
                batch.lastSequence(),
                batch.baseOffset(),
                batch.leaderEpoch(),
                batch.appendTimeMillis(),
                batch.transactionNumber());
    }

    /** Offset after the batch's last record. */
    public long nextOffset() {
        return baseOffset + lastSequence - firstSequence + 1;
    }

    /** A batch of another transaction is no duplicate, because this one may have been aborted. */
    boolean sameSequences(RecordBatch batch) {
        return producerEpoch == batch.producerEpoch()
                && transactionNumber == batch.transactionNumber()
                && firstSequence == batch.baseSequence()
                && lastSequence == batch.lastSequence();
    }
}
