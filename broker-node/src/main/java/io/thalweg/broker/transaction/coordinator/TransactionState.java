package io.thalweg.broker.transaction.coordinator;

/** The state of a transactional id, as tools show it. */
public enum TransactionState {
    /** No transaction was started since the last init. */
    EMPTY,
    OPEN,
    /** The outcome is decided, and some participants have not stored it yet. */
    COMMITTING,
    ABORTING,
    COMMITTED,
    ABORTED
}
