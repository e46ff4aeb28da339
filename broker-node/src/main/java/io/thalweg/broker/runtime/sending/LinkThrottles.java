package io.thalweg.broker.runtime.sending;

import io.thalweg.metadata.image.ThrottledLinks;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRates;
import io.thalweg.metadata.model.PartitionUid;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Enforces {@link ThrottledLinks} with one {@link MoveThrottle} per follower. Thread-safe. */
public final class LinkThrottles {
    private final Supplier<MoveThrottle> factory;
    private final Map<BrokerId, MoveThrottle> throttles = new ConcurrentHashMap<>();
    private volatile Map<PartitionUid, Set<BrokerId>> copies = Map.of();

    LinkThrottles(Supplier<MoveThrottle> factory) {
        this.factory = factory;
    }

    /** Must be called by one thread at a time, before the partitions receive the image that the links come from. */
    public void update(ThrottledLinks links) {
        links.bytesPerSecond()
                .keySet()
                .forEach(follower -> throttles.computeIfAbsent(follower, first -> factory.get()));
        // A throttle that is no longer needed admits its waiting reads.
        throttles.forEach((follower, throttle) ->
                throttle.rate(links.bytesPerSecond().getOrDefault(follower, BrokerRates.UNLIMITED)));
        copies = links.copies();
    }

    /** The throttle of a new replica, or null if it has none. */
    public @Nullable MoveThrottle of(PartitionUid partition, BrokerId follower) {
        return copies.getOrDefault(partition, Set.of()).contains(follower) ? throttles.get(follower) : null;
    }
}
