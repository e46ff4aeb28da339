package io.thalweg.broker.share;

/**
 * A record that must be written to the dead-letter topic before it is finished.
 *
 * @param attempts the deliveries that failed, including one that was rejected
 * @param message the last worker's explanation; empty if there is none, or if an earlier leader received it
 * @param failedWrites how often this owner has failed to write the dead letter
 */
public record DyingRecord(
        long offset, int deliveryCount, int attempts, Reason reason, String message, int failedWrites) {

    /** Why a record was given up. */
    public enum Reason {
        REJECTED,
        DELIVERY_LIMIT,
        /** Retention removes the record before it is due, or before a worker has finished it. */
        DUE_AFTER_RETENTION
    }
}
