package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.client.api.listener.StalledHandler;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The health of a listener at one moment. */
public record HealthSnapshot(
        State state,
        Instant since,
        @Nullable ThalwegException cause,
        Set<TopicPartition> assignment,
        int inFlight,
        int retrying,
        long handled,
        long deadLetters,
        List<StalledHandler> stalledHandlers)
        implements ListenerHealth {
    @Override
    public Optional<ThalwegException> problem() {
        return Optional.ofNullable(cause);
    }

    @Override
    public String toString() {
        return state + " since " + since + (cause == null ? "" : ": " + cause.getMessage())
                + (stalledHandlers.isEmpty() ? "" : "; stalled handlers: " + stalledHandlers.size());
    }
}
