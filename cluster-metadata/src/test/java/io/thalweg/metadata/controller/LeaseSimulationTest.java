package io.thalweg.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.StorageSequences;
import io.thalweg.metadata.model.Vitals;
import io.thalweg.metadata.quorum.AppliedEntry;
import io.thalweg.metadata.quorum.AppliedLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs metadata leaders with slow commits, late heartbeats and failovers. No fenced broker may hold a lease. */
final class LeaseSimulationTest {

    private static final Supervision DEFAULTS = Supervision.of(2_000, false, 200, 0);
    private static final long STEP_MILLIS = 100;

    @ParameterizedTest
    @CsvSource({"3000, 0, true", "0, 2500, true", "3000, 2500, true", "3000, 0, false"})
    void shouldKeepTheLeasesOfHealthyBrokers(long commitMillis, long responseMillis, boolean starved) {
        World world = new World(DEFAULTS);
        world.commitMillis = commitMillis;
        world.nodes.forEach(node -> {
            node.responseMillis = responseMillis;
            node.starved = starved;
        });
        world.pass(12_000);

        while (world.now < 40_000) {
            world.pass(STEP_MILLIS);
            assertThat(world.nodes).as("at %s ms", world.now).allMatch(node -> node.leasedUntil > world.now);
        }
    }

    @Test
    void shouldExtendNoLeaseWithAnExplicitTimeout() {
        World world = new World(Supervision.of(2_000, true, 200, 0));
        world.nodes.forEach(node -> node.starved = true);

        world.pass(5_000);

        assertThat(world.lastListed()).isEmpty();
        assertThat(world.nodes).allMatch(node -> node.leasedUntil < world.now + 2_000);
    }

    @Test
    void shouldDelayTheFencingOfNoOtherBrokerAndEndWithTheStarvation() {
        World world = new World(DEFAULTS);
        world.nodes.get(0).starved = true;
        world.pass(2_000);
        world.failOver(0, false);
        world.pass(1_000);

        world.nodes.get(2).cut = true;
        world.pass(2_200);
        assertThat(world.broker(world.nodes.get(2)).active()).isFalse();
        assertThat(world.lastListed()).containsExactly(new BrokerId(1));

        world.nodes.get(0).starved = false;
        world.pass(10_000);
        assertThat(world.lastListed()).isEmpty();
    }

    @Test
    void shouldExtendNoLeaseOnATickThatTheNextLeaderMayLack() {
        World world = new World(DEFAULTS);
        Node node = world.nodes.get(2);
        world.pass(1_000);
        world.commitMillis = 1_000;
        node.starved = true;
        world.pass(900);

        node.cut = true;
        world.failOver(0, false);
        world.pass(3_500);

        assertThat(world.broker(node).active()).isFalse();
    }

    @Test
    void shouldMoveNoLeadersWhileAnInheritedLeaseMayHold() {
        var start = new TermStart(1, 2, 0, 0, 0, List.of(new BrokerId(2)));
        Leases leases = new LeaderDuties(DEFAULTS, start).leases();

        assertThat(leases.revoke(new BrokerId(2), 0)).isFalse();
        assertThat(leases.revoke(new BrokerId(2), 9_999)).isFalse();
        assertThat(leases.revoke(new BrokerId(2), 10_000)).isTrue();
    }

    @Test
    void shouldFenceNoBrokerThatHoldsALease() {
        int fenced = 0;
        int extended = 0;
        for (int seed = 1; seed <= 60; seed++) {
            World world = new World(DEFAULTS);
            world.name = "seed " + seed;
            Random random = new Random(seed);
            while (world.now < 200_000) {
                disturb(world, random);
                world.pass(STEP_MILLIS * (1 + random.nextInt(15)));
            }
            fenced += world.fenced;
            extended += world.extended;
        }
        assertThat(fenced).isGreaterThan(100);
        assertThat(extended).isGreaterThan(1_000);
    }

    private static void disturb(World world, Random random) {
        Node node = world.nodes.get(random.nextInt(world.nodes.size()));
        switch (random.nextInt(8)) {
            case 0 -> world.commitMillis = random.nextInt(3) == 0 ? random.nextInt(5_000) : 0;
            case 1 -> node.responseMillis = random.nextInt(3) == 0 ? random.nextInt(3_000) : 0;
            case 2, 3 -> node.starved = random.nextBoolean();
            case 4, 5 -> node.cut = random.nextBoolean();
            case 6 -> world.failOver(random.nextInt(world.leader.log.size() + 1), random.nextInt(4) == 0);
            default -> world.now += random.nextInt(4) == 0 ? STEP_MILLIS * random.nextInt(30) : 0;
        }
    }

