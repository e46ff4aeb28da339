package io.thalweg.broker.replication;

import static io.thalweg.broker.replication.ReplicaFixture.only;
import static io.thalweg.broker.replication.ReplicaFixture.stamped;
import static io.thalweg.broker.replication.ReplicaFixture.stream;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaAction.ChangeLogs;
import io.thalweg.broker.replication.action.ReplicaAction.ChangeLogs.Step;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.broker.replication.view.LogOffer;
import io.thalweg.metadata.model.LeaderEpoch;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A follower of a compacted partition has offsets 0 to 2 of epoch 30. Its leader, of epoch 40, now begins at 100. */
final class LogReplacementTest {
    private static final LeaderEpoch EPOCH = new LeaderEpoch(40);

    private final ReplicaFixture fixture = new ReplicaFixture();

    @BeforeEach
    void haveAnOldLog() {
        LeaderEpoch old = new LeaderEpoch(30);
        fixture.compacted();
        fixture.view(2, 30);
        fixture.replica.onLeaderConnected(stream(2));
        hear(new LeaderMessage.Matched(old, 0, 0, 0));
        hear(new LeaderMessage.Data(old, 0, 3, List.of(stamped(0, 30), stamped(1, 30), stamped(2, 30))));
        fixture.store();
        fixture.view(2, 40);
        fixture.replica.onLeaderConnected(stream(2));
    }

    @Test
    void shouldKeepTheOldLogUntilTheCleanSectionArrives() {
        RecordBatch closing = CompactionRecords.of(
                ReplicaFixture.SEED, CompactionRecords.Kind.CLEAN_SECTION, ByteBuffer.allocate(64));
        closing.stamp(101, 40, 1_000_000);

        List<ReplicaAction> reset = reset(100);
        List<ReplicaAction> record = copyOneBatch();
        List<ReplicaAction> closed = hear(new LeaderMessage.Data(EPOCH, 100, 200, List.of(closing)));

        assertThat(steps(reset)).containsExactly(Step.SET_ASIDE, Step.MARK_INCOMPLETE);
        assertThat(steps(record)).isEmpty();
        assertThat(steps(closed)).containsExactly(Step.MARK_COMPLETE, Step.DELETE_PREVIOUS);
    }

    @Test
    void shouldBeCompleteWithEverythingThatIsCommitted() {
        reset(100);

        List<ReplicaAction> matched = hear(new LeaderMessage.Matched(EPOCH, 100, 100, 100));

        assertThat(steps(matched)).containsExactly(Step.MARK_COMPLETE, Step.DELETE_PREVIOUS);
        assertThat(fixture.replica.offer().lastEpoch()).isPositive();
    }

    @Test
    void shouldKeepTheOldLogWhenItMustBeginAgainTwice() {
        reset(100);
        copyOneBatch();
        hear(LeaderMessage.Reset.of(EPOCH, ResetCause.FAULT));
        fixture.time(1_000);
        fixture.replica.onTick();

        assertThat(steps(reset(300))).containsExactly(Step.MARK_INCOMPLETE);

        fixture.view(null, 41);
        assertThat(fixture.replica.offer()).isEqualTo(new LogOffer(30, 0, 3, 3, true, false));
    }

    @Test
    void shouldLeadWithTheOldLogAndQuarantineTheNewOneAfterARecovery() {
        reset(100);
        copyOneBatch();

        List<ReplicaAction> leads = fixture.recovered(1, 50);
        List<ReplicaAction> tick = fixture.replica.onTick();
        List<ReplicaAction> failed = fixture.replica.onPreviousQuarantined(false);
        fixture.time(60_000);
        List<ReplicaAction> again = fixture.replica.onTick();
        List<ReplicaAction> copied = fixture.replica.onPreviousQuarantined(true);

        assertThat(steps(leads)).containsExactly(Step.RESTORE);
        assertThat(fixture.replica.positions().logStart()).isZero();
        assertThat(fixture.replica.positions().logEnd()).isEqualTo(4);
        assertThat(tick).contains(new ReplicaAction.Quarantine(100, 101, 50, true));
        assertThat(failed).isEmpty();
        assertThat(again).contains(new ReplicaAction.Quarantine(100, 101, 50, true));
        assertThat(steps(copied)).containsExactly(Step.DELETE_PREVIOUS);
    }

