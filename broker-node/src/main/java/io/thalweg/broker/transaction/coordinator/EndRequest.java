package io.thalweg.broker.transaction.coordinator;

/**
 * A producer commits or aborts its transaction.
 *
 * @param user the name of the authenticated caller; checked only for the id of a member
 * @param connection as in {@link Connections}; used only for {@link Protocol#KAFKA_V1}
 */
public record EndRequest(
        TransactionalId id,
        TransactionRef transaction,
        boolean commit,
        Protocol protocol,
        String user,
        long connection) {
    public enum Protocol {
        /**
         * EndTxn up to version 4. The epoch stays, unless the transaction was written with version 2. With nothing
         * open, the request counts as a repetition of the last end.
         */
        KAFKA_V1,
        /** EndTxn from version 5. The epoch rises. A commit with nothing open is invalid. */
        KAFKA_V2,
        /** As {@link #KAFKA_V2}, but a commit with nothing open succeeds. */
        NATIVE
    }
}
