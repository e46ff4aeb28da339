package io.thalweg.client.api.admin;

import java.util.List;

/**
 * A description of a partition.
 *
 * @param partition the partition number
 * @param leader broker id of the leader, 0 if there is none now
 * @param leaderEpoch the leader epoch, which increases with every leader change
 * @param replicas broker ids, in order of preference
 * @param inSync the ids of the active brokers that have every committed record
 * @param recoveryEpoch identifies the last recovery, which may have lost acknowledged records; 0 if there was none
 * @param positions the offsets of the log
 */
public record PartitionDescription(
        int partition,
        int leader,
        long leaderEpoch,
        List<Integer> replicas,
        List<Integer> inSync,
        long recoveryEpoch,
        PartitionPositions positions) {
    public PartitionDescription {
        replicas = List.copyOf(replicas);
        inSync = List.copyOf(inSync);
    }
}
