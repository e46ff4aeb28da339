package io.thalweg.client.api.consumer;

/** Which records of transactions a consumer reads. Records that were written outside transactions are always read. */
public enum Isolation {
    /** Only records of committed transactions. Reading waits at the first record of the oldest open transaction. */
    READ_COMMITTED,
    /** Also records of open and aborted transactions. Reading never waits for a transaction. */
    READ_UNCOMMITTED
}
