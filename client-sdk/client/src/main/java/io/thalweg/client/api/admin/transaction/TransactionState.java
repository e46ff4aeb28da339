package io.thalweg.client.api.admin.transaction;

/** The state of a transactional id's current or last transaction. */
public enum TransactionState {
    /** No transaction has begun since the producer was initialized. */
    EMPTY,
    OPEN,
    /** The transaction has committed, and some partitions have not stored the outcome yet. */
    COMMITTING,
    /** The transaction has aborted, and some partitions have not stored the outcome yet. */
    ABORTING,
    COMMITTED,
    ABORTED,
    /** A state that this version of the client does not know. */
    UNKNOWN
}
