package io.thalweg.broker.rpc;

import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.proto.v1.ErrorReason;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts between the errors of transactions and the failures that clients receive. Pure. */
public final class TransactionFailures {
    private static final String DETAIL = "transactionError";

    private TransactionFailures() {}

    /** The failure for an error. It keeps the error as a detail, because Kafka's protocol has more error codes. */
    public static Failure of(TransactionError error, String message) {
        return new Failure(reason(error), message, Map.of(DETAIL, error.name()));
    }

    /** The error from which {@link #of} made a failure; null for any other failure. */
    public static @Nullable TransactionError errorOf(Failure failure) {
        String name = failure.details().get(DETAIL);
        return name == null ? null : TransactionError.valueOf(name);
    }

    private static ErrorReason reason(TransactionError error) {
        return switch (error) {
            case FENCED -> ErrorReason.ERROR_REASON_PRODUCER_FENCED;
            case ABORTED -> ErrorReason.ERROR_REASON_TRANSACTION_ABORTED;
            case INVALID_STATE -> ErrorReason.ERROR_REASON_INVALID_TRANSACTION_STATE;
            case UNKNOWN_PRODUCER -> ErrorReason.ERROR_REASON_TRANSACTION_NOT_FOUND;
            case WRONG_USER -> ErrorReason.ERROR_REASON_FORBIDDEN;
            case INVALID_TIMEOUT, LIMIT_REACHED -> ErrorReason.ERROR_REASON_TRANSACTION_LIMIT_REACHED;
            case CONCURRENT, STALE_CONNECTION, COORDINATOR_UNAVAILABLE -> ErrorReason.ERROR_REASON_OVERLOADED;
        };
    }
}
