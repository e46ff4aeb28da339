package io.thalweg.client.api;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Every failure that the library reports. The four kinds say what to do: {@link RetriableException} try again later,
 * {@link RejectedException} change the request or the cluster, {@link DataException} look at the data,
 * {@link FatalException} give up this client, producer or consumer.
 */
public abstract sealed class ThalwegException extends RuntimeException
        permits RetriableException, RejectedException, DataException, FatalException {
    private final ErrorReason reason;
    private final HashMap<String, String> details;
    private boolean withoutEffect;

    ThalwegException(ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
        this.details = new HashMap<>(details);
    }

    /** Machine-readable reason; stable across versions. */
    public final ErrorReason reason() {
        return reason;
    }

    /**
     * Facts about this failure, such as {@code topic} or {@code limit}; docs/errors.md lists the keys of each reason.
     */
    public final Map<String, String> details() {
        return Collections.unmodifiableMap(details);
    }

    /**
     * What to do about it, in a sentence. If time ran out, that is what would help against the failure of the last
     * attempt.
     */
    public final String remedy() {
        if (reason == ErrorReason.UNREACHABLE && details.containsKey("cause")) {
            return "the server accepts connections: check that the address is the client port of a broker of this"
                    + " cluster, and whether that broker is restarting, stalled or at its connection limit";
        }
        boolean timeRanOut = reason == ErrorReason.DELIVERY_EXPIRED || reason == ErrorReason.TIMED_OUT;
        return timeRanOut && getCause() instanceof ThalwegException last ? last.remedy() : reason.remedy();
    }

    /** The request may or may not have taken effect. False means: it has definitely changed nothing. */
    public final boolean outcomeUnknown() {
        return reason.outcomeUnknown() && !withoutEffect;
    }

    /** As {@link #of}, for a request that has definitely changed nothing, whatever the reason says in general. */
    public static ThalwegException withoutEffect(
            ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        ThalwegException certain = of(reason, message, details, cause);
        certain.withoutEffect = true;
        return certain;
    }

    /** The exception of the kind that belongs to the reason. */
    public static ThalwegException of(
            ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        if (reason == ErrorReason.UNKNOWN_MEMBER || reason == ErrorReason.FENCED_MEMBER) {
            return new PartitionsLostException(reason, message, details, cause);
        }
        return switch (reason.kind()) {
            case RETRIABLE -> new RetriableException(reason, message, details, cause);
            case REJECTED -> new RejectedException(reason, message, details, cause);
            case DATA -> new DataException(reason, message, details, cause);
            case FATAL -> new FatalException(reason, message, details, cause);
        };
    }

    /** As the other, without details and cause. */
    public static ThalwegException of(ErrorReason reason, String message) {
        return of(reason, message, Map.of(), null);
    }

    /**
     * Finds the library's exception in what {@code join()} or {@code get()} of a future threw; anything else becomes
     * {@link ErrorReason#INTERNAL}.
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
