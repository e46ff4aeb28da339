package io.thalweg.metadata.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.Degradation.Cause;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RestartKind;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DemotionTest {
    private final ClusterFixture cluster = new ClusterFixture();

    @BeforeEach
    void startThreeBrokers() {
        IntStream.rangeClosed(1, 3).forEach(id -> start(id, 1));
    }

    private void start(int id, long incarnation) {
        cluster.accept(AccessFixture.register(
                ClusterFixture.registration(id, incarnation, RestartKind.LOSSY, 0, 0),
                FeatureLevel.DEMOTION,
                BrokerSecurity.NONE));
        cluster.activate(id);
    }

    private Command mark(int id, Cause cause) {
        return new Command.DegradeBroker(
                new BrokerId(id), cause, "", cluster.image().index());
    }

    @Test
    void shouldRemoveAFollowerAtOnceAndALeaderWithTheSecondCommand() {
        Partition led = cluster.createTopic("led", 2, 1, 2, 3);
        Partition followed = cluster.createTopic("followed", 2, 2, 1, 3);

        cluster.accept(mark(1, Cause.SLOW_DISK));
        assertThat(cluster.holders(followed)).containsExactly(2, 3);
        assertThat(cluster.leader(led)).isEqualTo(1);

        cluster.accept(new Command.MoveLeaders(cluster.identity(1)));
        assertThat(cluster.holders(led)).containsExactly(2, 3);
        assertThat(cluster.leader(led)).isEqualTo(2);
    }

    @Test
    void shouldKeepTwoHoldersAndTheMinimumOfTheTopic() {
        Partition single = cluster.createTopic("single", 1, 1);
        Partition pair = cluster.createTopic("pair", 1, 1, 2);
        Partition strict = cluster.createTopic("strict", 3, 1, 2, 3);

        cluster.accept(mark(1, Cause.STALLED_DISK));
        cluster.accept(new Command.MoveLeaders(cluster.identity(1)));

        assertThat(cluster.now(single)).isEqualTo(single);
        assertThat(cluster.holders(pair)).containsExactly(1, 2);
        assertThat(cluster.holders(strict)).containsExactly(1, 2, 3);
        assertThat(cluster.leader(strict)).isEqualTo(2);
    }

    @Test
    void shouldNotRelyOnABrokerThatIsShuttingDown() {
        Partition partition = cluster.createTopic("orders", 2, 3, 2, 1);
        cluster.accept(new Command.StopBroker(cluster.identity(2)));

        cluster.accept(mark(1, Cause.SLOW_DISK));

        assertThat(cluster.holders(partition)).containsExactly(3, 2, 1);
    }

    @Test
    void shouldElectADegradedBrokerOnlyAfterADrainingOne() {
        Partition partition = cluster.createTopic("orders", 3, 1, 2, 3);
        cluster.accept(mark(2, Cause.SLOW_DISK));
        cluster.accept(new Command.DrainBroker(new BrokerId(3), true));

        cluster.fence(1);
        assertThat(cluster.leader(partition)).isEqualTo(3);

        cluster.fence(3);
        assertThat(cluster.leader(partition)).isEqualTo(2);
    }

    @Test
    void shouldRejectALateDuplicate() {
        Command demote = mark(1, Cause.OPERATOR);
        cluster.accept(demote);
        cluster.accept(demote);
        cluster.accept(mark(1, Cause.NONE));

        assertThat(cluster.reject(demote)).isEqualTo(RejectionReason.STALE_VERSION);
    }

    @Test
    void shouldKeepOnlyTheMarkOfAnOperatorAcrossARestart() {
        cluster.accept(mark(1, Cause.OPERATOR));
        cluster.accept(mark(1, Cause.SLOW_DISK));
        cluster.accept(mark(2, Cause.SLOW_DISK));

        start(1, 2);
        start(2, 2);

        assertThat(cluster.broker(1).degradation().cause()).isEqualTo(Cause.OPERATOR);
        assertThat(cluster.broker(2).degraded()).isFalse();
    }

    @Test
    void shouldNeedItsFeatureLevel() {
        assertThat(ClusterFixture.withBrokers(3).reject(mark(1, Cause.OPERATOR)))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
    }
}
