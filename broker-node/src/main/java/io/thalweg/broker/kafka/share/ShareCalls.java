package io.thalweg.broker.kafka.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.KafkaErrors;
import io.thalweg.broker.kafka.group.GroupErrors;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.metadata.model.access.Operation;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.errors.ApiException;
import thalweg.shaded.kafka.common.protocol.Errors;

/** What all requests about share groups have in common: their preconditions and their errors. Pure. */
public final class ShareCalls {

    private ShareCalls() {}

    /**
     * Checks the permission, and then the name.
     *
     * @throws ApiException if a check fails
     */
    public static GroupId require(Caller caller, Operation operation, String name) {
        try {
            caller.require(Right.group(operation, name));
            return new GroupId(name);
        } catch (RejectedException e) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception(e.getMessage());
        } catch (IllegalArgumentException e) {
            throw Errors.INVALID_GROUP_ID.exception(e.getMessage());
        }
    }

    /** As {@link #require}, but a failed check fails the future. */
    public static CompletableFuture<GroupId> group(Caller caller, Operation operation, String name) {
        try {
            return CompletableFuture.completedFuture(require(caller, operation, name));
        } catch (ApiException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Returns null if the problem is not a {@link ShareException}. */
    public static @Nullable ShareError reason(Throwable problem) {
        return cause(problem) instanceof ShareException share ? share.error() : null;
    }

    /** Whether a request failed because no share group has the name. */
    static boolean isAbsent(Throwable problem) {
        ShareError reason = reason(problem);
        return reason == ShareError.GROUP_NOT_FOUND || reason == ShareError.WRONG_GROUP_TYPE;
    }

    public static String message(Throwable problem) {
        return cause(problem) instanceof ShareException share
                ? String.valueOf(share.getMessage())
                : KafkaErrors.message(problem);
    }

    private static Throwable cause(Throwable problem) {
        return problem instanceof CompletionException && problem.getCause() != null ? problem.getCause() : problem;
    }

    /** The error in a response from a group's coordinator. */
    public static Errors error(Throwable problem) {
        ShareError reason = reason(problem);
        if (reason == null) {
            return GroupErrors.of(problem);
        }
        return switch (reason) {
            case INVALID_REQUEST -> Errors.INVALID_REQUEST;
            case INVALID_SETTING -> Errors.INVALID_CONFIG;
            case WRONG_GROUP_TYPE, GROUP_NOT_FOUND -> Errors.GROUP_ID_NOT_FOUND;
            case GROUP_NOT_EMPTY -> Errors.NON_EMPTY_GROUP;
            case UNKNOWN_MEMBER -> Errors.UNKNOWN_MEMBER_ID;
            case FENCED_MEMBER -> Errors.FENCED_MEMBER_EPOCH;
            case LIMIT_REACHED -> Errors.GROUP_MAX_SIZE_REACHED;
            case NOT_COORDINATOR, NOT_LEADER -> Errors.NOT_COORDINATOR;
            case COORDINATOR_UNAVAILABLE, DISK_FULL -> Errors.COORDINATOR_NOT_AVAILABLE;
            case UNKNOWN_PARTITION -> Errors.UNKNOWN_TOPIC_OR_PARTITION;
            case CORRUPT_BATCH -> Errors.CORRUPT_MESSAGE;
        };
    }
}
