package io.thalweg.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.StoragePosition;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.StorageSequences;
import io.thalweg.metadata.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class LeaderDutiesTest {

    private static final long SESSION = 6_000;
    private static final StorageSequences NOTHING = new StorageSequences(0, 0);

    private long lastMillis;
    private final LeaderFixture cluster = new LeaderFixture();

    /** A leader since time 0, whose tick of that time is done. */
    private LeaderDuties leader() {
        LeaderDuties duties = new LeaderDuties(
                Supervision.of(SESSION, true, 200, 0), new TermStart(1, 0, 0, 0, cluster.image.index()));
        duties.due(cluster.image, 0, 0);
        return duties;
    }

    private List<Command> due(LeaderDuties duties, long nowMillis) {
        for (long between = lastMillis; between < nowMillis; between += SESSION / 10) {
            duties.due(cluster.image, between, 0);
        }
        lastMillis = nowMillis;
        return duties.due(cluster.image, nowMillis, 0).stream()
                .filter(command -> !(command instanceof Command.Tick))
                .toList();
    }

    @Test
    void shouldActivateABrokerThatHasSeenItsRegistration() {
        BrokerIdentity broker = cluster.register(1);
        LeaderDuties duties = leader();
        duties.opened(broker, 0);

        duties.sessions().heartbeat(broker, broker.epoch().value() - 1, NOTHING, 10);
        assertThat(due(duties, 10)).isEmpty();
        duties.sessions().heartbeat(broker, broker.epoch().value(), NOTHING, 20);

        assertThat(due(duties, 20)).containsExactly(new Command.ActivateBroker(broker));
    }

    @Test
    void shouldFenceABrokerThatIsSilentForASession() {
        BrokerIdentity broker = cluster.activated(1);
        LeaderDuties duties = leader();
        duties.opened(broker, 100);

        assertThat(due(duties, 100 + SESSION - 1)).isEmpty();
        assertThat(due(duties, 100 + SESSION)).containsExactly(new Command.FenceBrokers(List.of(broker)));
    }

    @Test
    void shouldGiveEveryBrokerAWholeSessionWhenItBecomesLeader() {
        BrokerIdentity broker = cluster.activated(1);
        LeaderDuties duties = new LeaderDuties(
                Supervision.of(SESSION, true, 200, 0), new TermStart(1, 0, 50_000, 50_000, cluster.image.index()));
        lastMillis = 50_000;

        assertThat(due(duties, 50_000 + SESSION - 1)).isEmpty();
        assertThat(due(duties, 50_000 + SESSION)).containsExactly(new Command.FenceBrokers(List.of(broker)));
    }

    @Test
    void shouldFenceNobodyForAPauseOfItsOwnProcess() {
        BrokerIdentity broker = cluster.activated(1);
        LeaderDuties duties = leader();
        duties.opened(broker, 0);

        lastMillis = 10 * SESSION;
        assertThat(due(duties, 10 * SESSION)).isEmpty();
        duties.due(cluster.image, 10 * SESSION, 0);

        assertThat(due(duties, 11 * SESSION - 1)).isEmpty();
        assertThat(due(duties, 11 * SESSION)).containsExactly(new Command.FenceBrokers(List.of(broker)));
    }

    @Test
    void shouldFenceADeadBrokerAtOnceAndNotForABrokenStream() {
        BrokerIdentity broken = cluster.activated(1);
        BrokerIdentity dead = cluster.activated(2);
        LeaderDuties duties = leader();
        duties.opened(broken, 0);
        duties.opened(dead, 0);

        duties.sessions().broken(broken);
        duties.sessions().broken(dead);
        duties.provenDead(dead);

        assertThat(due(duties, 1)).containsExactly(new Command.FenceBrokers(List.of(dead)));
        assertThat(duties.unheard(cluster.image).stream().map(Broker::identity)).containsExactly(broken);
    }

    @Test
    void shouldActivateAFencedBrokerAgainOnlyAfterItHasSeenTheFencing() {
        BrokerIdentity broker = cluster.activated(1);
        LeaderDuties duties = leader();
        duties.opened(broker, 0);
        cluster.apply(new Command.FenceBrokers(List.of(broker)));
        long fencedAt = cluster.image.index();
        duties.sessions().fenced(broker, fencedAt);

        duties.sessions().heartbeat(broker, fencedAt - 1, NOTHING, 10);
        assertThat(due(duties, 10)).isEmpty();
        duties.sessions().heartbeat(broker, fencedAt, NOTHING, 20);

        assertThat(due(duties, 20)).containsExactly(new Command.ActivateBroker(broker));
    }

    @Test
    void shouldIgnoreTheSessionOfAnEarlierLife() {
        BrokerIdentity old = new BrokerIdentity(cluster.register(1).id(), new BrokerEpoch(77));
        LeaderDuties duties = leader();
        duties.opened(old, 0);
        duties.sessions().heartbeat(old, 1_000, NOTHING, 10);

        assertThat(due(duties, 10)).isEmpty();
    }

    @Test
    void shouldForgetATopicWhenManyFollowAndItsBrokersHaveActedOnTheDeletion() {
        BrokerIdentity broker = cluster.activated(1);
        TopicId topic = cluster.topic("orders", broker);
        cluster.apply(new Command.DeleteTopic(topic));
        LeaderDuties duties = leader();
        duties.opened(broker, 0);
        duties.sessions().heartbeat(broker, cluster.image.index(), NOTHING, 1);
        assertThat(forgotten(duties, 1)).as("its name is remembered").isEmpty();

        long deletedIndex = cluster.image.index();
        var large = new TopicId(new UUID(4, 4));
        var replicas = Collections.nCopies(LeaderDuties.REMEMBERED_PARTITIONS, List.of(broker.id()));
        cluster.apply(new Command.CreateTopic(large, "large", false, Map.of("min.insync.replicas", "1"), replicas));
        cluster.apply(new Command.DeleteTopic(large));
        duties = leader();
        duties.opened(broker, 0);
        duties.sessions().heartbeat(broker, deletedIndex - 1, NOTHING, 1);
        assertThat(forgotten(duties, 1)).isEmpty();
        duties.sessions().heartbeat(broker, cluster.image.index(), NOTHING, 2);

        assertThat(forgotten(duties, 2)).containsExactly(new Command.ForgetTopic(topic));
    }

    private List<Command> forgotten(LeaderDuties duties, int tick) {
        return duties.due(cluster.image, tick * SESSION / 5, 0).stream()
                .filter(Command.ForgetTopic.class::isInstance)
                .toList();
    }

    @Test
    void shouldTickWithTimeAndStoragePositions() {
        BrokerIdentity broker = cluster.activated(1);
        LeaderDuties duties = leader();
        duties.opened(broker, 0);
        duties.sessions().heartbeat(broker, 0, new StorageSequences(3, 5), 10);

        assertThat(duties.due(cluster.image, 799, 123)).isEmpty();
        assertThat(duties.due(cluster.image, 800, 123))
                .containsExactly(
                        new Command.Tick(123, List.of(new StoragePosition(broker, new StorageSequences(3, 5)))));
        assertThat(duties.due(cluster.image, 801, 124)).isEmpty();
    }

    @Test
    void shouldSubmitOnlyAConfirmedDigestAfterEnoughEntries() {
        LeaderDuties duties = leader();
        for (int i = 0; i < LeaderDuties.DIGEST_GAP; i++) {
            cluster.apply(new Command.Barrier());
        }

        Command.Digest digest = new Command.Digest(cluster.image.index(), cluster.image.digest());

        assertThat(duties.due(cluster.image, 1, 0)).isEmpty();
        duties.setConfirmedDigest(digest);
        assertThat(duties.due(cluster.image, 1, 0)).containsExactly(digest);
        assertThat(duties.due(cluster.image, 2, 0)).isEmpty();
    }

    @Test
    void shouldCountAChangeAsServedWhenTheActiveLeadersActedOnIt() {
        BrokerIdentity active = cluster.activated(1);
        BrokerIdentity fenced = cluster.register(2);
        LeaderDuties duties = leader();
        duties.opened(active, 0);
        long index = cluster.image.index();
        Set<BrokerId> both = Set.of(active.id(), fenced.id());

        assertThat(duties.served(cluster.image, both, index)).isFalse();
        duties.sessions().heartbeat(active, index, NOTHING, 1);

        assertThat(duties.served(cluster.image, both, index)).isTrue();
    }
}
