package io.thalweg.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * Five brokers, of which the first three vote, stop and start while the metadata leader changes and loses proposals.
 * Every leader has been started with {@code --upgrade}, even while old brokers run.
 */
final class UpgradeSimulationTest {

    private static final int SEEDS = 200;
    private static final int BROKERS = 5;
    private static final int VOTERS = 3;
    private static final Supervision SUPERVISION = Supervision.of(2_000, false, 200, 30_000);

    @Test
    void shouldRaiseTheLevelOnlyWhenNoOldBrokerServesOrVotes() {
        for (int seed = 0; seed < SEEDS; seed++) {
            int level = 1 + seed % 5;
            // Release 0.6.0 has run at every level.
            World world = new World(seed, level, seed % 2 == 0 ? level : 6);

            world.churn();
            world.settle();

            assertThat(world.level()).as("seed %s", seed).isEqualTo(FeatureLevel.OLDEST_SERVED);
            for (Broker broker : world.cluster.image.brokers()) {
                assertThat(broker.active())
                        .as("seed %s, broker %s", seed, broker.id())
                        .isEqualTo(world.running.containsKey(broker.id().value()));
            }
        }
    }

    @Test
    void shouldNeverProposeTheCommandInARollingUpgradeAtLevel6() {
        for (int seed = 0; seed < SEEDS / 10; seed++) {
            World world = new World(seed, 6, 6);

            world.churn();
            world.settle();

            assertThat(world.raises).as("seed %s", seed).isZero();
            assertThat(world.level()).isEqualTo(6);
        }
    }

    @Test
    void shouldFenceAnOldBrokerWhoseRegistrationOvertookTheCommand() {
        World world = new World(0, 5, 5);
        world.cluster.apply(new Command.RaiseFeatureLevel(6));

        for (int step = 0; step < 100; step++) {
            world.step();
        }

        assertThat(world.cluster.image.brokers()).noneMatch(Broker::active);
        world.start(1, 5);
        assertThat(world.running).doesNotContainKey(1);
    }

    @Test
    void shouldWaitForAFencedOldVoterThatHasNoSessionYet() {
        var cluster = new LeaderFixture();
        cluster.featureLevel = 5;
        var sessions = new SessionTable();
        sessions.voterResponded(cluster.register(1).id(), 0);

        assertThat(UpgradeDuty.due(cluster.image, sessions, 1_000)).isNull();
        assertThat(UpgradeDuty.due(cluster.image, sessions, 2_000)).isEqualTo(new Command.RaiseFeatureLevel(6));
    }

    @Test
    void shouldLeaveTheLevelOfANewClusterToItsFirstBroker() {
        assertThat(UpgradeDuty.due(new LeaderFixture().image, new SessionTable(), 0))
                .isNull();
    }

    @Test
    void shouldNeverLowerTheLevel() {
        World world = new World(0, 7, 7);

        world.cluster.apply(new Command.RaiseFeatureLevel(6));

        assertThat(world.level()).isEqualTo(7);
    }

    private static final class World {
        private final LeaderFixture cluster = new LeaderFixture();
        private final int seed;
        private final Random random;
        private final Deque<Command> uncommitted = new ArrayDeque<>();

        /** The level that each running broker supports. */
        private final Map<Integer, Integer> running = new TreeMap<>();

        private LeaderDuties duties;
        private long now;
        private int raises;

        World(int seed, int level, int release) {
            this.seed = seed;
            this.random = new Random(seed);
            cluster.featureLevel = level;
            cluster.register(1);
            cluster.featureLevel = release;
            for (int id = 1; id <= BROKERS; id++) {
                cluster.activated(id);
                running.put(id, release);
            }
            duties = newTerm();
        }

        int level() {
            return cluster.image.counters().featureLevel();
        }

        void churn() {
            for (int step = 0; step < 400; step++) {
                int id = 1 + random.nextInt(BROKERS);
                switch (random.nextInt(30)) {
                    case 0 -> stop(id);
                    case 1 -> start(id, FeatureLevel.SUPPORTED);
                    case 2 -> duties = newTerm();
                    default -> {}
                }
                step();
            }
        }

        /** Two voters run this version. The other brokers of earlier releases stay down. */
        void settle() {
            List.copyOf(running.keySet()).forEach(this::stop);
            start(1, FeatureLevel.SUPPORTED);
            start(2, FeatureLevel.SUPPORTED);
            for (int step = 0; step < 150; step++) {
                step();
            }
        }

        void start(int id, int release) {
            stop(id);
            cluster.featureLevel = release;
            var identity = cluster.register(id);
            if (broker(id).identity().equals(identity)) {
                running.put(id, release);
            }
        }

        private void stop(int id) {
            running.remove(id);
            duties.sessions().broken(broker(id).identity());
        }

        private LeaderDuties newTerm() {
            while (!uncommitted.isEmpty() && random.nextBoolean()) {
                commit();
            }
            uncommitted.clear();
            return new LeaderDuties(SUPERVISION, new TermStart(1, 0, now, now, cluster.image.index()));
        }

        void step() {
            now += 100;
            running.forEach(this::report);
            List<Command> due = new ArrayList<>(duties.due(cluster.image, now, now));
            Command raise = UpgradeDuty.due(cluster.image, duties.sessions(), now);
            if (raise != null) {
                raises++;
                assertThat(running.values()).as("seed %s", seed).doesNotContain(1, 2, 3, 4, 5, 6);
                due.add(raise);
            }
            due.stream().filter(command -> !uncommitted.contains(command)).forEach(uncommitted::add);
            while (!uncommitted.isEmpty() && random.nextInt(4) > 0) {
                commit();
            }
        }

        /** This version acts on no image below its level. */
        private void report(int id, int release) {
            Broker broker = broker(id);
            boolean acts = release < FeatureLevel.SUPPORTED || level() >= FeatureLevel.OLDEST_SERVED;
            duties.opened(broker.identity(), now);
            duties.sessions().heartbeat(broker.identity(), acts ? cluster.image.index() : 0, broker.storage(), now);
            if (id <= VOTERS) {
                duties.sessions().voterResponded(broker.id(), now);
            }
        }

        private void commit() {
            cluster.apply(CommandCodec.decodeCommitted(CommandCodec.encode(uncommitted.remove())));
        }

        private Broker broker(int id) {
            return Objects.requireNonNull(cluster.image.broker(new BrokerId(id)));
        }
    }
}
