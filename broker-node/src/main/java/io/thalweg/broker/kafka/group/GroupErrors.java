package io.thalweg.broker.kafka.group;

import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.rpc.Replies;
import java.util.concurrent.CompletionException;
import thalweg.shaded.kafka.common.errors.ApiException;
import thalweg.shaded.kafka.common.protocol.Errors;

/** Which of Kafka's errors a client of a coordinator understands. Pure. */
public final class GroupErrors {

    private GroupErrors() {}

    /** For what a future failed with. Whatever may pass makes the client look for the coordinator and ask again. */
    public static Errors of(Throwable problem) {
        Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
        if (cause instanceof ApiException) {
            return KafkaErrors.of(problem);
        }
        return switch (Replies.failure(problem).reason()) {
            case ERROR_REASON_FORBIDDEN, ERROR_REASON_UNAUTHENTICATED -> Errors.GROUP_AUTHORIZATION_FAILED;
            case ERROR_REASON_GROUP_NOT_FOUND -> Errors.GROUP_ID_NOT_FOUND;
            case ERROR_REASON_GROUP_NOT_EMPTY -> Errors.NON_EMPTY_GROUP;
            case ERROR_REASON_INVALID_REQUEST -> Errors.INVALID_REQUEST;
            case ERROR_REASON_INTERNAL -> Errors.UNKNOWN_SERVER_ERROR;
            case ERROR_REASON_NOT_COORDINATOR,
                    ERROR_REASON_NOT_LEADER,
                    ERROR_REASON_LEADERSHIP_LOST,
                    ERROR_REASON_LEASE_EXPIRED -> Errors.NOT_COORDINATOR;
            default -> Errors.COORDINATOR_NOT_AVAILABLE;
        };
    }
}