    private record Proposal(Command command, long dueMillis) {}

    private record Response(Leases.Grant grant, long sentMillis) {}

    private record Leader(LeaderDuties duties, Deque<Proposal> log) {}

    private static final class Node {
        private final BrokerIdentity identity;
        private final Deque<Response> responses = new ArrayDeque<>();
        private boolean starved;
        /** Reaches no current leader, but still the one that it has a session with if that has been replaced. */
        private boolean cut;

        private long responseMillis;
        private long leasedUntil;

        Node(BrokerIdentity identity) {
            this.identity = identity;
        }
    }

    private static final class World {
        private final LeaderFixture cluster = new LeaderFixture();
        private final List<Node> nodes = new ArrayList<>();
        private final Supervision settings;
        private final AppliedLog applied;
        private Leader leader;
        /** The previous leader, which does not know that it was replaced, and commits nothing. */
        private Leader deposed;

        private String name = "";
        private long commitMillis;
        private long now;
        private int fenced;
        private int extended;

        World(Supervision settings) {
            this.settings = settings;
            for (int id = 1; id <= 3; id++) {
                nodes.add(new Node(cluster.activated(id)));
            }
            applied = new AppliedLog(cluster.image);
            apply(new Command.Tick(0, List.of()));
            leader = elect();
            deposed = leader;
        }

        /** @param kept how many uncommitted commands the successor has */
        void failOver(int kept, boolean fromSnapshot) {
            leader.log.stream().limit(kept).forEach(proposal -> apply(proposal.command()));
            if (fromSnapshot) {
                applied.restart(cluster.image);
            }
            deposed = leader;
            leader = elect();
        }

        private Leader elect() {
            var start =
                    new TermStart(1, 3, now, now, applied.index(), LeaseExtensions.inheritedFrom(applied, settings));
            return new Leader(new LeaderDuties(settings, start), new ArrayDeque<>());
        }

        void pass(long millis) {
            for (long end = now + millis; now < end; now += STEP_MILLIS) {
                nodes.forEach(this::heartbeat);
                leader.duties
                        .due(cluster.image, now, now)
                        .forEach(command -> leader.log.add(new Proposal(command, now)));
                while (!leader.log.isEmpty() && now - leader.log.peek().dueMillis() >= commitMillis) {
                    Proposal next = leader.log.remove();
                    apply(next.command());
                    leader.duties.committed(next.command(), next.dueMillis(), cluster.image.index());
                }
            }
        }

        private void heartbeat(Node node) {
            if (!node.cut || !deposed.equals(leader)) {
                LeaderDuties duties = node.cut ? deposed.duties : leader.duties;
                long index = cluster.image.index();
                duties.opened(node.identity, now);
                duties.sessions().heartbeat(node.identity, index, new StorageSequences(0, 0), now);
                duties.sessions().measured(node.identity, new Vitals(0, Map.of(), node.starved));
                node.responses.add(new Response(duties.leases().renew(node.identity.id(), index, 0, now), now));
            }
            while (!node.responses.isEmpty() && now - node.responses.peek().sentMillis() >= node.responseMillis) {
                Response response = node.responses.remove();
                long millis = response.grant().millis();
                // Any response may be the last that the broker receives, and its clock may be a tenth slower.
                node.leasedUntil = Math.max(node.leasedUntil, response.sentMillis() + millis * 10 / 9);
                extended += millis > settings.sessionMillis() ? 1 : 0;
            }
        }

        private void apply(Command proposed) {
            Command command = CommandCodec.decode(CommandCodec.toProto(proposed));
            List<Node> active =
                    nodes.stream().filter(node -> broker(node).active()).toList();
            cluster.apply(command);
            applied.add(new AppliedEntry(cluster.image.index(), command, 1), cluster.image);
            for (Node node : active) {
                if (!broker(node).active()) {
                    fenced++;
                    assertThat(node.leasedUntil)
                            .as("%s: the lease of fenced broker %s", name, node.identity)
                            .isLessThanOrEqualTo(now);
                }
            }
        }

        Broker broker(Node node) {
            return Objects.requireNonNull(cluster.image.broker(node.identity.id()));
        }

        List<BrokerId> lastListed() {
            return Objects.requireNonNull(applied.lastTick()).extendedLeases();
        }
    }
}
