package io.thalweg.broker.rpc.queue.leader;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.PeerQueueResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;

/** Converts the failures of share groups and of forwarded calls to what clients are told. Pure. */
public final class QueueFailures {
    private QueueFailures() {}

    /** Returns what the client of a call that failed with this is told. */
    public static Failure of(Throwable problem) {
        Throwable cause =
                problem instanceof CompletionException && problem.getCause() != null ? problem.getCause() : problem;
        return cause instanceof ShareException refused
                ? Failure.of(reason(refused.error()), String.valueOf(refused.getMessage()))
                : Replies.failure(cause);
    }

    private static ErrorReason reason(ShareError error) {
        return switch (error) {
            case INVALID_REQUEST -> ErrorReason.ERROR_REASON_INVALID_REQUEST;
            case INVALID_SETTING -> ErrorReason.ERROR_REASON_INVALID_CONFIG;
            case WRONG_GROUP_TYPE -> ErrorReason.ERROR_REASON_WRONG_GROUP_TYPE;
            case GROUP_NOT_FOUND -> ErrorReason.ERROR_REASON_GROUP_NOT_FOUND;
            case GROUP_NOT_EMPTY -> ErrorReason.ERROR_REASON_GROUP_NOT_EMPTY;
            case UNKNOWN_MEMBER -> ErrorReason.ERROR_REASON_UNKNOWN_MEMBER;
            case FENCED_MEMBER -> ErrorReason.ERROR_REASON_FENCED_MEMBER;
            case LIMIT_REACHED -> ErrorReason.ERROR_REASON_OVERLOADED;
            case NOT_COORDINATOR -> ErrorReason.ERROR_REASON_NOT_COORDINATOR;
            case COORDINATOR_UNAVAILABLE -> ErrorReason.ERROR_REASON_TIMED_OUT;
            case NOT_LEADER -> ErrorReason.ERROR_REASON_NOT_LEADER;
            case UNKNOWN_PARTITION -> ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND;
            case DISK_FULL -> ErrorReason.ERROR_REASON_DISK_FULL;
            case CORRUPT_BATCH -> ErrorReason.ERROR_REASON_CORRUPT_BATCH;
        };
    }

    /** Adds the group's name to the failures whose metadata has it. */
    public static Failure of(Throwable problem, GroupId group) {
        Failure failure = of(problem);
        return switch (failure.reason()) {
            case ERROR_REASON_WRONG_GROUP_TYPE, ERROR_REASON_GROUP_NOT_FOUND, ERROR_REASON_GROUP_NOT_EMPTY ->
                new Failure(failure.reason(), failure.message(), Map.of("group", group.value()));
            default -> failure;
        };
    }

    /** Whether the failure ends by itself once leaders are elected and all brokers have the newest metadata. */
    public static boolean isTransient(Failure failure) {
        return switch (failure.reason()) {
            case ERROR_REASON_NOT_LEADER,
                    ERROR_REASON_NOT_COORDINATOR,
                    ERROR_REASON_LEADERSHIP_LOST,
                    ERROR_REASON_LEASE_EXPIRED,
                    ERROR_REASON_BROKER_NOT_READY,
                    ERROR_REASON_NOT_ENOUGH_BROKERS,
                    ERROR_REASON_NOT_ENOUGH_REPLICAS,
                    ERROR_REASON_NO_METADATA_QUORUM,
                    ERROR_REASON_TOPIC_NOT_FOUND,
                    ERROR_REASON_PARTITION_OUT_OF_RANGE,
                    ERROR_REASON_TIMED_OUT -> true;
            default -> false;
        };
    }

    /** Attributes the state that a request creates, or that a limit rejects, to its client. */
    public static <T> CompletableFuture<T> attributed(
            CompletableFuture<T> request, Predicate<T> created, Caller caller, ClientEvent event) {
        return request.whenComplete((result, problem) -> {
            Throwable cause = problem instanceof CompletionException ? problem.getCause() : problem;
            if (problem == null && created.test(result)) {
                caller.record(event);
            } else if (cause instanceof ShareException refused && refused.error() == ShareError.LIMIT_REACHED) {
                caller.recordRejected(event);
            }
        });
    }

    public static PeerQueueResponse.Problem encode(Failure failure) {
        return PeerQueueResponse.Problem.newBuilder()
                .setReason(failure.reason())
                .setMessage(failure.message())
                .putAllDetails(failure.details())
                .build();
    }

    public static Failure decode(PeerQueueResponse.Problem problem) {
        ErrorReason reason = problem.getReason();
        return new Failure(
                reason == ErrorReason.UNRECOGNIZED ? ErrorReason.ERROR_REASON_INTERNAL : reason,
                problem.getMessage(),
                problem.getDetailsMap());
    }
}
