package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.Replies;
import java.util.concurrent.CompletionException;
import thalweg.shaded.kafka.common.errors.ApiException;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Which of Kafka's errors makes its clients do the right thing about one of our failures. Pure. */
public final class KafkaErrors {

    private KafkaErrors() {}

    /** The error for what a future failed with. */
    public static Errors of(Throwable problem) {
        return cause(problem) instanceof ApiException kafka ? Errors.forException(kafka) : of(Replies.failure(problem));
    }

    /** The text that goes with {@link #of(Throwable)}. */
    public static String message(Throwable problem) {
        return cause(problem) instanceof ApiException kafka
                ? String.valueOf(kafka.getMessage())
                : Replies.failure(problem).message();
    }

    private static Throwable cause(Throwable problem) {
        return problem instanceof CompletionException && problem.getCause() != null ? problem.getCause() : problem;
    }

    /** The error where the API has no better one. A missing right counts as one on the cluster. */
    public static Errors of(Failure failure) {
        return switch (failure.reason()) {
            case ERROR_REASON_TOPIC_NOT_FOUND, ERROR_REASON_PARTITION_OUT_OF_RANGE -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case ERROR_REASON_NOT_LEADER, ERROR_REASON_LEASE_EXPIRED, ERROR_REASON_BROKER_NOT_READY ->
                Errors.NOT_LEADER_OR_FOLLOWER;
            case ERROR_REASON_STALE_LEADER_EPOCH -> Errors.FENCED_LEADER_EPOCH;
            case ERROR_REASON_NOT_ENOUGH_REPLICAS, ERROR_REASON_OVERLOADED -> Errors.NOT_ENOUGH_REPLICAS;
            case ERROR_REASON_RECORD_TOO_LARGE -> Errors.MESSAGE_TOO_LARGE;
            // A Kafka client cannot move a batch, so a retry would be in vain.
            case ERROR_REASON_PARTITIONS_CHANGED -> Errors.INVALID_RECORD;
            case ERROR_REASON_CORRUPT_BATCH -> Errors.CORRUPT_MESSAGE;
            case ERROR_REASON_OFFSET_OUT_OF_RANGE -> Errors.OFFSET_OUT_OF_RANGE;
            case ERROR_REASON_OFFSET_NOT_YET_AVAILABLE -> Errors.OFFSET_NOT_AVAILABLE;
            case ERROR_REASON_OUT_OF_ORDER_SEQUENCE -> Errors.OUT_OF_ORDER_SEQUENCE_NUMBER;
            case ERROR_REASON_PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case ERROR_REASON_TOPIC_EXISTS -> Errors.TOPIC_ALREADY_EXISTS;
            case ERROR_REASON_INVALID_NAME, ERROR_REASON_INTERNAL_TOPIC -> Errors.INVALID_TOPIC_EXCEPTION;
            case ERROR_REASON_INVALID_CONFIG -> Errors.INVALID_CONFIG;
            case ERROR_REASON_NOT_ENOUGH_BROKERS -> Errors.INVALID_REPLICATION_FACTOR;
            case ERROR_REASON_GROUP_NOT_FOUND -> Errors.GROUP_ID_NOT_FOUND;
            case ERROR_REASON_GROUP_NOT_EMPTY -> Errors.NON_EMPTY_GROUP;
            case ERROR_REASON_NOT_COORDINATOR -> Errors.NOT_COORDINATOR;
            case ERROR_REASON_UNKNOWN_MEMBER -> Errors.UNKNOWN_MEMBER_ID;
            case ERROR_REASON_FENCED_MEMBER -> Errors.FENCED_MEMBER_EPOCH;
            case ERROR_REASON_DISK_FULL -> Errors.KAFKA_STORAGE_ERROR;
            case ERROR_REASON_REASSIGNMENT_IN_PROGRESS -> Errors.REASSIGNMENT_IN_PROGRESS;
            case ERROR_REASON_UNAUTHENTICATED, ERROR_REASON_FORBIDDEN -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            case ERROR_REASON_USER_NOT_FOUND, ERROR_REASON_UNDO_NOT_FOUND -> Errors.RESOURCE_NOT_FOUND;
            // The outcome is open. librdkafka takes NOT_LEADER_OR_FOLLOWER for "surely not stored".
            case ERROR_REASON_TIMED_OUT,
                    ERROR_REASON_LEADERSHIP_LOST,
                    ERROR_REASON_NOT_METADATA_LEADER,
                    ERROR_REASON_NO_METADATA_QUORUM -> Errors.REQUEST_TIMED_OUT;
            case ERROR_REASON_INTERNAL, ERROR_REASON_UNSPECIFIED -> Errors.UNKNOWN_SERVER_ERROR;
            default -> Errors.INVALID_REQUEST;
        };
    }
}
