package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.routing.ClusterView;
import io.thalweg.client.internal.routing.PartitionRoute;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.cluster.ClusterWatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Chooses the broker for each call of a queue's listener. Any broker accepts any call, but a partition's leader need
 * not forward it. A broker that has failed is avoided for a while. Belongs to the loop.
 */
final class QueueBrokers {
    private static final long AVOID_NANOS = 5_000_000_000L;

    private final ClusterWatch watch;
    private final Clocks clocks;
    private final Set<String> topics;
    private final Map<BrokerAddress, Long> avoidedUntil = new HashMap<>();
    private ClusterView view = ClusterView.EMPTY;
    private List<BrokerAddress> leaders = List.of();
    private int turn;

    QueueBrokers(ClusterWatch watch, Clocks clocks, Set<String> topics) {
        this.watch = watch;
        this.clocks = clocks;
        this.topics = topics;
    }

    /** Returns the leaders of the topics in turn, or another broker if none of them is usable. */
    BrokerAddress next() {
        refresh();
        List<BrokerAddress> usable = usable(leaders);
        if (usable.isEmpty()) {
            usable = usable(view.healthyAddresses());
        }
        return usable.isEmpty() ? watch.anyBroker() : usable.get(Math.floorMod(turn++, usable.size()));
    }

    /** Whether {@link #next} returns every leader in turn. */
    boolean usesAllLeaders() {
        return leaders.stream().noneMatch(avoidedUntil::containsKey);
    }

    /** Returns the id of the partition's leader, or 0 if it is unknown. */
    int leaderOf(TopicPartition partition) {
        PartitionRoute route = watch.view().route(partition);
        return route == null ? 0 : route.leader();
    }

    /** Returns this broker if it is usable, and otherwise one that can forward to it. */
    BrokerAddress toward(int brokerId) {
        refresh();
        BrokerAddress address = view.liveAddress(brokerId);
        return address == null || avoidedUntil.containsKey(address) ? next() : address;
    }

    void avoid(BrokerAddress broker) {
        avoidedUntil.put(broker, clocks.nowNanos() + AVOID_NANOS);
    }

    private List<BrokerAddress> usable(List<BrokerAddress> brokers) {
        return brokers.stream()
                .filter(broker -> !avoidedUntil.containsKey(broker))
                .toList();
    }

    private void refresh() {
        long now = clocks.nowNanos();
        avoidedUntil.values().removeIf(until -> now - until >= 0);
        ClusterView current = watch.view();
        if (!current.equals(view)) {
            view = current;
            leaders = topics.stream()
                    .map(current::topic)
                    .filter(Objects::nonNull)
                    .flatMap(topic -> topic.partitions().stream())
                    .map(route -> current.liveAddress(route.leader()))
                    .filter(Objects::nonNull)
                    .distinct()
                    .toList();
        }
    }
}
