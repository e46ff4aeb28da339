package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stamped;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class FollowerStatesTest {
    private static final LeaderEpoch EPOCH = new LeaderEpoch(30);

    private final ReplicaFixture fixture = new ReplicaFixture();

    @BeforeEach
    void followBrokerTwo() {
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(stream(2));
    }

    @Test
    void shouldAskForALinkAndSayWhereItsLogEnds() {
        ReplicaFixture other = new ReplicaFixture();

        List<ReplicaAction> idle = other.view(2, 30);
        List<ReplicaAction> linked = other.replica.onLeaderConnected(stream(2));

        assertThat(idle).contains(new ReplicaAction.RequestLink(new BrokerId(2), Lane.HOT));
        assertThat(linked)
                .containsExactly(new ReplicaAction.SendToLeader(
                        stream(2), new FollowerMessage.Follow(EPOCH, 0, 0, 0, 0, 0, 0, 0, 1)));
    }

    @Test
    void shouldTakeNothingButAnAnswerBeforeItIsMatched() {
        fixture.replica.onLeaderMessage(stream(2), new LeaderMessage.Watermark(EPOCH, 0, 9));
        fixture.replica.onLeaderMessage(stream(2), data(0, stamped(0, 30)));

        assertThat(fixture.replica.positions().logEnd()).isZero();
        assertThat(fixture.replica.positions().highWatermark()).isZero();
    }

    @Test
    void shouldKeepTheHighWatermarkAtOrBelowItsLogEnd() {
        match();

        fixture.replica.onLeaderMessage(
                stream(2), new LeaderMessage.Data(EPOCH, 0, 50, List.of(stamped(0, 30), stamped(1, 30))));

        assertThat(fixture.replica.positions().highWatermark()).isEqualTo(2);
    }

    @Test
    void shouldStoreANewLogStartBeforeAnyoneSeesIt() {
        match();
        fixture.replica.onLeaderMessage(stream(2), data(2, stamped(0, 30), stamped(1, 30)));

        List<ReplicaAction> actions =
                fixture.replica.onLeaderMessage(stream(2), new LeaderMessage.Watermark(EPOCH, 1, 2));

        assertThat(fixture.replica.positions().logStart()).isEqualTo(1);
        assertThat(only(ReplicaAction.StorePositions.class, actions))
                .extracting(ReplicaAction.StorePositions::logStart)
                .containsExactly(1L);
    }

    @Test
    void shouldAcknowledgeWhenTheDiskHasIt() {
        match();
        fixture.replica.onLeaderMessage(stream(2), data(0, stamped(0, 30)));

        List<ReplicaAction> written = fixture.replica.onWritten(1);
        List<ReplicaAction> synced = fixture.replica.onSynced(1);

        assertThat(only(ReplicaAction.SendToLeader.class, written)).isEmpty();
        assertThat(only(ReplicaAction.SendToLeader.class, synced)).hasSize(1);
    }

    @Test
    void shouldStoreNothingOfDataThatDoesNotFit() {
        match();

        List<ReplicaAction> gap = fixture.replica.onLeaderMessage(stream(2), data(0, stamped(0, 30), stamped(2, 30)));

        assertThat(only(ReplicaAction.Append.class, gap)).isEmpty();
        assertThat(gap).contains(new ReplicaAction.SendToLeader(stream(2), new FollowerMessage.Unfollow(EPOCH)));
    }

    @Test
    void shouldRefuseBatchesOfAnEpochAboveTheLeaders() {
        match();

        List<ReplicaAction> actions = fixture.replica.onLeaderMessage(stream(2), data(0, stamped(0, 31)));

        assertThat(only(ReplicaAction.Append.class, actions)).isEmpty();
    }

    @Test
    void shouldDropMessagesOfAnotherEpochOrStream() {
        match();

        fixture.replica.onLeaderMessage(
                stream(2), new LeaderMessage.Data(new LeaderEpoch(29), 0, 0, List.of(stamped(0, 29))));
        fixture.replica.onLeaderMessage(stream(3), data(0, stamped(0, 30)));

        assertThat(fixture.replica.positions().logEnd()).isZero();
    }

    @Test
    void shouldCutWhereItsHistoryPartsFromTheNewLeaders() {
        match();
        fixture.replica.onLeaderMessage(stream(2), data(1, stamped(0, 30), stamped(1, 30), stamped(2, 30)));
        fixture.store();
        followBrokerThree();

        List<ReplicaAction> actions = fixture.replica.onLeaderMessage(
                stream(3),
                new LeaderMessage.Diverged(new LeaderEpoch(40), List.of(new EpochOffset(30, 0, 0)), 2, 0, 5, 5));

        assertThat(only(ReplicaAction.Truncate.class, actions)).containsExactly(new ReplicaAction.Truncate(2));
        assertThat(only(ReplicaAction.SendToLeader.class, actions))
                .singleElement()
                .satisfies(send -> assertThat(((FollowerMessage.Follow) send.message()).logEnd())
                        .isEqualTo(2));
    }

    @Test
    void shouldStopRatherThanCutBelowItsHighWatermark() {
        match();
        fixture.replica.onLeaderMessage(stream(2), data(3, stamped(0, 30), stamped(1, 30), stamped(2, 30)));
        fixture.store();
        followBrokerThree();

        List<ReplicaAction> actions = fixture.replica.onLeaderMessage(
                stream(3),
                new LeaderMessage.Diverged(new LeaderEpoch(40), List.of(new EpochOffset(30, 0, 0)), 2, 0, 5, 5));

        assertThat(only(ReplicaAction.Truncate.class, actions)).isEmpty();
        assertThat(only(ReplicaAction.StopReplica.class, actions)).hasSize(1);
        assertThat(fixture.replica.positions().role()).isEqualTo(ReplicaRole.STOPPED);
    }

    @Test
    void shouldBeginAtTheLeadersLogStartWhenItsOwnLogEndsBelow() {
        EpochOffset atStart = new EpochOffset(29, 100, 77);

        List<ReplicaAction> actions = fixture.replica.onLeaderMessage(
                stream(2),
                new LeaderMessage.Reset(EPOCH, ResetCause.BELOW_LOG_START, 0, 100, atStart, ProducerRows.NONE));

        assertThat(actions).contains(new ReplicaAction.ResetLog(100, atStart));
        assertThat(fixture.replica.positions().logStart()).isEqualTo(100);
        assertThat(fixture.replica.positions().logEnd()).isEqualTo(100);
    }

    @Test
    void shouldAskForAnotherLinkWhenTheStreamBreaks() {
        match();

        List<ReplicaAction> actions = fixture.replica.onLeaderGone(stream(2));

        assertThat(actions).contains(new ReplicaAction.RequestLink(new BrokerId(2), Lane.HOT));
        assertThat(fixture.replica.positions().readable()).isFalse();
    }

    private void match() {
        fixture.replica.onLeaderMessage(stream(2), new LeaderMessage.Matched(EPOCH, 0, 0, 0));
    }

    private void followBrokerThree() {
        fixture.view(3, 40);
        fixture.replica.onLeaderConnected(stream(3));
    }

    private static LeaderMessage.Data data(long highWatermark, RecordBatch... batches) {
        return new LeaderMessage.Data(EPOCH, 0, highWatermark, List.of(batches));
    }
}
