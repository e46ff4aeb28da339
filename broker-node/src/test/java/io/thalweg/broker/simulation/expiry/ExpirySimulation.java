package io.thalweg.broker.simulation.expiry;

import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.runtime.group.MemberStream;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.CoordinatorLog;
import io.thalweg.broker.simulation.coordinator.CoordinatorProcess;
import io.thalweg.broker.simulation.coordinator.Seeds;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import io.thalweg.broker.simulation.coordinator.SimTopics;
import io.thalweg.broker.simulation.coordinator.Workload;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.TopicNames;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;

/**
 * Groups commit at intervals around the retention, while coordinators fail and their clocks jump.
 *
 * <ul>
 *   <li>G4: a group loses its offsets only without a member, and a whole retention after its last commit and after
 *       expiry was enabled. No row of an idle time is written before that.
 *   <li>L10: unused groups expire and leave no row, even if every term is shorter than the retention.
 * </ul>
 */
final class ExpirySimulation implements Workload {
    private static final long RETENTION_MILLIS = 8_000;
    private static final long FAULTY_MILLIS = 40_000;

    /** A coordinator cannot tell this much of a jump from a late tick. */
    private static final long JUMP_ERROR_MILLIS = 1_500;

    private static final PartitionId ORDERS = new PartitionId(new TopicId(new UUID(2, 1)), 0);
    private static final String WITH_MEMBER = "group-0";

    /** What prevents expiry at first. */
    private enum Obstacle {
        NONE,
        SETTING,
        STANDBY
    }

    enum Situation {
        EXPIRED_UNDER_FAULTS,
        USED_AFTER_CHECKPOINT,
        CLOCK_JUMPED
    }

    private final SimCluster cluster;
    private final SimClock clock;
    private final Obstacle obstacle;

    /** When the last confirmed commit of each group was sent, on the clock of {@link #now}. */
    private final Map<String, Long> usedMillis = new HashMap<>();

    private final Set<String> withOffsets = new TreeSet<>();
    private final Set<String> withIdleTime = new TreeSet<>();
    private long enabledMillis = Long.MAX_VALUE;
    private long jumpErrorMillis;
    private boolean joined;

    private ExpirySimulation(SimCluster cluster) {
        this.cluster = cluster;
        clock = cluster.clock;
        obstacle = cluster.any(List.of(Obstacle.NONE, Obstacle.SETTING, Obstacle.STANDBY, Obstacle.STANDBY));
        if (obstacle == Obstacle.STANDBY) {
            create(2, TopicNames.MIRROR_REGISTER);
        }
        create(1, "orders");
        // During a rolling change, some brokers have the setting and others do not.
        cluster.offsetsRetention = () -> Optional.of(Duration.ofMillis(RETENTION_MILLIS))
                .filter(set -> obstacle != Obstacle.SETTING
                        || (enabledMillis <= now() && (!cluster.isFaulty() || clock.chance(0.7))));
    }

    static Seeds seeds() {
        return new Seeds(
                "thalweg.expiry", cluster -> cluster.run(1, FAULTY_MILLIS, List.of(new ExpirySimulation(cluster))));
    }

    private void create(int id, String name) {
        if (!cluster.topics.apply(SimTopics.creation(new TopicId(new UUID(2, id)), name, 1, Map.of()))) {
            throw new IllegalStateException("topic " + name + " was rejected");
        }
    }

    private CoordinatorLog coordinator() {
        return cluster.shards.get(0);
    }

    private long now() {
        return clock.now() + jumpErrorMillis;
    }

