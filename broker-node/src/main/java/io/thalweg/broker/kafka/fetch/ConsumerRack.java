package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * What the {@code client.rack} of one Fetch means on this broker (KIP-392). A leader sends the consumer to a follower
 * in that rack. A follower serves only consumers of its own rack.
 */
final class ConsumerRack {
    private static final long REVIEW_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long NO_REVIEW = Long.MIN_VALUE;

    private final KafkaParts parts;
    private final String listener;
    private final String rack;
    private final RecentRedirects redirects;
    private final boolean local;

    /** @param rack empty if the consumer has none */
    ConsumerRack(KafkaParts parts, String listener, String rack, RecentRedirects redirects) {
        this.parts = parts;
        this.listener = listener;
        this.rack = rack;
        this.redirects = redirects;
        Broker self = rack.isEmpty() ? null : parts.view().image().broker(parts.self());
        this.local = self != null && self.rack().equals(rack);
    }

    /** Whether the consumer is in this broker's rack. */
    boolean isLocal() {
        return local;
    }

    /** A number that changes when idle partitions are due for review. No watch reports whether a follower may serve. */
    long reviewPeriod() {
        return rack.isEmpty() ? NO_REVIEW : parts.nanos().getAsLong() / REVIEW_NANOS;
    }

    /** Returns the follower to which this leader sends the consumer, or null if it serves the consumer itself. */
    @Nullable
    BrokerId redirect(PartitionId partition, long offset) {
        BrokerId follower = rack.isEmpty() || local ? null : parts.partitions().readReplica(partition, rack, offset);
        boolean reachable =
                follower != null && KafkaIds.endpoint(parts.view().image().broker(follower), listener) != null;
        return reachable && redirects.tryAdd(partition) ? follower : null;
    }
}
