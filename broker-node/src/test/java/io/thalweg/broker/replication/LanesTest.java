package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stamped;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How a replica comes from the hot lane to the bulk lane and back, seen from both ends. */
final class LanesTest {
    private static final LeaderEpoch EPOCH = new LeaderEpoch(30);
    private static final PeerStream HOT = stream(2, Lane.HOT);
    private static final PeerStream BULK = stream(2, Lane.BULK);
    private static final LeaderMessage TO_BULK = new LeaderMessage.Move(EPOCH, Lane.BULK);
    private static final LeaderMessage TO_HOT = new LeaderMessage.Move(EPOCH, Lane.HOT);

    private final long batchBytes = stamped(0, 30).length();
    private final ReplicaFixture fixture = new ReplicaFixture(
            new ReplicationSettings(10_000, 500, 100, 1_000, 100, 1 << 20, 100, 2 * batchBytes, 8 * batchBytes));
    private long attempts;

    @Test
    void shouldSendAFollowerThatIsFarBehindToTheBulkLane() {
        leadWith(20);

        assertThat(told(follow(HOT, 0))).containsExactly(TO_BULK);
        assertThat(told(follow(BULK, 0))).first().isInstanceOf(LeaderMessage.Matched.class);
    }

    @Test
    void shouldKeepAFollowerOnTheHotLaneThatIsOnlyALittleBehind() {
        leadWith(5);

        assertThat(told(follow(HOT, 0))).first().isInstanceOf(LeaderMessage.Matched.class);
    }

    @Test
    void shouldMoveAFollowerToTheHotLaneOnceItIsNear() {
        // given
        leadWith(20);
        follow(BULK, 0);

        // when
        List<LeaderMessage> told = send(BULK, 0, fixture.replica.positions().logEnd() - 1);

        // then
        assertThat(told).last().isEqualTo(TO_HOT);
        assertThat(told).filteredOn(LeaderMessage.Move.class::isInstance).hasSize(1);
    }

    @Test
    void shouldSendNothingMoreOnALaneThatAFollowerIsToLeave() {
        // given
        leadWith(20);
        follow(BULK, 0);
        long end = fixture.replica.positions().logEnd();
        send(BULK, 0, end - 1);

        // when
        List<ReplicaAction> late = fixture.replica.onBatchesRead(BULK, EPOCH, end - 1, List.of(stamped(end - 1, 30)));
        List<ReplicaAction> appended = fixture.append();

        // then
        assertThat(only(ReplicaAction.SendToFollower.class, late)).isEmpty();
        assertThat(only(ReplicaAction.ReadForFollower.class, appended)).isEmpty();
    }

    @Test
    void shouldCountTheAcknowledgementsOfAFollowerWhileItMoves() {
        // given
        leadWith(20);
        fixture.store();
        follow(BULK, 0);
        long end = fixture.replica.positions().logEnd();
        send(BULK, 0, end);

        // when
        fixture.holders(1, 2);
        fixture.view(1, 30);
        fixture.replica.onFollowerMessage(BULK, new FollowerMessage.Ack(EPOCH, end, end, FollowerMessage.Ack.NO_CHAIN));

        // then
        assertThat(fixture.replica.positions().highWatermark()).isEqualTo(end);
    }

    @Test
    void shouldMoveAFollowerThatFallsFarBehindAlthoughItWaitsForCredit() {
        // given
        leadWith(1);
        follow(HOT, 0);

        // when
        List<LeaderMessage> told = List.of();
        for (int i = 0; i < 20 && told.isEmpty(); i++) {
            told = told(fixture.append());
        }

        List<ReplicaAction> late = fixture.replica.onBatchesRead(HOT, EPOCH, 0, List.of(stamped(0, 30)));

        // then
        assertThat(told).containsExactly(TO_BULK);
        assertThat(only(ReplicaAction.SendToFollower.class, late)).isEmpty();
    }

