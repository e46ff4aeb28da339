package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.observe.Interceptor;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings that apply to the whole client.
 *
 * @param bootstrap the addresses to try until one responds; the client discovers the other brokers from it
 * @param clientId the name of this client in the cluster's tools and logs
 * @param connectTimeout the timeout for connecting to the cluster
 * @param requestTimeout the timeout of an admin or consumer request, and of each attempt to send a batch
 * @param chosenCloseTimeout null if the application has set none
 * @param recordClock gives records their create time
 * @param rack where the client runs; empty if unknown
 * @param useProxy whether connections may use the JVM's proxy
 */
public record ClientSettings(
        List<BrokerAddress> bootstrap,
        String clientId,
        Duration connectTimeout,
        Duration requestTimeout,
        List<Interceptor> interceptors,
        @Nullable Duration chosenCloseTimeout,
        InstantSource recordClock,
        String rack,
        boolean useProxy) {
    public static final Duration DEFAULT_CLOSE_TIMEOUT = Duration.ofSeconds(10);

    public ClientSettings {
        Objects.requireNonNull(bootstrap, "bootstrap must not be null");
        bootstrap = List.copyOf(bootstrap);
        if (bootstrap.isEmpty()) {
            throw new IllegalArgumentException("at least one bootstrap address is needed");
        }
        Objects.requireNonNull(clientId, "clientId must not be null");
        requirePositive("connectTimeout", connectTimeout);
        requirePositive("requestTimeout", requestTimeout);
        interceptors = List.copyOf(interceptors);
    }

    /** How long {@code close()} waits at most. */
    public Duration closeTimeout() {
        return closeTimeoutOr(DEFAULT_CLOSE_TIMEOUT);
    }

    /** The same for a component that has a default of its own. */
    public Duration closeTimeoutOr(Duration ownDefault) {
        return chosenCloseTimeout == null ? ownDefault : chosenCloseTimeout;
    }

    private static void requirePositive(String name, Duration value) {
        Objects.requireNonNull(value, () -> name + " must not be null");
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " must be positive, but is " + value);
        }
    }
}
