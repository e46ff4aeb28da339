package io.thalweg.broker.transaction;

/** Why a request of a transaction was refused. Nothing was stored or changed. */
public enum TransactionError {
    /** Another producer has initialized the id since. Final for this producer. */
    FENCED,
    /** The coordinator aborted the transaction after its timeout or for an operator. The producer may begin again. */
    ABORTED,
    /**
     * The request does not fit the transaction: a partition that was not added, the opposite of the last outcome, or a
     * plain batch inside a transaction.
     */
    INVALID_STATE,
    /** The coordinator does not know the transactional id or the producer id. */
    UNKNOWN_PRODUCER,
    /** The caller is not the user who initialized the id. */
    WRONG_USER,
    /** The requested timeout is not positive, or exceeds the maximum. */
    INVALID_TIMEOUT,
    /** A limit on partitions, offsets, open transactions or ids would be exceeded. */
    LIMIT_REACHED,
    /** An earlier transaction of the id has not ended in all its partitions yet. The request may be repeated. */
    CONCURRENT,
    /** A version 1 request came on a connection that the client may have abandoned. The port closes the connection. */
    STALE_CONNECTION,
    /** The coordinator did not respond, or responded from outdated state. The request may be repeated. */
    COORDINATOR_UNAVAILABLE
}
