package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.broker.replication.view.TierEnd;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The replica has led epoch 30 alone, and has committed five records of one producer. */
final class TierAlignmentTest {
    private static final long PRODUCER = 7;
    private static final long OTHER_CHAIN = 99;

    private final ReplicaFixture fixture = new ReplicaFixture();
    private final long[] chains = new long[6];
    private int attempts;

    @BeforeEach
    void commitRecords() {
        fixture.replica.allowDenseOffsets(true);
        fixture.settings(1, true);
        fixture.holders(1);
        fixture.view(1, 30);
        for (int i = 0; i < 5; i++) {
            chains[i + 1] = only(ReplicaAction.Append.class, fixture.append(PRODUCER, i))
                    .get(0)
                    .chainAfter();
        }
        fixture.store();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 3, 5, 8})
    void shouldQuarantineAndRestartALogThatDoesNotContinueTheTier(long end) {
        fixture.replica.onLogStart(2);
        fixture.tier(new TierEnd(end, OTHER_CHAIN, true, 0, false));

        assertThat(fixture.recovered(1, 40)).contains(new ReplicaAction.Quarantine(2, 5, 40));
        assertThat(only(ReplicaAction.Quarantine.class, fixture.view(1, 40))).isEmpty();
        assertThat(fixture.replica.role()).isEqualTo(ReplicaRole.IDLE);
        assertThat(fixture.replica.positions().logEnd()).isEqualTo(5);

        var request = new ReplicaAction.ReadTierProducers(40);
        assertThat(fixture.replica.onQuarantined()).contains(request);
        assertThat(fixture.view(1, 40)).doesNotContain(request);
        fixture.replica.onTierProducers(new ReplicaAction.ReadTierProducers(30), ProducerRows.NONE);
        assertThat(fixture.replica.role()).isEqualTo(ReplicaRole.IDLE);
        fixture.replica.onTierProducers(request, ProducerRows.NONE);
        fixture.store();

        assertThat(fixture.replica.role()).isEqualTo(ReplicaRole.LEADER);
        assertThat(fixture.replica.epochs()).containsExactly(new EpochOffset(40, end, OTHER_CHAIN));
        assertThat(only(ReplicaAction.RejectAppend.class, fixture.append(PRODUCER, 5)))
                .hasSize(1);
        assertThat(fixture.replica.positions().logEnd()).isEqualTo(end);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepALogThatContinuesTheTierOrWhoseTierHasExpired(boolean retained) {
        fixture.tier(new TierEnd(3, retained ? chains[3] : OTHER_CHAIN, retained, 0, false));

        fixture.recovered(1, 40);

        assertKeepsItsLogAs(ReplicaRole.LEADER_STARTING);
    }

    @Test
    void shouldStopIfTheQuarantineFails() {
        fixture.tier(new TierEnd(8, OTHER_CHAIN, true, 0, false));
        fixture.recovered(1, 40);

        fixture.replica.onQuarantineFailed("no space");

        assertKeepsItsLogAs(ReplicaRole.STOPPED);
    }

    @Test
    void shouldStopIfNoRecoveryExplainsTheMissingRecords() {
        fixture.tier(new TierEnd(8, OTHER_CHAIN, true, 0, false));

        fixture.view(1, 40);

        assertKeepsItsLogAs(ReplicaRole.STOPPED);
    }

    @Test
    void shouldSendOnlyTheTailAndTheProducersToAnEmptyFollower() {
        assertThat(follow(0)).containsExactly(LeaderMessage.Reset.of(new LeaderEpoch(30), ResetCause.WAIT_FOR_IMAGE));
        assertKeepsItsLogAs(ReplicaRole.LEADER);

        fixture.replica.onLogStart(fixture.replica.positions().requestedStart());

        assertThat(follow(0)).first().isInstanceOfSatisfying(LeaderMessage.Reset.class, reset -> {
            assertThat(reset.epochAtStart()).isEqualTo(new EpochOffset(30, 3, chains[3]));
            assertThat(reset.producerRows().rows()).hasSize(1);
        });
    }

    @Test
    void shouldSendTheWholeLogIfTheBucketDoesNotConfirmIt() {
        follow(0);

        fixture.time(30_000);

        assertThat(follow(0)).isNotEmpty().doesNotHaveAnyElementsOfTypes(LeaderMessage.Reset.class);
        assertKeepsItsLogAs(ReplicaRole.LEADER);
    }

    @Test
    void shouldReleaseNothingForAFollowerThatOnlyLags() {
        follow(1);

        assertThat(fixture.replica.positions().requestedStart()).isZero();
        assertKeepsItsLogAs(ReplicaRole.LEADER);
    }

    private List<LeaderMessage> follow(int end) {
        fixture.tier(new TierEnd(3, chains[3], true, 0, false));
        fixture.view(1, 30);
        var follow = new FollowerMessage.Follow(
                new LeaderEpoch(30), 0, end, end, end, end == 0 ? 0 : 30, chains[end], 0, ++attempts);
        return only(ReplicaAction.SendToFollower.class, fixture.replica.onFollowerMessage(stream(2, Lane.BULK), follow))
                .stream()
                .map(ReplicaAction.SendToFollower::message)
                .toList();
    }

    private void assertKeepsItsLogAs(ReplicaRole role) {
        assertThat(fixture.replica.role()).isEqualTo(role);
        assertThat(fixture.replica.positions().logStart()).isZero();
        assertThat(fixture.replica.positions().logEnd()).isEqualTo(5);
    }
}
