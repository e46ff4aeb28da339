package io.thalweg.client.api.admin.recovery;

import java.util.List;

/**
 * A partition with the state of each of its replicas.
 *
 * @param partition the partition number
 * @param leader broker id of the leader, 0 if there is none
 * @param leaderEpoch the leader epoch, which increases with every leader change
 * @param version the version of the partition's metadata, which increases with every change
 * @param replicas the replicas, in order of preference
 * @param recoveries the last five recoveries, oldest first
 */
public record PartitionReplicas(
        int partition,
        int leader,
        long leaderEpoch,
        long version,
        List<ReplicaDescription> replicas,
        List<RecoveryRecord> recoveries) {
    public PartitionReplicas {
        replicas = List.copyOf(replicas);
        recoveries = List.copyOf(recoveries);
    }
}
