package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.holder;
import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.ProposalOutcome;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LeaderStateTest {
    private static final LeaderEpoch EPOCH = new LeaderEpoch(30);

    private final ReplicaFixture fixture = new ReplicaFixture();
    private long attempts;

    @Test
    void shouldBeginItsEpochWithAnEpochStart() {
        List<ReplicaAction> actions = fixture.view(1, 30);

        List<ReplicaAction.Append> appends = only(ReplicaAction.Append.class, actions);
        assertThat(appends).hasSize(1);
        assertThat(appends.get(0).batch().isControl()).isTrue();
        assertThat(appends.get(0).batch().leaderEpoch()).isEqualTo(30);
        assertThat(fixture.replica.positions().servesLatest()).isFalse();
    }

    @Test
    void shouldNotLeadInAnEpochOlderThanItsOwnRegistration() {
        fixture.view(1, 9);

        assertThat(fixture.replica.positions().role()).isEqualTo(ReplicaRole.IDLE);
    }

    @Test
    void shouldRefuseAWriteBeforeStoringItWithTooFewHolders() {
        fixture.status(2, false, false);
        fixture.status(3, false, false);
        fixture.view(1, 30);

        List<ReplicaAction> actions = fixture.append();

        assertThat(only(ReplicaAction.Append.class, actions)).isEmpty();
        assertThat(rejection(actions)).isEqualTo(new Rejection.NotEnoughReplicas(2, 1));
    }

    @Test
    void shouldRefuseAConditionalAppendAtAnotherLogEnd() {
        fixture.view(1, 30);

        assertThat(rejection(fixture.append(5))).isEqualTo(new Rejection.LogEndMismatch(5, 1));
        assertThat(only(ReplicaAction.Append.class, fixture.append(1))).hasSize(1);
    }

    @Test
    void shouldRejectStaleKeysOnlyWhenEstablishedAndNotInARetry() {
        var stale = new Rejection.PartitionsChanged(2);
        fixture.view(1, 30);
        follow(2);
        follow(3);
        fixture.append(7, 0);
        assertThat(rejection(fixture.append(7, 1, stale))).isEqualTo(new Rejection.Overloaded());
        fixture.store();
        send(2);
        send(3);
        ack(2, 2, 2);
        ack(3, 2, 2);

        assertThat(only(ReplicaAction.CompleteAppend.class, fixture.append(7, 0, stale)))
                .hasSize(1);
        assertThat(rejection(fixture.append(7, 1, stale))).isEqualTo(stale);
    }

    @Test
    void shouldAnswerOnlyWhenEveryHolderHasTheBatchDurably() {
        fixture.view(1, 30);
        follow(2);
        follow(3);
        fixture.append();
        fixture.store();
        send(2);
        send(3);

        List<ReplicaAction> one = ack(2, 2, 2);
        List<ReplicaAction> written = ack(3, 2, 0);
        List<ReplicaAction> durable = ack(3, 2, 2);

        assertThat(only(ReplicaAction.CompleteAppend.class, one)).isEmpty();
        assertThat(only(ReplicaAction.CompleteAppend.class, written)).isEmpty();
        assertThat(only(ReplicaAction.CompleteAppend.class, durable)).hasSize(1);
        assertThat(fixture.replica.positions().servesLatest()).isTrue();
    }

    @Test
    void shouldNotKnowTheOutcomeOfPendingAppendsWhenDeposed() {
        fixture.view(1, 30);
        fixture.append();

        List<ReplicaAction> actions = fixture.view(2, 40);

        assertThat(rejection(actions)).isEqualTo(new Rejection.LeadershipLost(new BrokerId(2), new LeaderEpoch(40)));
        assertThat(rejection(actions).definite()).isFalse();
    }

    @Test
    void shouldGiveUpWaitingAtTheDeadline() {
        fixture.view(1, 30);
        fixture.append();

        fixture.time(ReplicaFixture.APPEND_DEADLINE);

        assertThat(rejection(fixture.replica.onTick())).isEqualTo(new Rejection.TimedOut());
    }

    @Test
    void shouldKeepAFollowFromItsFutureUntilItLeads() {
        fixture.view(2, 25);
        List<ReplicaAction> early = fixture.replica.onFollowerMessage(stream(3), follow());

        List<ReplicaAction> actions = fixture.view(1, 30);

        assertThat(early).isEmpty();
        assertThat(only(ReplicaAction.SendToFollower.class, actions))
                .anySatisfy(send -> assertThat(send.message()).isInstanceOf(LeaderMessage.Matched.class));
    }

    @Test
    void shouldRepeatTheIdenticalProposalWhileItsOutcomeIsUnknown() {
        fixture.status(3, false, false);
        fixture.view(1, 30);
        fixture.time(100);
        ReplicaAction.ProposeHolders first = proposal(fixture.replica.onTick());
        fixture.replica.onProposalOutcome(first.proposal().attempt(), ProposalOutcome.UNKNOWN);

        fixture.time(300);
        ReplicaAction.ProposeHolders second = proposal(fixture.replica.onTick());

        assertThat(first.proposal().holders()).containsExactly(holder(1), holder(2));
        assertThat(second.proposal().holders()).isEqualTo(first.proposal().holders());
        assertThat(second.proposal().version()).isEqualTo(first.proposal().version());
    }

    @Test
    void shouldProposeTheCommittedSetAfterARejection() {
        fixture.status(3, false, false);
        fixture.view(1, 30);
        fixture.time(100);
        long first = proposal(fixture.replica.onTick()).proposal().attempt();
        fixture.replica.onProposalOutcome(first, ProposalOutcome.REJECTED);

        fixture.time(300);
        ReplicaAction.ProposeHolders second = proposal(fixture.replica.onTick());

        assertThat(second.proposal().holders()).containsExactly(holder(1), holder(2), holder(3));
    }

    @Test
    void shouldHoldWritesThatCouldBeDoubledDuringAHandOffAndNameTheNewLeader() {
        fixture.view(1, 30);
        follow(2);
        follow(3);
        fixture.store();
        send(2);
        send(3);
        ack(2, 1, 1);
        ack(3, 1, 1);
        List<ReplicaAction> handOff = fixture.handOff(2);

        List<ReplicaAction> held = fixture.append();
        List<ReplicaAction> moved = fixture.view(2, 40);

        assertThat(only(ReplicaAction.ProposeHandOff.class, handOff))
                .singleElement()
                .satisfies(action -> assertThat(action.proposal().target()).isEqualTo(holder(2)));
        assertThat(held).isEmpty();
        assertThat(rejection(moved)).isEqualTo(new Rejection.NotLeader(new BrokerId(2), new LeaderEpoch(40)));
    }

    @Test
    void shouldGoOnCommittingSequencedWritesUntilTheTargetLeads() {
        lead();
        fixture.append(77, 0);
        fixture.handOff(2);

        List<ReplicaAction> taken = fixture.append(77, 1);
        List<ReplicaAction> committed = commitAll();
        fixture.append(77, 2);
        List<ReplicaAction> moved = fixture.view(2, 40);

        assertThat(only(ReplicaAction.Append.class, taken)).hasSize(1);
        assertThat(only(ReplicaAction.CompleteAppend.class, committed)).hasSize(2);
        assertThat(rejection(moved)).isEqualTo(new Rejection.LeadershipLost(new BrokerId(2), new LeaderEpoch(40)));
    }

    @Test
    void shouldHandOffWhenTheTargetHasWhatWasThereAtTheBeginning() {
        lead();
        fixture.append(77, 0);
        List<ReplicaAction> begun = fixture.handOff(2);
        fixture.append(77, 1);

        List<ReplicaAction> reached = commitAll();

        assertThat(only(ReplicaAction.ProposeHandOff.class, begun)).isEmpty();
        assertThat(only(ReplicaAction.ProposeHandOff.class, reached)).hasSize(1);
    }

    @Test
    void shouldGoOnLeadingWhenAHandOffTakesTooLong() {
        fixture.view(1, 30);
        fixture.handOff(2);
        fixture.append();

        fixture.time(600);
        List<ReplicaAction> actions = fixture.replica.onTick();

        assertThat(only(ReplicaAction.Append.class, actions)).hasSize(1);
    }

    /** That broker would lead, and nobody would follow it. */
    @Test
    void shouldNotHandOffToABrokerThatItCouldNotFollow() {
        lead();

        List<ReplicaAction> asked = fixture.replica.onHandOff(new BrokerId(2));
        List<ReplicaAction> other = fixture.replica.onLeaderConnected(stream(3));
        fixture.time(600);
        List<ReplicaAction> late = fixture.replica.onLeaderConnected(stream(2));

        assertThat(asked).containsExactly(new ReplicaAction.RequestLink(new BrokerId(2), Lane.HOT));
        assertThat(only(ReplicaAction.ProposeHandOff.class, other)).isEmpty();
        assertThat(only(ReplicaAction.ProposeHandOff.class, late)).isEmpty();
    }

    @Test
    void shouldGiveItsPlaceToAHolderThatItReachesWhenNobodyFollowsIt() {
        fixture.view(1, 30);
        fixture.append();
        fixture.replica.onTick();

        fixture.time(10_000);
        List<ReplicaAction> patient = fixture.replica.onTick();
        fixture.time(10_001);
        List<ReplicaAction> asked = fixture.replica.onTick();
        fixture.time(10_600);
        List<ReplicaAction> next = fixture.replica.onTick();
        List<ReplicaAction> reached = fixture.replica.onLeaderConnected(stream(3));

        assertThat(only(ReplicaAction.RequestLink.class, patient)).isEmpty();
        assertThat(asked).contains(new ReplicaAction.RequestLink(new BrokerId(2), Lane.HOT));
        assertThat(next).contains(new ReplicaAction.RequestLink(new BrokerId(3), Lane.HOT));
        assertThat(only(ReplicaAction.ProposeHandOff.class, reached))
                .singleElement()
                .satisfies(action -> assertThat(action.proposal().target()).isEqualTo(holder(3)));
    }

    /** Records that only this leader has would be lost in a hand-off. */
    @Test
    void shouldRefuseWhatItAloneWouldPromiseWhileTooFewFollow() {
        fixture.view(1, 30);

        for (Acks acks : List.of(Acks.LEADER, Acks.NONE)) {
            List<ReplicaAction> refused = fixture.append(acks);
            assertThat(only(ReplicaAction.Append.class, refused)).isEmpty();
            assertThat(rejection(refused)).isEqualTo(new Rejection.NotEnoughReplicas(2, 1));
        }
        assertThat(only(ReplicaAction.Append.class, fixture.append(Acks.ALL))).hasSize(1);

        follow(2);
        assertThat(only(ReplicaAction.Append.class, fixture.append(Acks.LEADER)))
                .hasSize(1);

        fixture.replica.onFollowerGone(stream(2));
        assertThat(rejection(fixture.append(Acks.LEADER))).isEqualTo(new Rejection.NotEnoughReplicas(2, 1));
    }

    /** No other leader would be better off: the one that is missing is dead. */
    @Test
    void shouldKeepItsPlaceWhileTooFewHoldersLive() {
        fixture.status(2, false, false);
        fixture.status(3, false, false);
        fixture.view(1, 30);
        fixture.replica.onTick();
        fixture.time(60_000);

        assertThat(only(ReplicaAction.RequestLink.class, fixture.replica.onTick()))
                .isEmpty();
    }

    @Test
    void shouldRefuseWhatItAloneWouldPromiseWithoutALease() {
        fixture.view(1, 30);
        fixture.replica.onLease(LeaseState.NONE);

        assertThat(rejection(fixture.append(Acks.LEADER))).isEqualTo(new Rejection.LeaseExpired());
        assertThat(rejection(fixture.append(Acks.NONE))).isEqualTo(new Rejection.LeaseExpired());
        assertThat(only(ReplicaAction.Append.class, fixture.append(Acks.ALL))).hasSize(1);
    }

    @Test
    void shouldNotAcknowledgeOnItsOwnWordWhatItTookInAnExpiredLease() {
        fixture.view(1, 30);
        follow(2);
        fixture.append(Acks.LEADER);
        fixture.replica.onLease(LeaseState.NONE);

        List<ReplicaAction> stored = fixture.store();
        List<ReplicaAction> renewed = fixture.replica.onLease(LeaseState.HELD);

        assertThat(only(ReplicaAction.CompleteAppend.class, stored)).isEmpty();
        assertThat(only(ReplicaAction.CompleteAppend.class, renewed)).hasSize(1);
    }

    @Test
    void shouldStoreInTheGracePeriodButAcknowledgeOnlyAfterTheRenewal() {
        fixture.view(1, 30);
        follow(2);
        fixture.replica.onLease(LeaseState.GRACE);

        assertThat(only(ReplicaAction.Append.class, fixture.append(Acks.LEADER)))
                .hasSize(1);
        assertThat(only(ReplicaAction.CompleteAppend.class, fixture.store())).isEmpty();
        assertThat(rejection(fixture.append(77, 5))).isEqualTo(new Rejection.LeaseExpired());
        assertThat(only(ReplicaAction.CompleteAppend.class, fixture.replica.onLease(LeaseState.HELD)))
                .hasSize(1);
    }

    @Test
    void shouldFailOnlyLeaderAcksWhenTheGracePeriodEnds() {
        fixture.view(1, 30);
        follow(2);
        fixture.replica.onLease(LeaseState.GRACE);
        fixture.append(Acks.LEADER);
        fixture.append(Acks.ALL);
        fixture.store();

        assertThat(rejection(fixture.replica.onLease(LeaseState.NONE))).isInstanceOf(Rejection.LeadershipLost.class);
    }

    @Test
    void shouldNotSayWithoutALeaseWhatANewerLeaderMayKnowBetter() {
        fixture.view(1, 30);
        fixture.replica.onLease(LeaseState.NONE);

        assertThat(rejection(fixture.append(77, 5))).isEqualTo(new Rejection.LeaseExpired());
        assertThat(rejection(fixture.append(5))).isEqualTo(new Rejection.LeaseExpired());
    }

    @Test
    void shouldNotServeLatestOnceItsSuccessorMayLead() {
        lead();
        boolean before = fixture.replica.positions().servesLatest();

        fixture.handOff(2);

        assertThat(before).isTrue();
        assertThat(fixture.replica.positions().servesLatest()).isFalse();
    }

    @Test
    void shouldWriteWhichProducersAreForgotten() {
        lead();
        fixture.append(77, 0);
        commitAll();

        List<ReplicaAction> tooEarly = fixture.replica.onProducerExpiry(1_000_000);
        List<ReplicaAction> expiry = fixture.replica.onProducerExpiry(1_000_001);
        List<ReplicaAction> again = fixture.replica.onProducerExpiry(1_000_001);
        commitAll();

        assertThat(only(ReplicaAction.Append.class, tooEarly)).isEmpty();
        assertThat(only(ReplicaAction.Append.class, again)).isEmpty();
        assertThat(only(ReplicaAction.Append.class, expiry))
                .singleElement()
                .satisfies(append -> assertThat(ControlRecords.asProducerExpiry(append.batch()))
                        .contains(new ControlRecords.ProducerExpiry(1_000_001)));
        assertThat(rejection(fixture.append(77, 1))).isEqualTo(new Rejection.OutOfOrderSequence(0, 1));
        assertThat(fixture.replica.onProducerExpiry(2_000_000)).isEmpty();
    }

    @Test
    void shouldForgetNoProducersBeforeItsEpochIsCommitted() {
        lead();
        fixture.append(77, 0);
        commitAll();
        fixture.view(2, 40);
        fixture.view(1, 50);

        assertThat(fixture.replica.onProducerExpiry(Long.MAX_VALUE)).isEmpty();
    }

    @Test
    void shouldReportAFollowerThatLostWhatItHadAcknowledged() {
        lead();
        fixture.append();
        commitAll();

        List<ReplicaAction> sound = followAgain(2, 1);
        List<ReplicaAction> forgetful = followAgain(1, 2);

        assertThat(only(ReplicaAction.ReportLostRecords.class, sound)).isEmpty();
        assertThat(only(ReplicaAction.ReportLostRecords.class, forgetful))
                .singleElement()
                .satisfies(report -> assertThat(report.follower()).isEqualTo(holder(2)));
    }

    @Test
    void shouldRepeatTheReportUntilTheFollowersEntryDoesNotCount() {
        lead();
        fixture.append();
        commitAll();
        followAgain(1, 1);

        fixture.time(1_000);
        List<ReplicaAction> again = fixture.replica.onTick();
        fixture.forget(2);
        List<ReplicaAction> seen = fixture.view(1, 30);
        fixture.time(2_000);
        List<ReplicaAction> later = fixture.replica.onTick();

        assertThat(only(ReplicaAction.ReportLostRecords.class, again)).hasSize(1);
        assertThat(only(ReplicaAction.ReportLostRecords.class, seen)).isEmpty();
        assertThat(only(ReplicaAction.ReportLostRecords.class, later)).isEmpty();
    }

    /** Broker 2 comes back on another stream with a log of that end. */
    private List<ReplicaAction> followAgain(long logEnd, int times) {
        PeerStream again = new PeerStream(new BrokerId(2), stream(2).peerEpoch(), 100 + times, Lane.HOT);
        return fixture.replica.onFollowerMessage(
                again, new FollowerMessage.Follow(EPOCH, 0, 0, logEnd, logEnd, 30, 0, 0, ++attempts));
    }

    /** Leads with both followers in step and its first record committed. */
    private void lead() {
        fixture.view(1, 30);
        follow(2);
        follow(3);
        commitAll();
    }

    /** Every holder has everything. */
    private List<ReplicaAction> commitAll() {
        List<ReplicaAction> actions = new ArrayList<>(fixture.store());
        long end = fixture.replica.positions().logEnd();
        for (int broker : List.of(2, 3)) {
            send(broker);
            actions.addAll(ack(broker, end, end));
        }
        return actions;
    }

    private void follow(int broker) {
        fixture.replica.onFollowerMessage(stream(broker), follow());
    }

    private FollowerMessage.Follow follow() {
        return new FollowerMessage.Follow(EPOCH, 0, 0, 0, 0, 0, 0, 0, ++attempts);
    }

    /** The follower is sent everything the log has, batch by batch. */
    private void send(int broker) {
        long end = fixture.replica.positions().logEnd();
        for (long offset = 0; offset < end; offset++) {
            fixture.replica.onBatchesRead(stream(broker), EPOCH, offset, List.of(ReplicaFixture.stamped(offset, 30)));
        }
    }

    private List<ReplicaAction> ack(int broker, long logEnd, long durableEnd) {
        FollowerMessage.Ack ack = new FollowerMessage.Ack(EPOCH, logEnd, durableEnd, FollowerMessage.Ack.NO_CHAIN);
        return new ArrayList<>(fixture.replica.onFollowerMessage(stream(broker), ack));
    }

    private static Rejection rejection(List<ReplicaAction> actions) {
        List<ReplicaAction.RejectAppend> rejected = only(ReplicaAction.RejectAppend.class, actions);
        assertThat(rejected).hasSize(1);
        return rejected.get(0).rejection();
    }

    private static ReplicaAction.ProposeHolders proposal(List<ReplicaAction> actions) {
        List<ReplicaAction.ProposeHolders> proposed = only(ReplicaAction.ProposeHolders.class, actions);
        assertThat(proposed).hasSize(1);
        return proposed.get(0);
    }
}
