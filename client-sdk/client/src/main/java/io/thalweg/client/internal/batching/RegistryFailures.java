package io.thalweg.client.internal.batching;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Finds failures of the schema registry in an exception of application code, which may have wrapped them. */
public final class RegistryFailures {
    private static final int MAX_CAUSES = 32;

    private RegistryFailures() {}

    /** Returns the {@code REGISTRY_UNAVAILABLE} or the interrupted lookup that caused this exception, or null. */
    public static @Nullable ThalwegException outage(Throwable thrown) {
        return find(
                thrown,
                failure -> failure.reason() == ErrorReason.REGISTRY_UNAVAILABLE
                        || (failure.reason() == ErrorReason.INTERRUPTED
                                && failure.details().containsKey("registry")));
    }

    /** Throws the {@link #outage}, if there is one. */
    public static void throwIfOutage(Throwable thrown) {
        ThalwegException outage = outage(thrown);
        if (outage != null) {
            throw outage;
        }
    }

    /** Also throws the rejection of a serializer's schema. It affects all values, so no single record is at fault. */
    static void throwIfOutageOrRejection(Throwable thrown) {
        throwIfOutage(thrown);
        ThalwegException rejection = find(thrown, failure -> failure.details().containsKey("subject"));
        if (rejection != null) {
            throw rejection;
        }
    }

    private static @Nullable ThalwegException find(Throwable thrown, Predicate<ThalwegException> wanted) {
        try {
            Throwable cause = thrown;
            for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
                if (cause instanceof ThalwegException failure && wanted.test(failure)) {
                    return failure;
                }
                cause = cause.getCause();
            }
            return null;
        } catch (RuntimeException | StackOverflowError e) {
            return null; // An application's getCause may throw.
        }
    }
}
