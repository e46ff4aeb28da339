package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Reassignment;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the reassignments that rebuild the replicas of a broker that stays down. They are the moves of a decommission,
 * but the broker stays registered. The clock decides only when a reassignment starts, which is safe at any time.
 *
 * <p>Every broker calls {@link #observe} periodically. With the same image, the metadata leader then proposes
 * {@link #abandoned}, or takes the {@link #next} moves, measures the disks, and proposes the moves that {@link #fit}.
 * Moves that do not start are planned again later. Pure; confined to one thread.
 */
public final class Rereplication {

    /** A plan reads every partition, so it is used while it yields moves, and not repeated sooner than this. */
    static final long REPLAN_MILLIS = 5_000;

    private final Outages outages;
    private final Consumer<String> onObstacle;
    private final Deque<PlannedMove> pending = new ArrayDeque<>();
    private long nextPlanMillis = Long.MIN_VALUE;

    /**
     * @param afterMillis how long a broker may be down
     * @param onObstacle receives the reasons why replicas are not rebuilt, repeatedly while they last
     */
    public Rereplication(long afterMillis, Consumer<String> onObstacle) {
        this.outages = new Outages(afterMillis);
        this.onObstacle = onObstacle;
    }

    /** Records which brokers are down and which rebuilds have ended. */
    public void observe(ClusterImage image, long nowMillis) {
        outages.observe(image, nowMillis);
        if (outages.lost().isEmpty()) {
            pending.clear();
        }
    }

    /** Returns the rebuilds to cancel, because their target has been down for the whole delay too. */
    public List<Partition> abandoned(ClusterImage image) {
        return outages.rebuilds().entrySet().stream()
                .filter(rebuild -> outages.hasLostTarget(rebuild.getValue()))
                .map(rebuild -> Objects.requireNonNull(image.partition(rebuild.getKey())))
                .toList();
    }

    /** Returns the moves that may start now, if their targets have enough disk space. */
    public List<PlannedMove> next(ClusterImage image, long nowMillis) {
        BrokerId lost = lostBroker(image);
        if (lost == null) {
            pending.clear();
            return List.of();
        }
        MoveGroups groups = new MoveGroups(outages.rebuilds().keySet().stream()
                .map(image::partition)
                .filter(Objects::nonNull)
                .toList());
        List<PlannedMove> moves = take(image, lost, groups);
        if (moves.isEmpty() && nowMillis >= nextPlanMillis) {
            nextPlanMillis = nowMillis + REPLAN_MILLIS;
            plan(image, lost, groups);
            return take(image, lost, groups);
        }
        return moves;
    }

    /** Removes the pending moves that start now or are outdated. The others wait for their source. */
    private List<PlannedMove> take(ClusterImage image, BrokerId lost, MoveGroups groups) {
        List<PlannedMove> moves = new ArrayList<>();
        for (int left = pending.size(); left > 0; left--) {
            PlannedMove move = pending.remove();
            Partition now = image.partition(move.partition().uid());
            if (now == null || !now.replicas().equals(move.partition().replicas())) {
                continue;
            }
            if (!groups.hasRoom(now)) {
                pending.add(move);
            } else if (change(move).removing().contains(lost) && mayStart(image, now, lost)) {
                groups.add(now);
                moves.add(new PlannedMove(now, move.replicas()));
            }
        }
        return moves;
    }

    /** Returns the brokers to which a reassignment is still copying the partition. */
    public static List<BrokerId> copyTargets(Partition partition) {
        Reassignment move = partition.reassignment();
        return move == null
                ? List.of()
                : move.adding().stream()
                        .filter(id -> partition.holder(id) == null)
                        .toList();
    }

    /**
     * Returns the moves for which there is disk space, with another target where the planned one has too little.
     *
     * @param sizeBytes the sizes of the partitions of the moves, and of those with {@link #copyTargets}, if known
     * @param spareBytes the disk space that new replicas may use, for each broker that has reported it
     */
    public List<PlannedMove> fit(
            ClusterImage image,
            List<PlannedMove> moves,
            Map<PartitionUid, Long> sizeBytes,
            Map<BrokerId, Long> spareBytes) {
        Map<BrokerId, Long> left = new HashMap<>(spareBytes);
        sizeBytes.forEach((uid, size) -> copyTargets(Objects.requireNonNull(image.partition(uid)))
                .forEach(target -> left.computeIfPresent(target, (id, bytes) -> bytes - size)));
        // A whole group of unknown size may need all the space that is left. A few copies must not stop the rebuild.
        long unmeasured = image.partitions().stream()
                .filter(partition ->
                        partition.leader() != null && !copyTargets(partition).isEmpty())
                .filter(partition -> !sizeBytes.containsKey(partition.uid()))
                .count();
        List<PlannedMove> fitting = new ArrayList<>();
        for (PlannedMove move : moves) {
            BrokerId lost = change(move).removing().get(0);
            BrokerId planned = change(move).adding().get(0);
            Long size = sizeBytes.get(move.partition().uid());
            if (size == null || unmeasured >= MoveGroups.FEW) {
                report(lost, "a partition leader did not report the partition's size. Check `thalweg cluster health`");
                continue;
            }
            Optional<BrokerId> target = targets(image, move.partition(), lost)
                    .filter(id -> left.getOrDefault(id, -1L) >= size)
                    .max(Comparator.<BrokerId, Boolean>comparing(planned::equals)
                            .thenComparing(id -> left.getOrDefault(id, 0L)));
            if (target.isEmpty()) {
                report(lost, "the spare brokers lack disk space or do not respond. Check them, or add a broker");
            } else {
                left.merge(target.get(), -size, Long::sum);
                fitting.add(new PlannedMove(move.partition(), replaced(move.replicas(), planned, target.get())));
            }
        }
        return fitting;
    }

    /** Several brokers that are down suggest a failed rack or network, where copying could overload the others. */
    private @Nullable BrokerId lostBroker(ClusterImage image) {
        List<BrokerId> down = image.brokers().stream()
                .filter(broker -> Outages.isDown(broker)
                        && !image.partitionsOf(broker.id()).isEmpty())
                .map(Broker::id)
                .toList();
        BrokerId lost =
                down.stream().filter(outages.lost()::contains).findFirst().orElse(null);
        if (lost != null && down.size() > 1) {
            report(lost, "brokers " + down + " are down at the same time. Start or decommission them");
            return null;
        }
        return lost;
    }

    private void plan(ClusterImage image, BrokerId lost, MoveGroups groups) {
        Set<PartitionUid> startable = image.partitionsOf(lost).stream()
                .filter(partition -> mayStart(image, partition, lost))
                .map(Partition::uid)
                .collect(Collectors.toSet());
        if (image.partitionsOf(lost).stream()
                .anyMatch(partition -> startable.contains(partition.uid()) && groups.hasRoom(partition))) {
            pending.clear();
            List<PlannedMove> moves = new Spread(image, lost).moves();
            moves.stream()
                    .filter(move -> startable.contains(move.partition().uid()))
                    .sorted(Comparator.comparingInt(
                            move -> move.partition().holders().size()))
                    .forEachOrdered(pending::add);
        }
    }

    private boolean mayStart(ClusterImage image, Partition partition, BrokerId lost) {
        if (partition.reassignment() != null) {
            if (!SpreadPlanner.leaves(partition, lost)) {
                report(lost, "reassignments are waiting for the broker. Start it, or cancel them");
            }
        } else if (partition.leader() == null || partition.ledBy(lost)) {
            report(lost, "some partitions have no other in-sync replica. Start the broker, or recover them");
        } else if (targets(image, partition, lost).findAny().isEmpty()) {
            report(lost, "no healthy spare broker can take them without reducing the number of racks. Add a broker");
        } else {
            return !outages.wasCanceled(partition);
        }
        return false;
    }

    private void report(BrokerId lost, String obstacle) {
        onObstacle.accept("Cannot rebuild replicas of broker " + lost + ": " + obstacle);
    }

    private static Stream<BrokerId> targets(ClusterImage image, Partition partition, BrokerId lost) {
        List<BrokerId> replicas = partition.replicas();
        return image.brokers().stream()
                .filter(Placement::isHealthy)
                .map(Broker::id)
                .filter(id ->
                        !replicas.contains(id) && racks(image, replaced(replicas, lost, id)) >= racks(image, replicas));
    }

    private static long racks(ClusterImage image, List<BrokerId> replicas) {
        return replicas.stream()
                .map(id -> Objects.requireNonNull(image.broker(id)).rack())
                .distinct()
                .count();
    }

    private static List<BrokerId> replaced(List<BrokerId> replicas, BrokerId from, BrokerId to) {
        return replicas.stream().map(id -> id.equals(from) ? to : id).toList();
    }

    private static Reassignment change(PlannedMove move) {
        return new Reassignment(move.partition().replicas(), move.replicas(), false);
    }
}
