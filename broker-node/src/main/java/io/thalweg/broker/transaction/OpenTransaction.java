package io.thalweg.broker.transaction;

/**
 * A transaction that has batches in a partition's log, and no marker.
 *
 * @param records the number of its records in this partition
 * @param startTimeMillis the append time of its first batch
 */
public record OpenTransaction(
        long producerId, int producerEpoch, long number, long firstOffset, long records, long startTimeMillis) {
    /** The same transaction with another number of records. */
    public OpenTransaction withRecords(long count) {
        return new OpenTransaction(producerId, producerEpoch, number, firstOffset, count, startTimeMillis);
    }
}
