package io.thalweg.broker.simulation;

import static io.thalweg.broker.simulation.Oracle.require;

import io.thalweg.broker.runtime.tier.PassTime;
import io.thalweg.broker.runtime.tier.TierSweeper;
import io.thalweg.broker.simulation.RareEvents.Kind;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/** Adds tiering to a run: enables it under load, deletes a topic, and requires that the bucket comes to rest. */
final class SimTiering {
    private static final UUID TIER_ID = new UUID(5, 5);
    static final TierKeys KEYS = new TierKeys(TIER_ID.toString());

    private static final long WALL_START = 100_000_000;
    private static final long QUIET_MILLIS = 600;
    private static final int MAX_ROUNDS = 30;

    private final Simulation simulation;
    private final SimClock clock;
    private final TierPlan plan;
    private final TierOracle oracle;
    private final SimBucket bucket;
    private final SimTierLoad load;
    private final long attachWithinMillis;
    private final Map<BrokerId, SimTierNode> nodes = new TreeMap<>();
    private long restingSince = Long.MAX_VALUE;
    private long skippedMillis;

    /** @param attachWithinMillis when a topic is attached; 0 for never */
    SimTiering(Simulation simulation, long attachWithinMillis) {
        this.attachWithinMillis = attachWithinMillis;
        this.simulation = simulation;
        this.clock = simulation.clock();
        this.plan = TierPlan.draw(clock);
        this.oracle = new TierOracle(simulation, this);
        this.bucket = new SimBucket(clock, plan, oracle::onDelete);
        this.load = new SimTierLoad(simulation, oracle);
        clock.note("%s", plan);
    }

    void start() {
        SimMetadata metadata = simulation.metadata();
        clock.in(clock.chance(0.7) ? 0 : clock.between(0, 1_500), this::enable);
        if (!plan.stableBrokers() && clock.chance(0.4)) {
            TopicId topic = new TopicId(new UUID(99, 3));
            Partition like = metadata.image().partitions().iterator().next();
            metadata.apply(new Command.CreateTopic(
                    topic, "scratch", false, simulation.topicConfig("fsync"), List.of(like.replicas())));
            clock.in(clock.between(500, simulation.plan().chaosMillis()), () -> {
                simulation
                        .rare()
                        .seen(
                                Kind.TIERED_TOPIC_DELETED,
                                metadata.image().partitions().stream()
                                        .anyMatch(each -> each.id().topic().equals(topic)
                                                && !each.tier().isEmpty()));
                metadata.apply(new Command.DeleteTopic(topic));
            });
        }
        tick();
    }

    private void enable() {
        Command command = new TierChange.Enable(new TierLocation("s3://bucket/path", "", ""), TIER_ID).command();
        CommandReply reply = simulation.metadata().apply(command);
        require(reply.accepted(), "L", reply::toString);
        if (attachWithinMillis > 0) {
            clock.in(clock.between(0, attachWithinMillis - 1), new SimOrigin(simulation, this)::attach);
        }
    }

    private void tick() {
        nodes.values().removeIf(node -> !node.isAlive());
        for (SimBroker broker : simulation.brokers()) {
            if (broker.up()) {
                nodes.computeIfAbsent(broker.id(), unused -> new SimTierNode(simulation, this, broker))
                        .tick();
            }
        }
        clock.in(TierPlan.PASS_MILLIS, this::tick);
    }

    /** Ends the faults of the bucket. The cluster has become healthy despite them. */
    void rest() {
        bucket.heal();
        restingSince = clock.now();
        simulation.runUntil(clock.now() + SimBucket.LATE_MILLIS);
        List<String> complaints = settle();
        for (int round = 0; round < MAX_ROUNDS && !complaints.isEmpty(); round++) {
            // Only a lost leader or a late request may leave an object for the periodic sweep.
            skippedMillis += plan.stableBrokers() || oracle.garbage().isEmpty()
                    ? 0
                    : TierSweeper.PERIOD_PASSES * TierPlan.PASS_MILLIS;
            complaints = settle();
        }
        require(complaints.isEmpty(), "T7", complaints::toString);
    }

    private List<String> settle() {
        int requests = bucket.countedRequests();
        simulation.runUntil(clock.now() + QUIET_MILLIS);
        List<String> complaints = oracle.garbage();
        if (bucket.countedRequests() > requests) {
            complaints.add("an idle cluster makes requests");
        }
        for (SimTierNode node : nodes.values()) {
            if (node.figures().failingMillis() > 0) {
                complaints.add(node.figures().toString());
            }
        }
        return complaints;
    }

    /** The wall clock stops at rest, so that retention does not empty the bucket. */
    PassTime time() {
        long wallMillis = WALL_START + Math.min(clock.now(), restingSince);
        return new PassTime(
                clock.now() + skippedMillis,
                wallMillis,
                wallMillis + Duration.ofHours(1).toMillis());
    }

    boolean isResting() {
        return clock.now() >= restingSince;
    }

    TierPlan plan() {
        return plan;
    }

    TierOracle oracle() {
        return oracle;
    }

    SimBucket bucket() {
        return bucket;
    }

    SimTierLoad load() {
        return load;
    }
}
