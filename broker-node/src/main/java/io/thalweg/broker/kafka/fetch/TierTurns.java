package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.runtime.access.TierWindow;
import io.thalweg.broker.runtime.remote.BlockRate;
import io.thalweg.metadata.model.PartitionId;
import java.util.Collection;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/** The {@link TierWindow} of a connection. Kafka's clients grant no credit, so their rate sizes it. Thread-safe. */
final class TierTurns {
    private final TierWindow<PartitionId> window = new TierWindow<>();
    private final BlockRate rate = new BlockRate();
    private final LongSupplier millis;

    TierTurns(LongSupplier nanos) {
        this.millis = () -> TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong());
    }

    TierWindow<PartitionId> window() {
        return window;
    }

    /** Gives the free places to the partitions of a request; returns whether a turn has begun. */
    synchronized boolean advance(Collection<PartitionFetch> requested) {
        if (!window.isEmpty()) {
            window.restrictTo(requested.stream()
                    .filter(PartitionFetch::readsTier)
                    .map(PartitionFetch::id)
                    .collect(Collectors.toSet()));
        }
        return !window.advance(TierWindow.MIN_SIZE + rate.neededSoon(millis.getAsLong()))
                .isEmpty();
    }

    synchronized void endTurn(PartitionId partition) {
        if (window.remove(partition)) {
            rate.add(millis.getAsLong());
        }
    }
}
