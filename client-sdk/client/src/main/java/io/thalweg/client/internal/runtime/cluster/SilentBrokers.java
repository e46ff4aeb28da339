package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A circuit breaker. After a broker has left a request without a response, further requests fail immediately until the
 * broker has responded to a probe. Without a metadata quorum, nothing else tells a client that a broker hangs.
 * Thread-safe.
 */
final class SilentBrokers {
    private final Function<BrokerAddress, CompletableFuture<?>> probe;

    /** The latest probe of each silent broker, which completes with whether the broker has responded. */
    private final Map<BrokerAddress, CompletableFuture<Boolean>> probes = new ConcurrentHashMap<>();

    /** @param probe a request that a broker handles by itself, without waiting */
    SilentBrokers(Function<BrokerAddress, CompletableFuture<?>> probe) {
        this.probe = probe;
    }

    <T> CompletableFuture<T> unlessSilent(BrokerAddress broker, Function<BrokerAddress, CompletableFuture<T>> call) {
        if (probes.computeIfPresent(broker, this::nextProbe) != null) {
            return CompletableFuture.failedFuture(
                    ThalwegException.of(ErrorReason.UNREACHABLE, "the broker at " + broker + " does not respond"));
        }
        CompletableFuture<T> response = call.apply(broker);
        response.whenComplete((value, failure) -> {
            if (isSilence(failure)) {
                probes.computeIfAbsent(broker, this::startProbe);
            }
        });
        return response;
    }

    /** Returns null if the broker has responded. */
    private @Nullable CompletableFuture<Boolean> nextProbe(BrokerAddress broker, CompletableFuture<Boolean> latest) {
        if (!latest.isDone()) {
            return latest;
        }
        return latest.join() ? null : startProbe(broker);
    }

    private CompletableFuture<Boolean> startProbe(BrokerAddress broker) {
        return probe.apply(broker).handle((value, failure) -> !isSilence(failure));
    }

    /** A refused connection does not count: it fails quickly, and its error names the cause. */
    private static boolean isSilence(@Nullable Throwable failure) {
        ErrorReason reason =
                failure == null ? null : ThalwegException.from(failure).reason();
        return reason == ErrorReason.TIMED_OUT || reason == ErrorReason.CONNECTION_LOST;
    }
}
