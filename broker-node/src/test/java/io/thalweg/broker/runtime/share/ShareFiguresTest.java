package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.GROUP;
import static io.thalweg.broker.runtime.share.LeaderRig.HOUR;
import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareOutcome.RELEASE;
import static io.thalweg.broker.share.ShareSettingCatalogue.SCHEDULE;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareDiagnosis;
import io.thalweg.broker.share.ShareFigures;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ShareFiguresTest {
    @Test
    void shouldCountUnfinishedAndUnreadRecords() {
        LeaderRig rig = new LeaderRig();
        rig.produce(4, 5, 1);
        rig.advance(7_000);
        Acquired acquired = rig.receive(4);
        rig.ack(acquired, ACCEPT, 0, 2);
        rig.ack(acquired, RELEASE, 1);

        assertThat(rig.figures())
                .isEqualTo(new ShareFigures(1, 18, 1, 1, 7_000, 0, 0, 0, false)
                        .with(new ShareDiagnosis(1, "", rig.wallMillis, 0, "", 0, 0)));
        assertThat(rig.snapshot().totals()).isEqualTo(new ShareSnapshot.Totals(4, 2, 1, 0, 0, 0, 0, 0, 0));
    }

    @Test
    void shouldAgeRecordsThatNoWorkerHasComeBackFor() {
        LeaderRig rig = new LeaderRig();
        rig.receive(1);
        rig.advance(HOUR);
        rig.log.abortedBatches.add(rig.produce("aborted").baseOffset());
        rig.advance(HOUR);
        rig.produce("a", "b");
        rig.advance(HOUR);
        rig.failOver();

        assertThat(rig.figures()).isEqualTo(new ShareFigures(0, 2, 0, 0, HOUR, 0, 0, 0, false));
    }

    @Test
    void shouldAgeAnUnreadScheduledRecordFromItsDueTime() {
        LeaderRig rig = new LeaderRig(SCHEDULE, "timestamp");
        rig.receive(1);
        rig.produceAt(rig.wallMillis + 2 * HOUR);
        rig.advance(HOUR);
        assertThat(rig.figures().oldestDueAgeMillis()).isZero();

        rig.advance(HOUR + 5);

        assertThat(rig.figures().oldestDueAgeMillis()).isEqualTo(5);
    }

    @Test
    void shouldNotStartAGroupForFiguresOrAcknowledgements() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        rig.advance(1_000);
        var stray = new Acknowledgement(0, 0, new LockClaim.Member("m"), ACCEPT, OptionalInt.empty(), "");

        assertThat(rig.figures()).isEqualTo(new ShareFigures(0, 2, 0, 0, 1_000, 0, 0, 0, false));
        assertThat(rig.await(rig.leaders.acknowledge(KEY, List.of(stray)))).containsExactly(AckResult.LOCK_LOST);
        rig.await(rig.leaders.releaseMember(KEY, "m", true));

        assertThat(rig.coordinator.shard.describe(GROUP).startOffsets()).isEmpty();
        assertThat(rig.snapshot().stateBytes()).isZero();
    }

    @Test
    void shouldShowAResetAtOnce() {
        LeaderRig rig = new LeaderRig();
        rig.produce("a", "b");
        rig.ack(rig.receive(2), ACCEPT);
        rig.advance(1);

        rig.coordinator.shard.reset(GROUP, Map.of(KEY.partition(), 1L), 0);

        assertThat(rig.figures()).returns(1L, ShareFigures::startOffset).returns(1L, ShareFigures::backlog);
    }

    @Test
    void shouldNotCountRecordsTwiceThatAreReadDuringTheCount() {
        LeaderRig rig = new LeaderRig();
        rig.produce(10, 1, 1);
        rig.receive(1);
        rig.diskHangs = true;
        CompletableFuture<ShareFigures> figures = rig.leaders.figures(KEY);
        rig.run();
        rig.receive(5);
        rig.diskHangs = false;

        assertThat(rig.await(figures).backlog()).isEqualTo(10);
    }

    @Test
    void shouldMeasureTheRetentionOfAScheduledRecordFromItsAppend() {
        LeaderRig rig = new LeaderRig(SCHEDULE, "timestamp");
        rig.produceAt(rig.wallMillis + 2 * HOUR);
        rig.advance(HOUR);
        assertThat(rig.figures().diagnosis().minRetentionMillis()).as("unread").isEqualTo(2 * HOUR);

        rig.poll(1);
        assertThat(rig.figures().diagnosis().minRetentionMillis()).as("read").isEqualTo(2 * HOUR);

        rig.advance(2 * HOUR);
        Acquired job = rig.receive(1);
        assertThat(rig.figures().diagnosis().minRetentionMillis()).as("due").isEqualTo(3 * HOUR);

        rig.ack(job, ACCEPT);
        assertThat(rig.figures().diagnosis().minRetentionMillis()).isZero();
    }
}
