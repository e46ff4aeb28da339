package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.transaction.TransactionRights;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ErrorReason;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.errors.ApiException;
import thalweg.shaded.kafka.common.protocol.Errors;

/** What all Kafka requests that belong to a transaction have in common. Pure. */
public final class KafkaTransactions {

    private KafkaTransactions() {}

    /**
     * The id in whose name a producer writes. The permission is checked first.
     *
     * @throws ApiException if the caller may not use the id, or the id is invalid
     */
    public static TransactionalId writable(String name, Caller caller) {
        Right right = Right.transactionalId(Operation.WRITE, name);
        if (!caller.admits(right)) {
            throw Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED.exception(
                    "The user lacks the permission write on " + right.resourceText() + ".");
        }
        try {
            return TransactionalId.named(name);
        } catch (IllegalArgumentException e) {
            throw Errors.INVALID_REQUEST.exception(e.getMessage());
        }
    }

    /** @throws ApiException if the caller may not describe the id, or the id is invalid */
    public static TransactionalId describable(String name, Caller caller) {
        try {
            return new TransactionRights(caller).describe(name);
        } catch (RejectedException e) {
            boolean forbidden = e.failure().reason() == ErrorReason.ERROR_REASON_FORBIDDEN;
            Errors error = forbidden ? Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED : Errors.INVALID_REQUEST;
            throw error.exception(e.failure().message());
        }
    }

    /**
     * Describes the records or offsets that a caller adds to the transaction of an id.
     *
     * @param addsItself true in transaction version 2; in version 1, the client has added the participant before
     * @return null if this broker does not know the coordinator topic yet
     */
    public static @Nullable TransactionalWrite write(
            TransactionalId id, boolean addsItself, Caller caller, ClusterImage image) {
        Topic coordinators = image.topic(GroupCoordinators.TOPIC);
        return coordinators == null
                ? null
                : new TransactionalWrite(
                        addsItself ? Enlistment.Kind.ADD : Enlistment.Kind.VERIFY,
                        id.coordinatorPartition(coordinators.partitions().size()),
                        caller.actor().user());
    }

    /** The error for Produce and TxnOffsetCommit, in which clients know an old epoch only by that name. */
    public static Errors error(TransactionError error) {
        return switch (error) {
            // After a timeout, INVALID_TXN_STATE would end a Streams application, which recovers from an old epoch.
            case FENCED, ABORTED -> Errors.INVALID_PRODUCER_EPOCH;
            case INVALID_STATE -> Errors.INVALID_TXN_STATE;
            case UNKNOWN_PRODUCER -> Errors.INVALID_PRODUCER_ID_MAPPING;
            case WRONG_USER -> Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
            case INVALID_TIMEOUT -> Errors.INVALID_TRANSACTION_TIMEOUT;
            case LIMIT_REACHED -> Errors.POLICY_VIOLATION;
            case CONCURRENT, STALE_CONNECTION -> Errors.CONCURRENT_TRANSACTIONS;
            case COORDINATOR_UNAVAILABLE -> Errors.COORDINATOR_NOT_AVAILABLE;
        };
    }
}