    @Test
    void shouldNotHearAFollowThatANewerOneOvertookOnTheOtherLane() {
        // given
        leadWith(20);
        fixture.store();
        long end = fixture.replica.positions().logEnd();
        FollowerMessage.Follow heldUp = follow(0);
        follow(BULK, 0);
        send(BULK, 0, end);
        fixture.replica.onFollowerMessage(BULK, new FollowerMessage.Ack(EPOCH, end, end, FollowerMessage.Ack.NO_CHAIN));

        // when
        List<ReplicaAction> actions = fixture.replica.onFollowerMessage(HOT, heldUp);

        // then
        assertThat(only(ReplicaAction.ReportLostRecords.class, actions)).isEmpty();
        assertThat(only(ReplicaAction.SendToFollower.class, actions)).isEmpty();
    }

    @Test
    void shouldFollowFromItsLogEndOnTheLaneThatTheLeaderNames() {
        // given
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(HOT);
        List<ReplicaAction> moved = fixture.replica.onLeaderMessage(HOT, TO_BULK);
        fixture.replica.onLeaderConnected(BULK);
        fixture.replica.onLeaderMessage(BULK, new LeaderMessage.Matched(EPOCH, 0, 0, 0));
        fixture.replica.onLeaderMessage(BULK, data(stamped(0, 30)));

        // when
        List<ReplicaAction> near = fixture.replica.onLeaderMessage(BULK, TO_HOT);
        fixture.replica.onLeaderMessage(BULK, data(stamped(1, 30)));
        List<ReplicaAction> connected = fixture.replica.onLeaderConnected(HOT);

        // then
        assertThat(moved).contains(new ReplicaAction.RequestLink(new BrokerId(2), Lane.BULK));
        assertThat(near).contains(new ReplicaAction.RequestLink(new BrokerId(2), Lane.HOT));
        assertThat(only(ReplicaAction.SendToLeader.class, connected))
                .singleElement()
                .satisfies(sent -> {
                    assertThat(sent.stream()).isEqualTo(HOT);
                    assertThat(((FollowerMessage.Follow) sent.message()).logEnd())
                            .isEqualTo(1);
                });
    }

    @Test
    void shouldStayOnItsLaneWhenItsStreamBreaks() {
        // given
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(HOT);
        fixture.replica.onLeaderMessage(HOT, TO_BULK);
        fixture.replica.onLeaderConnected(BULK);
        fixture.replica.onLeaderMessage(BULK, new LeaderMessage.Matched(EPOCH, 0, 0, 0));

        // when
        List<ReplicaAction> gone = fixture.replica.onLeaderGone(BULK);

        // then
        assertThat(gone).contains(new ReplicaAction.RequestLink(new BrokerId(2), Lane.BULK));
    }

    /** Leads alone with so many batches, the EpochStart among them. */
    private void leadWith(int batches) {
        fixture.holders(1);
        fixture.settings(1, true);
        fixture.view(1, 30);
        for (int i = 1; i < batches; i++) {
            fixture.append();
        }
    }

    private FollowerMessage.Follow follow(long logEnd) {
        return new FollowerMessage.Follow(EPOCH, 0, 0, logEnd, logEnd, 0, 0, 0, ++attempts);
    }

    private List<ReplicaAction> follow(PeerStream stream, long logEnd) {
        return fixture.replica.onFollowerMessage(stream, follow(logEnd));
    }

    /** The follower is sent batches; returns all that it was told. */
    private List<LeaderMessage> send(PeerStream stream, long from, long end) {
        List<LeaderMessage> told = new ArrayList<>();
        for (long offset = from; offset < end; offset++) {
            told.addAll(told(fixture.replica.onBatchesRead(stream, EPOCH, offset, List.of(stamped(offset, 30)))));
        }
        return told;
    }

    private static List<LeaderMessage> told(List<ReplicaAction> actions) {
        return only(ReplicaAction.SendToFollower.class, actions).stream()
                .map(ReplicaAction.SendToFollower::message)
                .toList();
    }

    private static LeaderMessage.Data data(RecordBatch... batches) {
        return new LeaderMessage.Data(EPOCH, 0, 0, List.of(batches));
    }
}