    @Override
    public void start() {
        coordinator().observe(this::check);
        if (obstacle == Obstacle.NONE) {
            enable();
        } else {
            clock.in(clock.between(0, FAULTY_MILLIS / 2), this::enable);
        }
        for (int index = 0; index < 6; index++) {
            commit("group-" + index);
        }
        clock.in(clock.between(0, FAULTY_MILLIS / 2), this::join);
        cluster.schedule(0.5, 2, () -> {
            coordinator().leader().advanceClock(10 * RETENTION_MILLIS);
            jumpErrorMillis += JUMP_ERROR_MILLIS;
            cluster.reachIf(!withOffsets.isEmpty(), Situation.CLOCK_JUMPED);
        });
    }

    private void enable() {
        enabledMillis = now();
        if (obstacle == Obstacle.STANDBY) {
            create(3, TopicNames.MIRROR_FENCE);
        }
    }

    private void commit(String group) {
        if (!cluster.isFaulty()) {
            return;
        }
        CoordinatorProcess process = coordinator().route();
        long sentMillis = now();
        cluster.reachIf(withIdleTime.contains(group), Situation.USED_AFTER_CHECKPOINT);
        process.groups.commit(
                new GroupId(group),
                null,
                0,
                0,
                Map.of(ORDERS, new CommittedOffset(7, -1, "")),
                process.listener("commit", done -> usedMillis.merge(group, sentMillis, Math::max), refusal -> {}));
        clock.in(clock.between(RETENTION_MILLIS / 4, 3 * RETENTION_MILLIS / 2), () -> commit(group));
    }

    /** The member never commits, and its session outlasts the run. */
    private void join() {
        if (joined) {
            return;
        }
        var origin = new MemberOrigin("client", "host", 300_000, "");
        var topics = TopicSubscription.toTopics(List.of("orders"));
        var request = new JoinRequest(new GroupId(WITH_MEMBER), "", "one", origin, topics, new MemberId("m" + now()));
        CoordinatorProcess process = coordinator().route();
        process.groups.join(request, process.groups.newConnection(), new MemberStream() {
            @Override
            public void joined(MemberId member, int heartbeatIntervalMillis) {
                joined = true;
            }

            @Override
            public void assigned(long memberEpoch, List<PartitionId> partitions) {}

            @Override
            public void ended(GroupRefusal reason) {}
        });
        clock.in(1_000, this::join);
    }

    private void check(RecordBatch batch) {
        if (batch.isControl()) {
            return;
        }
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                ByteBuffer key = walk.key();
                if (key != null) {
                    check(key.slice(), walk.hasValue());
                }
            }
        }
    }

    private void check(ByteBuffer key, boolean present) {
        boolean offset = key.get(0) == RowKind.OFFSET.code;
        if (!offset && key.get(0) != RowKind.GROUP_IDLE.code) {
            return;
        }
        String group =
                StandardCharsets.UTF_8.decode(key.slice(3, key.getShort(1))).toString();
        Set<String> rows = offset ? withOffsets : withIdleTime;
        if (present) {
            rows.add(group);
        } else {
            rows.remove(group);
        }
        if (!offset && enabledMillis > now()) {
            cluster.fail(new Violation("G4", group + " has an idle time despite the obstacle " + obstacle));
        } else if (offset && !present) {
            long unused = now() - Math.max(enabledMillis, usedMillis.getOrDefault(group, 0L));
            if (unused < RETENTION_MILLIS || (joined && group.equals(WITH_MEMBER))) {
                cluster.fail(new Violation("G4", group + " has expired " + unused + " ms after its last commit"));
            }
            cluster.reachIf(cluster.isFaulty(), Situation.EXPIRED_UNDER_FAULTS);
        }
    }

    @Override
    public void finish() {
        cluster.await("L10", () -> "the member has not joined", 20_000, () -> joined);
        for (int term = 0; term < 8; term++) {
            coordinator().failOver();
            cluster.runFor(RETENTION_MILLIS / 2);
        }
        withOffsets.remove(WITH_MEMBER);
        if (!withOffsets.isEmpty() || !withIdleTime.isEmpty()) {
            throw new Violation("L10", withOffsets + " still have offsets, and " + withIdleTime + " idle times");
        }
    }
}
