package io.thalweg.client.internal.rpc;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.internal.routing.ClusterUpdate;
import io.thalweg.client.internal.routing.PartitionRoute;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.proto.v1.BrokerInfo;
import io.thalweg.proto.v1.BrokerState;
import io.thalweg.proto.v1.MetadataUpdate;
import io.thalweg.proto.v1.PartitionInfo;
import io.thalweg.proto.v1.TopicInfo;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Metadata from the wire. */
final class ClusterMapping {
    private ClusterMapping() {}

    static ClusterUpdate toUpdate(MetadataUpdate update) {
        Map<Integer, BrokerAddress> brokers = new HashMap<>();
        Set<Integer> fenced = new HashSet<>();
        for (BrokerInfo broker : update.getBrokersList()) {
            if (broker.getState() == BrokerState.BROKER_STATE_FENCED) {
                fenced.add(broker.getBrokerId());
            }
            if (!broker.getHost().isEmpty() && broker.getPort() > 0) {
                brokers.put(broker.getBrokerId(), new BrokerAddress(broker.getHost(), broker.getPort()));
            }
        }
        Set<String> missing = new HashSet<>(update.getUnknownTopicsList());
        missing.addAll(update.getDeletedTopicsList());
        List<TopicRoute> topics =
                update.getTopicsList().stream().map(ClusterMapping::toRoute).toList();
        topics.forEach(topic -> missing.remove(topic.name()));
        return new ClusterUpdate(
                update.getClusterId(),
                update.getMetadataIndex(),
                brokers,
                topics,
                missing,
                Set.copyOf(update.getForbiddenTopicsList()),
                fenced,
                update.getBrokersList().stream()
                        .filter(BrokerInfo::hasDegradation)
                        .map(BrokerInfo::getBrokerId)
                        .collect(Collectors.toSet()),
                update.getMetadataLeader() == 0);
    }

    static Map<Integer, BrokerAddress> toLiveBrokers(MetadataUpdate update) {
        ClusterUpdate known = toUpdate(update);
        Map<Integer, BrokerAddress> live = new HashMap<>(known.brokers());
        live.keySet().removeAll(known.fenced());
        return live;
    }

    private static TopicRoute toRoute(TopicInfo topic) {
        List<PartitionRoute> partitions = topic.getPartitionsList().stream()
                .sorted(Comparator.comparingInt(PartitionInfo::getPartition))
                .map(partition -> new PartitionRoute(partition.getLeader(), partition.getLeaderEpoch(), null))
                .toList();
        int limit = TopicRoute.DEFAULT_MAX_BATCH_BYTES;
        String configured = topic.getConfigOrDefault("max.message.bytes", "");
        if (configured.matches("[0-9]{1,10}")) {
            limit = (int) Math.min(Long.parseLong(configured), Integer.MAX_VALUE);
        }
        boolean compacted = topic.getConfigOrDefault("cleanup.policy", "").contains("compact");
        boolean indexed = Boolean.parseBoolean(topic.getConfigOrDefault("key.index", ""));
        return new TopicRoute(topic.getName(), Ids.toId(topic.getTopicId()), limit, compacted, indexed, partitions);
    }
}
