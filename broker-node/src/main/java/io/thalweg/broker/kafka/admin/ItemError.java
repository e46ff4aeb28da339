package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.proto.v1.ErrorReason;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * How one item of a request ended.
 *
 * @param message null without an error
 */
record ItemError(Errors error, @Nullable String message) {

    static final ItemError NONE = new ItemError(Errors.NONE, null);

    /** Messages quote what the client sent, and a string of the protocol has at most 32 KiB. */
    private static final int LONGEST_MESSAGE = 1_000;

    ItemError {
        if (message != null && message.length() > LONGEST_MESSAGE) {
            message = message.substring(0, LONGEST_MESSAGE) + "...";
        }
    }

    /** For an item that names a topic. */
    static ItemError ofTopic(@Nullable Throwable problem) {
        return ofTopic(problem, Map.of());
    }

    /** @param particular errors that the API has for some of our reasons */
    static ItemError ofTopic(@Nullable Throwable problem, Map<ErrorReason, Errors> particular) {
        ItemError usual = of(problem, particular);
        return usual.error() == Errors.CLUSTER_AUTHORIZATION_FAILED
                ? new ItemError(Errors.TOPIC_AUTHORIZATION_FAILED, usual.message())
                : usual;
    }

    /** For an item that needs a right on the cluster. */
    static ItemError of(@Nullable Throwable problem, Map<ErrorReason, Errors> particular) {
        if (problem == null) {
            return NONE;
        }
        Errors error = particular.getOrDefault(Replies.failure(problem).reason(), KafkaErrors.of(problem));
        return new ItemError(error, KafkaErrors.message(problem));
    }

    /** The errors of a request that says where replicas shall be. */
    static Map<ErrorReason, Errors> ofPlacement() {
        return Map.of(
                ErrorReason.ERROR_REASON_INVALID_REQUEST, Errors.INVALID_REPLICA_ASSIGNMENT,
                ErrorReason.ERROR_REASON_BROKER_NOT_FOUND, Errors.INVALID_REPLICA_ASSIGNMENT,
                ErrorReason.ERROR_REASON_BROKER_NOT_READY, Errors.INVALID_REPLICA_ASSIGNMENT,
                ErrorReason.ERROR_REASON_BROKER_NOT_USABLE, Errors.INVALID_REPLICA_ASSIGNMENT,
                ErrorReason.ERROR_REASON_NOT_ENOUGH_BROKERS, Errors.INVALID_REPLICA_ASSIGNMENT);
    }

    short code() {
        return error.code();
    }
}
