package io.thalweg.broker.simulation.share;

import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.coordinator.ShardLimits;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.Seeds;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import io.thalweg.broker.simulation.coordinator.Workload;
import java.util.List;
import java.util.Objects;

/**
 * A queue under faults. When they end, every job must be finished, unless it waits for its time. Then that time comes,
 * or the schedule is turned off, and nothing may remain.
 */
public final class ShareSimulation implements Workload {
    public static final String TOPIC = "jobs";

    private static final int BROKERS = 3;
    private static final long SETTLE_MILLIS = 120_000;

    private final SimCluster cluster;
    private final SimClock clock;
    private final World world;
    private final Administrator administrator;
    private final boolean changesTopics;
    private boolean expires;

    private ShareSimulation(SimCluster cluster, boolean changesTopics) {
        this.cluster = cluster;
        this.changesTopics = changesTopics;
        clock = cluster.clock;
        world = new World(cluster);
        administrator = new Administrator(world);
        if (world.lacksMemory && clock.chance(0.7)) {
            cluster.shareLimits = new ShardLimits(400, 10, 10, 10, 1 << 20);
        }
    }

    public static Workload withTopicChanges(SimCluster cluster) {
        return new ShareSimulation(cluster, true);
    }

    public static Seeds seeds() {
        return new Seeds("thalweg.queues", cluster -> {
            if (cluster.clock.chance(0.15)) {
                cluster.clock.at(cluster.clock.between(0, 10_000), cluster.topics::publishUnchanged);
            }
            cluster.run(1, 10_000, List.of(new ShareSimulation(cluster, false)));
        });
    }

    /** Runs in which retention also wants to remove unfinished jobs. */
    static Seeds seedsWithRetention() {
        return new Seeds("thalweg.queues", cluster -> {
            var simulation = new ShareSimulation(cluster, false);
            simulation.expires = true;
            cluster.run(1, 10_000, List.of(simulation));
        });
    }

    @Override
    public void start() {
        for (int index = 0; index < BROKERS; index++) {
            world.brokers.add(new QueueBroker(world, index));
        }
        administrator.setUp();
        if (!cluster.isFaulty()) {
            return;
        }
        for (int count = 2 + clock.pick(10); count > 0; count--) {
            clock.in(clock.between(0, 1_000), () -> anyPartition().change(ModelLog::append));
        }
        cluster.schedule(1, 20, () -> anyPartition().change(ModelLog::append));
        cluster.schedule(0.25, 3, () -> anyPartition().change(ModelLog::trim));
        cluster.schedule(0.2, 3, () -> anyPartition().change(ModelLog::compactOneBatch));
        cluster.schedule(0.8, 6, () -> anyPartition().failOver());
        cluster.schedule(0.5, 3, () -> restart(anyPartition().leader()));
        cluster.schedule(0.7, 5, () -> cluster.any(anyPartition().workers).stop(clock.chance(0.5)));
        cluster.schedule(0.3, 3, () -> anyPartition().leader().setClock());
        cluster.schedule(0.5, 6, () -> anyPartition().forgeReceipts());
        administrator.scheduleQueueChanges();
        if (expires) {
            cluster.schedule(1, 4, () -> anyPartition().expire());
        }
        if (changesTopics) {
            administrator.scheduleTopicChanges();
        }
    }

    private ModelPartition anyPartition() {
        return cluster.any(world.partitions);
    }

    private void restart(QueueBroker broker) {
        broker.stop(clock.chance(0.5));
        int index = world.brokers.indexOf(broker);
        world.brokers.set(index, new QueueBroker(world, index));
        world.partitions.stream()
                .filter(partition -> partition.leader().equals(broker))
                .forEach(ModelPartition::failOver);
    }

    @Override
    public void finish() {
        cluster.runFor(World.MAX_LATE_MILLIS);
        ShareSettings settings = ShareSettingCatalogue.parse(
                world.ask("describe", Administrator::describe).storedSettings());
        for (ModelPartition partition : world.partitions) {
            cluster.await("L7", () -> "no receive succeeds", SETTLE_MILLIS, partition.oracle::hasStarted);
        }
        boolean mayStall = settings.scheduled() && world.lacksMemory;
        if (administrator.hasBrokenDeadLetterTopic(settings) && !mayStall) {
            awaitDiagnosis(settings);
        }
        administrator.repairDeadLetterTopic();
        if (!mayStall) {
            awaitJobs(settings);
            if (world.settings.alwaysScheduled) {
                world.partitions.forEach(partition -> partition.oracle.checkScheduled(partition.scheduled()));
            }
        }
        if (settings.scheduled()) {
            if (clock.chance(0.5)) {
                clock.note("all jobs become due");
                world.skippedMillis = 2 * ModelLog.DISTANT_MILLIS;
            } else {
                settings = ShareSettingCatalogue.parse(cluster.ask(
                        "alter", done -> administrator.alter(ShareSettingCatalogue.SCHEDULE, "none", done)));
            }
            awaitJobs(settings);
        }
        for (ModelPartition partition : world.partitions) {
            cluster.await(
                    "L7",
                    () -> "the backlog stays at " + partition.figures(),
                    SETTLE_MILLIS,
                    () -> partition.figures().backlog() == 0);
        }
        cluster.runFor(2_000);
        checkStoredStates();
    }

    private long retentionMillis() {
        return Objects.requireNonNull(cluster.topics.image().topic(TOPIC))
                .config()
                .retentionMillis();
    }

    private void awaitDiagnosis(ShareSettings settings) {
        for (ModelPartition partition : world.partitions) {
            cluster.await(
                    "A2",
                    () -> "jobs wait without a reported cause: " + partition.figures(),
                    SETTLE_MILLIS,
                    () -> partition.oracle.firstOverdue(settings, retentionMillis()) == null
                            || !partition.figures().diagnosis().problem().isEmpty());
        }
    }

    /** Asks no leader before the deadline, because a request could make up for a missing wake-up. */
    private void awaitJobs(ShareSettings settings) {

        long deadline = clock.now() + SETTLE_MILLIS;
        for (ModelPartition partition : world.partitions) {
            ModelLog.Job job;
            while ((job = partition.oracle.firstOverdue(settings, retentionMillis())) != null) {
                if (clock.now() > deadline) {
                    ShareFigures figures = partition.figures();
                    String subject =
                            job + " of partition " + partition.key.partition().index();
                    throw figures.startOffset() > job.offset()
                            ? new Violation("Q1", subject + " was lost: " + figures)
                            : new Violation("L7", subject + " stays unfinished: " + figures);
                }
                cluster.runFor(1_000);
            }
        }
    }

    /** New processes see only what was stored: no unfinished record, and no row but the totals and a filter. */
    private void checkStoredStates() {
        world.partitions.forEach(partition -> partition.workers.forEach(ModelWorker::retire));
        List.copyOf(world.brokers).forEach(this::restart);
        world.coordinator().replaceLeader();
        for (ModelPartition partition : world.partitions) {
            ShareFigures figures = partition.figures();
            if (figures.backlog() > 0) {
                throw new Violation("Q2", "the stored state is unfinished: " + figures);
            }
            world.reachIf(figures.dropped() > 0, Situation.DROPPED);
            world.reachIf(figures.expired() > 0, Situation.EXPIRED);
            ShareState state = world.ask("take-over", (shard, now) -> shard.takeOver(partition.key, Long.MAX_VALUE));
            if (state.pages().size() > (partition.oracle.hasFilter() ? 2 : 1)) {
                throw new Violation(
                        "B2", "rows remain for the pages " + state.pages().keySet());
            }
        }
    }
}