    @Test
    void shouldQuarantineTheOldLogIfAnotherReplicaIsRecovered() {
        reset(100);
        fixture.recovered(2, 50);
        fixture.replica.onLeaderConnected(stream(2));

        List<ReplicaAction> matched = hear(new LeaderMessage.Matched(new LeaderEpoch(50), 100, 100, 100));

        assertThat(steps(matched)).containsExactly(Step.MARK_COMPLETE);
        assertThat(matched).contains(new ReplicaAction.Quarantine(0, 3, 50, true));
    }

    @Test
    void shouldKeepADamagedOldLogAndStillBeginAgain() {
        LeaderEpoch recovered = new LeaderEpoch(50);
        reset(100);
        fixture.recovered(2, 50);
        fixture.replica.onLeaderConnected(stream(2));
        hear(new LeaderMessage.Matched(recovered, 100, 100, 100));
        hear(new LeaderMessage.Data(recovered, 100, 101, List.of(stamped(100, 50))));
        fixture.store();

        List<ReplicaAction> actions = new ArrayList<>(fixture.replica.onPreviousDamaged());
        hear(LeaderMessage.Reset.of(recovered, ResetCause.FAULT));
        fixture.time(60_000);
        actions.addAll(fixture.replica.onTick());
        actions.addAll(hear(new LeaderMessage.Reset(
                recovered, ResetCause.BELOW_LOG_START, 0, 300, new EpochOffset(50, 300, 77), ProducerRows.NONE)));

        assertThat(steps(actions)).containsExactly(Step.MARK_INCOMPLETE);
        assertThat(only(ReplicaAction.Quarantine.class, actions)).isEmpty();
    }

    @Test
    void shouldDeleteADamagedOldLogThatIsReplacedWithoutARecovery() {
        reset(100);
        fixture.replica.onPreviousDamaged();

        assertThat(steps(fixture.replica.onTick())).isEmpty();
        assertThat(steps(hear(new LeaderMessage.Matched(EPOCH, 100, 100, 100)))).contains(Step.DELETE_PREVIOUS);
    }

    @Test
    void shouldQuarantineALogThatBeginsBelowARecoveredLeaders() {
        fixture.recovered(2, 50);
        fixture.replica.onLeaderConnected(stream(2));
        LeaderMessage matched = new LeaderMessage.Matched(new LeaderEpoch(50), 3, 2, 3);

        assertThat(hear(matched)).containsExactly(new ReplicaAction.Quarantine(0, 3, 50));

        fixture.replica.onQuarantined();
        hear(matched);
        assertThat(fixture.replica.positions().logStart()).isEqualTo(2);
    }

    @Test
    void shouldGiveUpTheOldLogWhenTheDiskHasNoRoomForBoth() {
        reset(100);
        fixture.replica.onDiskSpace(false);

        assertThat(steps(copyOneBatch())).containsExactly(Step.DELETE_PREVIOUS);
    }

    private List<ReplicaAction> reset(long logStart) {
        EpochOffset atStart = new EpochOffset(40, logStart, 77);
        return hear(
                new LeaderMessage.Reset(EPOCH, ResetCause.BELOW_LOG_START, 0, logStart, atStart, ProducerRows.NONE));
    }

    private List<ReplicaAction> copyOneBatch() {
        hear(new LeaderMessage.Matched(EPOCH, 100, 100, 200));
        return hear(new LeaderMessage.Data(EPOCH, 100, 200, List.of(stamped(100, 40))));
    }

    private List<ReplicaAction> hear(LeaderMessage message) {
        return fixture.replica.onLeaderMessage(stream(2), message);
    }

    private static List<Step> steps(List<ReplicaAction> actions) {
        return only(ChangeLogs.class, actions).stream().map(ChangeLogs::step).toList();
    }
}
