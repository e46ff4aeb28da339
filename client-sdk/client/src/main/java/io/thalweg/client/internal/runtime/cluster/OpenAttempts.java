package io.thalweg.client.internal.runtime.cluster;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.internal.retry.BrokerError;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** The attempts that wait for a broker's response. A silent broker keeps its connections open. Thread-safe. */
final class OpenAttempts {
    private final Set<Open> attempts = ConcurrentHashMap.newKeySet();

    private record Open(BrokerAddress broker, CompletableFuture<?> response) {}

    void add(BrokerAddress broker, CompletableFuture<?> attempt) {
        Open open = new Open(broker, attempt);
        attempts.add(open);
        attempt.whenComplete((value, failure) -> attempts.remove(open));
    }

    /** Fails the attempts at a broker with a retriable error whose outcome is unknown. */
    void abandon(BrokerAddress fenced) {
        BrokerError error = BrokerError.of(ErrorReason.CONNECTION_LOST, fenced + " was fenced before it responded");
        attempts.forEach(open -> {
            if (open.broker().equals(fenced)) {
                open.response().completeExceptionally(error.toException());
            }
        });
    }
}
