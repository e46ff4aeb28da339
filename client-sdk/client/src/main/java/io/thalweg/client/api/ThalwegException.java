package io.thalweg.client.api;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The base class of all failures that the library reports. The subclass indicates what to do:
 *
 * <ul>
 *   <li>{@link RetriableException}: retry later.
 *   <li>{@link RejectedException}: change the request or the cluster.
 *   <li>{@link DataException}: inspect the data.
 *   <li>{@link FatalException}: close this client, producer or consumer, and create a new one.
 * </ul>
 */
public abstract sealed class ThalwegException extends RuntimeException
        permits RetriableException, RejectedException, DataException, FatalException {
    private final ErrorReason reason;
    private final HashMap<String, String> details;
    private boolean outcomeUnknown;

    ThalwegException(ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
        this.details = new HashMap<>(details);
        this.outcomeUnknown = reason.outcomeUnknown();
    }

    /** Returns the machine-readable error code, which is stable across versions. */
    public final ErrorReason reason() {
        return reason;
    }

    /**
     * Returns values related to this failure, such as {@code topic} or {@code limit}. docs/errors.md lists the keys for
     * each reason.
     */
    public final Map<String, String> details() {
        return Collections.unmodifiableMap(details);
    }

    /** Returns a sentence of advice. After a timeout, the advice is for the failure of the last attempt. */
    public final String remedy() {
        if (reason == ErrorReason.UNREACHABLE && details.containsKey("cause")) {
            return "the server accepts connections: check that the address is the client port of a broker of this"
                    + " cluster, and whether that broker is restarting, stalled or at its connection limit";
        }
        if (reason == ErrorReason.OFFSET_OUT_OF_RANGE && details.containsKey("expiredEnd")) {
            return String.valueOf(getMessage()); // It has the range, and the way past it for this reader.
        }
        boolean timeRanOut = reason == ErrorReason.DELIVERY_EXPIRED || reason == ErrorReason.TIMED_OUT;
        return timeRanOut && getCause() instanceof ThalwegException last ? last.remedy() : reason.remedy();
    }

    /** Returns true if the request may have taken effect, and false if it definitely changed nothing. */
    public final boolean outcomeUnknown() {
        return outcomeUnknown;
    }

    /** Like {@link #of}, but {@link #outcomeUnknown()} is false regardless of the reason. */
    public static ThalwegException withoutEffect(
            ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        ThalwegException certain = of(reason, message, details, cause);
        certain.outcomeUnknown = false;
        return certain;
    }

    /** Like {@link #of}, but {@link #outcomeUnknown()} is true regardless of the reason. */
    public static ThalwegException withUnknownOutcome(
            ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        ThalwegException uncertain = of(reason, message, details, cause);
        uncertain.outcomeUnknown = true;
        return uncertain;
    }

    /** Creates an exception of the class that corresponds to the reason. */
    public static ThalwegException of(
            ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        if (reason == ErrorReason.UNKNOWN_MEMBER || reason == ErrorReason.FENCED_MEMBER) {
            return new PartitionsLostException(reason, message, details, cause);
        }
        if (reason == ErrorReason.KEY_CONFLICT) {
            return new KeyConflictException(message, details, cause);
        }
        return switch (reason.kind()) {
            case RETRIABLE -> new RetriableException(reason, message, details, cause);
            case REJECTED -> new RejectedException(reason, message, details, cause);
            case DATA -> new DataException(reason, message, details, cause);
            case FATAL -> new FatalException(reason, message, details, cause);
        };
    }

    /** Creates an exception without details or a cause. */
    public static ThalwegException of(ErrorReason reason, String message) {
        return of(reason, message, Map.of(), null);
    }

    /**
     * Extracts the library's exception from an exception thrown by a future's {@code join()} or {@code get()}. Any
     * other exception is wrapped with the reason {@link ErrorReason#INTERNAL}.
     */
    public static ThalwegException from(Throwable thrown) {
        Throwable cause = thrown;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof ThalwegException known) {
            return known;
        }
        return of(ErrorReason.INTERNAL, "unexpected " + cause, Map.of(), cause);
    }
}
