package io.thalweg.broker.simulation.share;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.runtime.group.ShareCoordinators;
import io.thalweg.broker.share.PartitionLimits;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.coordinator.CoordinatorLog;
import io.thalweg.broker.simulation.coordinator.CoordinatorProcess;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** What all parts of the queue workload share: time, the network, the brokers and the partitions. */
final class World {
    static final GroupId GROUP = new GroupId("queue");

    /** Longer than a reservation, so that a confirmation can arrive after it has lapsed. */
    static final long MAX_LATE_MILLIS = 7_000;

    final SimCluster cluster;
    final SimClock clock;
    final PartitionLimits limits;

    /** Whether the coordinator or the leaders have so little memory that scheduled jobs may hold up others. */
    final boolean lacksMemory;

    final SettingHistory settings = new SettingHistory();
    final List<QueueBroker> brokers = new ArrayList<>();

    /** The partitions of the current topic. */
    final List<ModelPartition> partitions = new ArrayList<>();

    /** How far the true wall-clock time has jumped ahead. */
    long skippedMillis;

    /** The most by which any broker's clock has been behind. */
    long maxClockLagMillis;

    /** How often a leader is deposed during a write, which is when a failover is most dangerous. */
    final double writeFailoverRate;

    private final double lossRate;

    World(SimCluster cluster) {
        this.cluster = cluster;
        clock = cluster.clock;
        lacksMemory = clock.chance(0.2);
        writeFailoverRate = clock.chance(0.6) ? 0 : 0.06;
        lossRate = clock.chance(0.3) ? 0.002 : 0.025;
        limits =
                new PartitionLimits(clock.chance(0.3) ? 3 + clock.pick(20) : 1_000, 2, clock.chance(0.4) ? 1 : 1 << 19);
    }

    long wallMillis() {
        return cluster.wallMillis() + skippedMillis;
    }

    /** Whether messages, workers and dead letters can fail. */
    boolean isFaulty() {
        return cluster.isFaulty();
    }

    void reachIf(boolean condition, Enum<?> situation) {
        cluster.reachIf(condition, situation);
    }

    CoordinatorLog coordinator() {
        return cluster.shards.get(0);
    }

    /** Runs an operation on the broker that the caller takes for the coordinator. */
    <T> void decide(
            String title, ShareCoordinators.Operation<T> operation, Consumer<T> done, Consumer<Throwable> failed) {
        CoordinatorProcess process = coordinator().route();
        cluster.expect(title, process::isRunning, process.groups.shares().commit(0, operation), done, failed);
    }

    /** Repeats an operation until it succeeds. Not for use within an event. */
    <T> T ask(String title, ShareCoordinators.Operation<T> operation) {
        return cluster.ask(title, done -> decide(title, operation, done, failure -> {}));
    }

    /** Sends a message, which may be lost, late or duplicated. */
    void send(Runnable arrival) {
        if (!isFaulty() || !clock.chance(lossRate)) {
            clock.in(latency(), arrival);
        }
        if (isFaulty() && clock.chance(2 * lossRate)) {
            clock.in(clock.between(0, clock.chance(0.7) ? 100 : 2_000), arrival);
        }
    }

    private long latency() {
        if (isFaulty() && clock.chance(lossRate)) {
            return clock.between(0, clock.chance(0.3) ? MAX_LATE_MILLIS : 600);
        }
        return clock.between(0, 15);
    }
}
