package io.thalweg.client.internal.routing;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** All that is known about the cluster. Immutable; each report gives the next view. */
public final class ClusterView {
    public static final ClusterView EMPTY =
            new ClusterView("", -1, Map.of(), Map.of(), Set.of(), Set.of(), Set.of(), Set.of());

    private final String clusterId;
    private final long index;
    private final Map<Integer, BrokerAddress> brokers;
    private final Map<String, TopicRoute> topics;
    private final Set<String> missing;
    private final Set<String> forbidden;
    private final Set<Integer> fenced;
    private final Set<Integer> degraded;

    private ClusterView(
            String clusterId,
            long index,
            Map<Integer, BrokerAddress> brokers,
            Map<String, TopicRoute> topics,
            Set<String> missing,
            Set<String> forbidden,
            Set<Integer> fenced,
            Set<Integer> degraded) {
        this.clusterId = clusterId;
        this.index = index;
        this.brokers = brokers;
        this.topics = topics;
        this.missing = missing;
        this.forbidden = forbidden;
        this.fenced = fenced;
        this.degraded = degraded;
    }

    /**
     * The view after a report. A report older than this view is dropped, except for topics that the view does not know
     * yet. Partitions never go back to an older leader epoch.
     */
    public ClusterView with(ClusterUpdate update) {
        boolean stale = update.index() < index;
        Map<String, TopicRoute> nextTopics = new HashMap<>(topics);
        Set<String> nextMissing = new HashSet<>(missing);
        Set<String> nextForbidden = new HashSet<>(forbidden);
        for (TopicRoute topic : update.topics()) {
            TopicRoute known = topics.get(topic.name());
            if (!stale || known == null && !missing.contains(topic.name()) && !forbidden.contains(topic.name())) {
                nextTopics.put(topic.name(), known == null ? topic : newer(known, topic));
                nextMissing.remove(topic.name());
                nextForbidden.remove(topic.name());
            }
        }
        if (stale) {
            update.forbidden().stream()
                    .filter(name -> !topics.containsKey(name) && !missing.contains(name))
                    .forEach(nextForbidden::add);
            return new ClusterView(clusterId, index, brokers, nextTopics, nextMissing, nextForbidden, fenced, degraded);
        }
        for (String name : update.missing()) {
            nextTopics.remove(name);
            nextMissing.add(name);
            nextForbidden.remove(name);
        }
        nextMissing.removeAll(update.forbidden());
        nextForbidden.addAll(update.forbidden());
        return new ClusterView(
                update.clusterId(),
                update.index(),
                update.brokers(),
                nextTopics,
                nextMissing,
                nextForbidden,
                update.fenced(),
                update.degraded());
    }

    private static TopicRoute newer(TopicRoute known, TopicRoute reported) {
        if (!known.id().equals(reported.id())) {
            return reported;
        }
        List<PartitionRoute> routes = new ArrayList<>(reported.partitions());
        for (int i = 0; i < Math.min(routes.size(), known.partitions().size()); i++) {
            PartitionRoute before = known.partitions().get(i);
            if (before.leaderEpoch() > routes.get(i).leaderEpoch()) {
                routes.set(i, before);
            }
        }
        return reported.withPartitions(routes);
    }

    /**
     * The view with what a broker said about the leader of one partition, if that is news.
     *
     * @param topicId the topic that was asked for: another one of the name has epochs of its own
     */
    public ClusterView withLeader(UUID topicId, TopicPartition partition, PartitionRoute leader) {
        TopicRoute topic = topics.get(partition.topic());
        if (topic == null
                || !topic.id().equals(topicId)
                || partition.partition() >= topic.partitions().size()) {
            return this;
        }
        PartitionRoute known = topic.partitions().get(partition.partition());
        if (leader.leaderEpoch() <= known.leaderEpoch()) {
            return this;
        }
        List<PartitionRoute> routes = new ArrayList<>(topic.partitions());
        routes.set(partition.partition(), leader);
        Map<String, TopicRoute> nextTopics = new HashMap<>(topics);
        nextTopics.put(topic.name(), topic.withPartitions(routes));
        return new ClusterView(clusterId, index, brokers, nextTopics, missing, forbidden, fenced, degraded);
    }

    /** Whether both views have the same brokers, topics and leaders, as after a keepalive. */
    public boolean hasSameRoutesAs(ClusterView other) {
        return brokers.equals(other.brokers)
                && topics.equals(other.topics)
                && missing.equals(other.missing)
                && forbidden.equals(other.forbidden);
    }

    /** Id of the cluster, empty before the first report. */
    public String clusterId() {
        return clusterId;
    }

    /** Index of the newest report, -1 before the first. */
    public long index() {
        return index;
    }

    public Map<Integer, BrokerAddress> brokers() {
        return brokers;
    }

    /** The address of a broker; null if it is unknown or fenced. */
    public @Nullable BrokerAddress liveAddress(int brokerId) {
        return fenced.contains(brokerId) ? null : brokers.get(brokerId);
    }

    /** The addresses of the brokers that are neither fenced nor degraded, in order of their ids. */
    public List<BrokerAddress> healthyAddresses() {
        return brokers.entrySet().stream()
                .filter(entry -> !fenced.contains(entry.getKey()) && !degraded.contains(entry.getKey()))
                .sorted(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Whether only fenced brokers have this address. A replacement may reuse the address under another id. */
    public boolean isFenced(BrokerAddress address) {
        return !fenced.isEmpty()
                && brokers.containsValue(address)
                && brokers.keySet().stream().noneMatch(id -> address.equals(liveAddress(id)));
    }

    public boolean isDegraded(BrokerAddress address) {
        return degraded.stream().anyMatch(id -> address.equals(liveAddress(id)));
    }

    /** The addresses of all brokers, in order of their ids. */
    public Set<BrokerAddress> addresses() {
        Set<BrokerAddress> addresses = new LinkedHashSet<>();
        brokers.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .forEach(entry -> addresses.add(entry.getValue()));
        return addresses;
    }

    public @Nullable TopicRoute topic(String name) {
        return topics.get(name);
    }

    /** The cluster said that there is no such topic. */
    public boolean isMissing(String topic) {
        return missing.contains(topic);
    }

    /**
     * The error for a topic that the user may not describe, else null. What was known of it stays: unlike a deleted
     * topic it may have stored what is in flight, so its producers must keep their sequences.
     */
    public @Nullable ThalwegException forbidden(String topic) {
        return forbidden.contains(topic)
                ? ThalwegException.of(
                        ErrorReason.FORBIDDEN,
                        "the user of this client may not describe topic " + topic,
                        Map.of("operation", "describe", "resource", "topic:" + topic, "topic", topic),
                        null)
                : null;
    }

    /** The route to a partition, or null if it is not known. Its address is null when it has no reachable leader. */
    public @Nullable PartitionRoute route(TopicPartition partition) {
        TopicRoute topic = topics.get(partition.topic());
        if (topic == null || partition.partition() >= topic.partitions().size()) {
            return null;
        }
        PartitionRoute route = topic.partitions().get(partition.partition());
        if (route.address() != null || route.leader() == 0) {
            return route;
        }
        return new PartitionRoute(route.leader(), route.leaderEpoch(), brokers.get(route.leader()));
    }
}
