package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.planning.MoveGroups;
import io.thalweg.metadata.planning.PlannedMove;
import io.thalweg.metadata.planning.Rereplication;
import io.thalweg.proto.v1.ReportReplicasRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Selects the next moves of a decommission, a rebalance or a plan. Thread-safe, never blocks.
 *
 * <p>Unless the operator sets a limit, they start in {@link MoveGroups}. A group finishes late, and frees no disk space
 * until then. Beyond the first few moves, the copies to a broker may therefore fill only half of its free space.
 */
final class MovePace {
    private static final long MAX_WAIT_MILLIS = 2_000;

    private final LeaderAsker leaders;
    private final ReplicaAsker brokers;

    MovePace(LeaderAsker leaders, ReplicaAsker brokers) {
        this.leaders = leaders;
        this.brokers = brokers;
    }

    /**
     * @param running the reassignments that count against the limit
     * @param maxMoving the operator's limit, or 0
     */
    CompletableFuture<List<PlannedMove>> next(
            ClusterImage image, List<PlannedMove> moves, List<Partition> running, int maxMoving) {
        if (maxMoving > 0) {
            return CompletableFuture.completedFuture(moves.stream()
                    .limit(Math.max(0, maxMoving - running.size()))
                    .toList());
        }
        MoveGroups groups = new MoveGroups(running);
        List<PlannedMove> group = new ArrayList<>();
        for (PlannedMove move : moves) {
            if (groups.hasRoom(move.partition())) {
                groups.add(move.partition());
                group.add(move);
            }
        }
        int few = Math.max(0, MoveGroups.FEW - running.size());
        if (group.size() <= few) {
            return CompletableFuture.completedFuture(group);
        }
        return MoveSizes.of(image, group, leaders)
                .thenCombine(spareBytes(image, group), (sizes, spare) -> fit(image, group, few, sizes, spare))
                .completeOnTimeout(group.subList(0, few), MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private static List<PlannedMove> fit(
            ClusterImage image,
            List<PlannedMove> group,
            int few,
            Map<PartitionUid, Long> sizeBytes,
            Map<BrokerId, Long> spareBytes) {
        for (Partition partition : MoveBatches.moving(image)) {
            reserve(spareBytes, Rereplication.copyTargets(partition), partition, sizeBytes);
        }
        List<PlannedMove> fitting = new ArrayList<>();
        for (PlannedMove move : group) {
            Long size = sizeBytes.get(move.partition().uid());
            if (fitting.size() < few
                    || targets(move).stream()
                            .allMatch(id -> size != null && size <= spareBytes.getOrDefault(id, -1L))) {
                reserve(spareBytes, targets(move), move.partition(), sizeBytes);
                fitting.add(move);
            }
        }
        return fitting;
    }

    /** A copy of unknown size leaves its targets no known space. */
    private static void reserve(
            Map<BrokerId, Long> spareBytes,
            List<BrokerId> targets,
            Partition partition,
            Map<PartitionUid, Long> sizeBytes) {
        Long size = sizeBytes.get(partition.uid());
        targets.forEach(target -> spareBytes.computeIfPresent(target, (id, left) -> size == null ? -1 : left - size));
    }

    private static List<BrokerId> targets(PlannedMove move) {
        return move.replicas().stream()
                .filter(id -> !move.partition().replicas().contains(id))
                .toList();
    }

    private CompletableFuture<Map<BrokerId, Long>> spareBytes(ClusterImage image, List<PlannedMove> moves) {
        ReportReplicasRequest request =
                ReportReplicasRequest.newBuilder().setCondition(true).build();
        CompletableFuture<Map<BrokerId, Long>> all = CompletableFuture.completedFuture(new HashMap<>());
        for (BrokerId target : moves.stream()
                .flatMap(move -> targets(move).stream())
                .distinct()
                .toList()) {
            Endpoint peer = MoveSizes.peer(image, target);
            if (peer != null) {
                CompletableFuture<Long> spare = brokers.report(peer, request)
                        .thenApply(report -> report.getCondition().getFreeBytes() / 2)
                        .exceptionally(failure -> -1L);
                all = all.thenCombine(spare, (found, bytes) -> {
                    found.put(target, bytes);
                    return found;
                });
            }
        }
        return all;
    }
}
