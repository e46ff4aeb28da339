package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.observe.Interceptor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a client that {@code ClientSettings}, a released record, cannot take.
 *
 * @param chosenCloseTimeout null if the application has set none
 * @param recordClock gives records their create time
 * @param rack where the client runs; empty if unknown
 * @param useProxy whether connections may use the JVM's proxy
 */
public record ClientOptions(
        List<Interceptor> interceptors,
        @Nullable Duration chosenCloseTimeout,
        InstantSource recordClock,
        String rack,
        boolean useProxy) {
    public static final Duration DEFAULT_CLOSE_TIMEOUT = Duration.ofSeconds(10);

    public ClientOptions {
        interceptors = List.copyOf(interceptors);
    }

    /** How long {@code close()} waits at most. */
    public Duration closeTimeout() {
        return closeTimeoutOr(DEFAULT_CLOSE_TIMEOUT);
    }

    /** The same for what has a default of its own. */
    public Duration closeTimeoutOr(Duration ownDefault) {
        return chosenCloseTimeout == null ? ownDefault : chosenCloseTimeout;
    }
}
