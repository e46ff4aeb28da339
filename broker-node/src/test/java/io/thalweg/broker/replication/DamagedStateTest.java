package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stamped;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The bench is broker 1. */
final class DamagedStateTest {
    private static final LeaderEpoch EPOCH = new LeaderEpoch(30);

    private final ReplicaFixture fixture = new ReplicaFixture();
    private long attempts;

    @Test
    void shouldFlagTheLogBeforeItReportsTheDamage() {
        followWithThreeRecords();

        List<ReplicaAction> found = fixture.replica.onDamage("bad checksum");
        List<ReplicaAction> beforeSync = tick(1_000);
        fixture.store();
        List<ReplicaAction> afterSync = tick(2_000);

        assertThat(found).contains(new ReplicaAction.SetDamaged(true));
        assertThat(only(ReplicaAction.SendToLeader.class, found))
                .extracting(ReplicaAction.SendToLeader::message)
                .containsExactly(new FollowerMessage.Unfollow(EPOCH));
        assertThat(only(ReplicaAction.ReportDamage.class, beforeSync)).isEmpty();
        assertThat(only(ReplicaAction.ReportDamage.class, afterSync)).hasSize(1);
        assertThat(fixture.replica.positions().readable()).isFalse();
    }

    @Test
    void shouldRepeatTheReportUntilTheImageHasIt() {
        damaged();
        tick(1_000);

        List<ReplicaAction> again = tick(2_000);
        fixture.fault(1, 31);
        List<ReplicaAction> known = fixture.view(null, 32);
        List<ReplicaAction> later = tick(3_000);

        assertThat(only(ReplicaAction.ReportDamage.class, again)).hasSize(1);
        assertThat(only(ReplicaAction.ReportDamage.class, known)).isEmpty();
        assertThat(only(ReplicaAction.ReportDamage.class, later)).isEmpty();
    }

    @Test
    void shouldKeepTheBytesWhileNobodyElseLeads() {
        damaged();
        fixture.fault(1, 31);

        List<ReplicaAction> actions = fixture.view(null, 32);

        assertThat(only(ReplicaAction.WipeLog.class, actions)).isEmpty();
        assertThat(fixture.replica.positions().logEnd()).isEqualTo(3);
    }

    @Test
    void shouldKeepTheBytesWhileItsEntryCounts() {
        damaged();

        List<ReplicaAction> actions = fixture.view(2, 30);

        assertThat(only(ReplicaAction.WipeLog.class, actions)).isEmpty();
    }

    @Test
    void shouldForgetTheLogAndFollowAnewOnceItsEntryDoesNotCount() {
        damaged();
        fixture.fault(1, 31);

        List<ReplicaAction> actions = fixture.view(2, 30);
        List<ReplicaAction> linked = fixture.replica.onLeaderConnected(stream(2));

        assertThat(actions).contains(new ReplicaAction.WipeLog());
        assertThat(only(ReplicaAction.SendToLeader.class, linked))
                .extracting(ReplicaAction.SendToLeader::message)
                .containsExactly(new FollowerMessage.Follow(EPOCH, 0, 0, 0, 0, 0, 0, 31, 2));
    }

    @Test
    void shouldLeadWithDamageAfterARecoveryThatChoseIt() {
        damaged();
        fixture.fault(1, 31);
        fixture.view(null, 32);

        fixture.status(1, true, false);
        fixture.holders(1, 2, 3);
        List<ReplicaAction> actions = fixture.recovered(1, 40);

        assertThat(actions).contains(new ReplicaAction.SetDamaged(false));
        assertThat(fixture.replica.positions().role()).isEqualTo(ReplicaRole.LEADER_STARTING);
        assertThat(fixture.replica.positions().logEnd()).isEqualTo(4);
    }

    @Test
    void shouldGoOnLeadingDamagedIfNobodyElseCould() {
        fixture.view(1, 30);
        fixture.status(2, false, false);
        fixture.status(3, false, false);
        fixture.view(1, 30);

        fixture.replica.onDamage("bad checksum");

        assertThat(fixture.replica.positions().role()).isEqualTo(ReplicaRole.LEADER_STARTING);
        fixture.status(3, true, false);
        fixture.view(1, 30);
        assertThat(fixture.replica.positions().role()).isEqualTo(ReplicaRole.DAMAGED);
    }

    @Test
    void shouldStopLeadingIfAnotherHolderCouldLead() {
        fixture.view(1, 30);
        fixture.append(Acks.ALL);

        List<ReplicaAction> actions = fixture.replica.onDamage("bad checksum");

        assertThat(fixture.replica.positions().role()).isEqualTo(ReplicaRole.DAMAGED);
        assertThat(only(ReplicaAction.RejectAppend.class, actions)).hasSize(1);
    }

    @Test
    void shouldNotCountWhatAFollowerAcknowledgedBeforeItsFaultWasReported() {
        long chain =
                only(ReplicaAction.Append.class, fixture.view(1, 30)).get(0).chainAfter();
        fixture.store();
        follow(chain, 0);
        fixture.replica.onFollowerMessage(
                stream(2), new FollowerMessage.Ack(EPOCH, 1, 1, FollowerMessage.Ack.NO_CHAIN));
        fixture.fault(2, 31);

        fixture.view(1, 30);
        fixture.holders(1, 3);
        List<ReplicaAction> stale = fixture.view(1, 30);
        List<ReplicaAction> handled = follow(chain, 31);

        assertThat(only(ReplicaAction.ProposeHolders.class, stale)).isEmpty();
        assertThat(only(ReplicaAction.ProposeHolders.class, handled))
                .singleElement()
                .satisfies(propose -> assertThat(propose.proposal().holders()).contains(ReplicaFixture.holder(2)));
    }

    @Test
    void shouldFollowAgainWhenALeaderReportedItsFault() {
        followWithThreeRecords();
        fixture.fault(1, 31);

        List<ReplicaAction> told = fixture.view(2, 30);
        fixture.time(1_000);
        List<ReplicaAction> again = fixture.replica.onTick();

        assertThat(only(ReplicaAction.SendToLeader.class, told))
                .extracting(ReplicaAction.SendToLeader::message)
                .containsExactly(new FollowerMessage.Unfollow(EPOCH));
        assertThat(only(ReplicaAction.SendToLeader.class, again))
                .singleElement()
                .satisfies(send -> assertThat(((FollowerMessage.Follow) send.message()).handledFault())
                        .isEqualTo(31));
    }

    private List<ReplicaAction> follow(long chain, long handledFault) {
        long end = fixture.replica.positions().logEnd();
        return fixture.replica.onFollowerMessage(
                stream(2), new FollowerMessage.Follow(EPOCH, 0, 0, end, end, 30, chain, handledFault, ++attempts));
    }

    private void damaged() {
        followWithThreeRecords();
        fixture.replica.onDamage("bad checksum");
        fixture.store();
    }

    private void followWithThreeRecords() {
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(stream(2));
        fixture.replica.onLeaderMessage(stream(2), new LeaderMessage.Matched(EPOCH, 0, 0, 0));
        fixture.replica.onLeaderMessage(
                stream(2),
                new LeaderMessage.Data(EPOCH, 0, 3, List.of(stamped(0, 30), stamped(1, 30), stamped(2, 30))));
        fixture.store();
    }

    private List<ReplicaAction> tick(long millis) {
        fixture.time(millis);
        return fixture.replica.onTick();
    }
}
