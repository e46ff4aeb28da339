package io.thalweg.client.api.admin;

import io.thalweg.client.api.TopicPartition;
import java.util.List;

/**
 * A description of the cluster.
 *
 * @param clusterId the cluster id
 * @param metadataLeader broker id of the metadata leader, 0 if none is known
 * @param metadataIndex the metadata version, which increases with every change
 * @param brokers all registered brokers
 * @param offlinePartitions the number of partitions without a leader
 * @param underReplicatedPartitions the number of partitions with fewer in-sync replicas than replicas
 * @param offline up to 20 of the partitions without a leader
 * @param recoveredPartitions the number of partitions that have been recovered, and may have lost records
 * @param recovered up to 20 of the recovered partitions
 */
public record ClusterDescription(
        String clusterId,
        int metadataLeader,
        long metadataIndex,
        List<BrokerDescription> brokers,
        int offlinePartitions,
        int underReplicatedPartitions,
        List<TopicPartition> offline,
        int recoveredPartitions,
        List<TopicPartition> recovered) {
    public ClusterDescription {
        brokers = List.copyOf(brokers);
        offline = List.copyOf(offline);
        recovered = List.copyOf(recovered);
    }
}
