package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.group.classic.ClassicIdentity;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.runtime.group.TransactionAccess;
import io.thalweg.broker.runtime.group.TransactionFigures;
import io.thalweg.broker.simulation.coordinator.CoordinatorLog;
import io.thalweg.broker.simulation.coordinator.CoordinatorProcess;
import io.thalweg.broker.simulation.coordinator.Seeds;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import io.thalweg.broker.simulation.coordinator.SimTopics;
import io.thalweg.broker.simulation.coordinator.Workload;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.broker.transaction.coordinator.TransactionDescription;
import io.thalweg.broker.transaction.coordinator.TransactionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Three applications under faults. When the faults end, each application must commit again; then all producers crash,
 * and nothing may stay open.
 */
public final class TransactionSimulation implements Workload {
    private static final int APPLICATIONS = 3;
    private static final long TICK_MILLIS = 200;

    /** The longest transaction timeout, plus the period in which participants ask, plus the last late messages. */
    private static final long SETTLE_MILLIS = 20_000;

    private final SimCluster cluster;
    private final World world;
    private final List<Application> applications = new ArrayList<>();
    private boolean finished;

    public TransactionSimulation(SimCluster cluster) {
        this.cluster = cluster;
        world = new World(cluster);
        cluster.transactionPorts = world.ports(cluster::wallMillis);
        cluster.topics.apply(SimTopics.creation(World.INPUT.topic(), World.INPUT_NAME, 1, Map.of()));
    }

    public static Seeds seeds() {
        return new Seeds(
                "thalweg.transactions", cluster -> cluster.run(2, 2_200, List.of(new TransactionSimulation(cluster))));
    }

    /** The same applications and faults, while callers take cuts. */
    public static Seeds seedsWithCuts() {
        return new Seeds("thalweg.cuts", cluster -> {
            var transactions = new TransactionSimulation(cluster);
            cluster.run(
                    World.PARTITIONS,
                    4_000,
                    List.of(transactions, new CutWorkload(transactions.world, transactions.applications)));
        });
    }

    @Override
    public void start() {
        for (int index = 0; index < World.PARTITIONS; index++) {
            world.partitions.add(new ModelPartition(world, index));
        }
        world.watchPendingOffsets();
        for (int index = 0; index < APPLICATIONS; index++) {
            applications.add(new Application(world, index));
        }
        applications.forEach(Application::startProducer);
        tick();
        cluster.schedule(0.8, 7, () -> cluster.any(world.partitions).failOver());
        cluster.schedule(0.8, 4, () -> cluster.any(world.partitions).shorten());
        cluster.schedule(0.8, 4, () -> cluster.any(world.partitions).disturbFollower());
        cluster.schedule(0.8, 5, () -> cluster.any(applications).startProducer());
        cluster.schedule(0.8, 2, () -> cluster.any(applications).crash());
        cluster.schedule(0.8, 3, this::abortOne);
        cluster.schedule(0.8, 2, this::removeMember);
        cluster.schedule(0.8, 5, () -> {
            ModelPartition partition = cluster.any(world.partitions);
            PlainRecord record = PlainRecord.of(null, null, world.nextId());
            partition
                    .route()
                    .onPlainWrite(new BatchBuilder(partition.seed).add(record).build());
        });
    }

    private void tick() {
        if (!finished) {
            world.partitions.forEach(ModelPartition::onTick);
            cluster.shards.forEach(shard -> cluster.reachIf(figures(shard).timedOut() > 0, Situation.TIMEOUT));
            cluster.clock.in(TICK_MILLIS, this::tick);
        }
    }

    private static TransactionFigures figures(CoordinatorLog shard) {
        return shard.leader().groups.transactions().figures();
    }

    /** An operator aborts some transaction. */
    private void abortOne() {
        CoordinatorProcess process = cluster.any(cluster.shards).leader();
        TransactionAccess transactions = process.groups.transactions();
        Consumer<List<TransactionDescription>> abort = open -> transactions.abort(
                cluster.any(open).id(),
                TransactionNumbers.UNKNOWN,
                process.listener("abort", done -> {}, refusal -> {}));
        for (var listed : transactions
                .list("", id -> id.state() == TransactionState.OPEN, 100)
                .values()) {
            cluster.expect(
                    "list",
                    process::isRunning,
                    listed,
                    found -> found.filter(open -> !open.isEmpty()).ifPresent(abort),
                    failure -> {});
        }
    }

    /** An operator removes the member of some group, as the end of its session would. */
    private void removeMember() {
        Application application = cluster.any(applications);
        CoordinatorProcess process =
                cluster.shards.get(application.groupShard()).leader();
        process.groups
                .classic()
                .leave(
                        application.group,
                        List.of(new ClassicIdentity("", World.STATIC_ID)),
                        process.listener("leave", left -> {}, refusal -> {}));
    }

    @Override
    public void heal() {
        world.messages.heal();
        applications.forEach(Application::stopAfterNextCommit);
    }

    @Override
    public void finish() {
        cluster.await(
                "L4",
                () -> "an application does not commit",
                SETTLE_MILLIS,
                () -> applications.stream().allMatch(Application::isStopped));
        cluster.runFor(2 * Messages.MAX_LATE_MILLIS);
        cluster.await(
                "L4",
                () -> "a transaction or an offset stays open",
                SETTLE_MILLIS,
                () -> world.partitions.stream().allMatch(ModelPartition::isSettled)
                        && cluster.shards.stream().allMatch(TransactionSimulation::isIdle));
        cluster.runFor(TICK_MILLIS);
        finished = true;
        world.partitions.forEach(ModelPartition::checkAll);
        cluster.shards.forEach(CoordinatorLog::replaceLeader);
        applications.forEach(new OutcomeOracle(world)::check);
    }

    private static boolean isIdle(CoordinatorLog shard) {
        TransactionFigures figures = figures(shard);
        return shard.isSettled() && figures.open() + figures.ending() + figures.pendingOffsets() == 0;
    }
}
