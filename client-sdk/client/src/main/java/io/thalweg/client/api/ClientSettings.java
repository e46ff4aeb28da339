package io.thalweg.client.api;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

/**
 * The settings that apply to the whole client.
 *
 * @param bootstrap the addresses to try until one responds; the client discovers the other brokers from it
 * @param clientId the name of this client in the cluster's tools and logs
 * @param connectTimeout the timeout for connecting to the cluster
 * @param requestTimeout the timeout of an admin or consumer request, and of each attempt to send a batch
 */
public record ClientSettings(
        List<BrokerAddress> bootstrap, String clientId, Duration connectTimeout, Duration requestTimeout) {
    public ClientSettings {
        Objects.requireNonNull(bootstrap, "bootstrap must not be null");
        bootstrap = List.copyOf(bootstrap);
        if (bootstrap.isEmpty()) {
            throw new IllegalArgumentException("at least one bootstrap address is needed");
        }
        Objects.requireNonNull(clientId, "clientId must not be null");
        requirePositive("connectTimeout", connectTimeout);
        requirePositive("requestTimeout", requestTimeout);
    }

    private static void requirePositive(String name, Duration value) {
        Objects.requireNonNull(value, () -> name + " must not be null");
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(name + " must be positive, but is " + value);
        }
    }
}
