package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.PartitionVersion;
import io.thalweg.metadata.command.ReplicaMove;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.planning.PlannedMove;
import io.thalweg.metadata.planning.Rereplication;
import io.thalweg.proto.v1.BrokerStatistics;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes {@link Rereplication}: measures partitions and disks, proposes the reassignments, and logs them. Confined to
 * one thread, which it blocks while it waits for other brokers. Every such call has a timeout.
 */
public final class ReplicaRebuilder {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaRebuilder.class);
    private static final long REPEAT_WARNING_MILLIS = 600_000;

    /** A target keeps a tenth of its disk free, within these bounds. */
    private static final long MIN_RESERVE_BYTES = 512L << 20;

    private static final long MAX_RESERVE_BYTES = 10L << 30;

    private final MetadataChanges proposals;
    private final LeaderAsker leaders;
    private final Function<Broker, CompletableFuture<BrokerStatistics>> statistics;
    private final long throttle;
    private final Set<String> obstacles = new LinkedHashSet<>();
    private final Map<String, Long> warnedMillis = new HashMap<>();
    private final Rereplication planner;

    /** @param throttle in bytes per second, 0 for none */
    public ReplicaRebuilder(
            MetadataChanges proposals,
            LeaderAsker leaders,
            Function<Broker, CompletableFuture<BrokerStatistics>> statistics,
            long afterMillis,
            long throttle) {
        this.proposals = proposals;
        this.leaders = leaders;
        this.statistics = statistics;
        this.throttle = throttle;
        this.planner = new Rereplication(afterMillis, obstacles::add);
    }

    /** Runs one round. A broker that is not the metadata leader only observes. */
    public void poll(boolean metadataLeader, long nowMillis) {
        ClusterImage image = proposals.view().image();
        planner.observe(image, nowMillis);
        if (!metadataLeader) {
            return;
        }
        try {
            cancel(image, planner.abandoned(image));
            List<PlannedMove> moves = planner.next(image, nowMillis);
            if (!moves.isEmpty()) {
                Map<PartitionUid, Long> sizeBytes =
                        MoveSizes.of(image, moves, leaders).get();
                start(image, planner.fit(image, moves, sizeBytes, spareBytes(image)));
                // An operator may cancel a move before the next round.
                planner.observe(proposals.view().image(), nowMillis);
            }
        } catch (ExecutionException e) {
            LOG.info("A step of the re-replication failed, and will be retried: {}", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // A fault of the planner would otherwise stop one metadata leader after another.
            obstacles.add("The re-replication failed unexpectedly, and will be retried: " + e);
        }
        warnedMillis.values().removeIf(since -> nowMillis - since >= REPEAT_WARNING_MILLIS);
        for (String obstacle : obstacles) {
            if (warnedMillis.putIfAbsent(obstacle, nowMillis) == null) {
                LOG.warn("{}", obstacle);
            }
        }
        obstacles.clear();
    }

    private void cancel(ClusterImage image, List<Partition> partitions)
            throws ExecutionException, InterruptedException {
        if (partitions.isEmpty()) {
            return;
        }
        LOG.warn(
                "Canceling the re-replication of {}, because the target broker is down",
                partitions.stream()
                        .map(partition -> image.nameOf(partition.id()))
                        .toList());
        List<PartitionVersion> items = partitions.stream()
                .map(partition -> new PartitionVersion(partition.uid(), partition.version()))
                .toList();
        proposals.items(new Command.CancelReassign(items)).get();
    }

    private void start(ClusterImage image, List<PlannedMove> moves) throws ExecutionException, InterruptedException {
        if (moves.isEmpty()) {
            return;
        }
        List<ReplicaMove> items =
                moves.stream().map(move -> move.item(throttle)).toList();
        List<ItemOutcome> outcomes =
                proposals.items(new Command.Reassign(items)).get().items();
        for (int at = 0; at < moves.size(); at++) {
            PlannedMove move = moves.get(at);
            if (outcomes.get(at).accepted()) {
                LOG.info(
                        "Re-replicating {} from brokers {} to {}, because a broker stayed down (rereplication.after)",
                        image.nameOf(move.partition().id()),
                        move.partition().replicas(),
                        move.replicas());
            }
        }
    }

    private Map<BrokerId, Long> spareBytes(ClusterImage image) throws InterruptedException {
        Map<BrokerId, CompletableFuture<OptionalLong>> asked = new HashMap<>();
        for (Broker broker : image.brokers()) {
            if (broker.active() && !broker.degraded()) {
                asked.put(broker.id(), statistics.apply(broker).thenApply(ReplicaRebuilder::aboveReserve));
            }
        }
        return responses(asked);
    }

    private static OptionalLong aboveReserve(BrokerStatistics broker) {
        long reserve = Math.max(MIN_RESERVE_BYTES, Math.min(MAX_RESERVE_BYTES, broker.getDiskTotalBytes() / 10));
        return OptionalLong.of(broker.getDiskFreeBytes() - reserve);
    }

    private static <K> Map<K, Long> responses(Map<K, CompletableFuture<OptionalLong>> asked)
            throws InterruptedException {
        Map<K, Long> responses = new HashMap<>();
        for (var call : asked.entrySet()) {
            try {
                call.getValue().get().ifPresent(bytes -> responses.put(call.getKey(), bytes));
            } catch (ExecutionException e) {
                LOG.debug("Could not measure {}", call.getKey(), e);
            }
        }
        return responses;
    }
}
