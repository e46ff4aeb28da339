package io.thalweg.metadata.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.apply.TierFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RecoveryEvidence;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TopicNames;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class RecoveryPlannerTest {

    private final ClusterFixture cluster = ClusterFixture.withBrokers(3);
    private final Partition partition = cluster.createTopic("orders", 2, 1, 2);

    /** Broker 1 lost its disk; broker 2 has everything and is down. */
    private void loseOneAndMissOne() {
        cluster.fence(1, 2);
        cluster.restart(1, RestartKind.LOSSY, 0);
        cluster.activate(1);
    }

    private void loseBoth() {
        loseOneAndMissOne();
        cluster.restart(2, RestartKind.LOSSY, 0);
        cluster.activate(2);
    }

    private RecoveryEvidence evidence(int broker, long lastEpoch, long highWatermark, long logEnd) {
        return new RecoveryEvidence(cluster.identity(broker), lastEpoch, 0, logEnd, highWatermark, false);
    }

    private RecoveryPlan plan(@Nullable BrokerId chosen, boolean force, RecoveryEvidence... evidence) {
        setLevel(FeatureLevel.SUPPORTED);
        RecoveryRequest request = new RecoveryRequest(List.of(evidence), chosen, force, "disks lost", true);
        return RecoveryPlanner.plan(cluster.image(), cluster.now(partition), request);
    }

    private static RecoveryPlan.Planned planned(RecoveryPlan plan) {
        assertThat(plan).isInstanceOf(RecoveryPlan.Planned.class);
        return (RecoveryPlan.Planned) plan;
    }

    private static CommandReply.Rejected refused(RecoveryPlan plan) {
        assertThat(plan).isInstanceOf(RecoveryPlan.Refused.class);
        return ((RecoveryPlan.Refused) plan).rejection();
    }

    private void setLevel(int level) {
        var edit = new ImageEdit(cluster.image(), cluster.image().index());
        edit.counters(edit.counters().withFeatureLevel(level));
        cluster.restartFrom(edit.restored());
    }

    private Command.RecoverLeader withGap() {
        return planned(plan(null, true, evidence(1, 5, 10, 10))).command();
    }

    @Test
    void shouldSkipOffsetsOnlyFromTheLevelOfWideGaps() {
        loseOneAndMissOne();
        Command.RecoverLeader skipping = withGap();
        assertThat(skipping.skipTo()).isGreaterThan(10 + LostNumbers.MIN_OFFSETS);

        setLevel(FeatureLevel.WIDE_GAPS - 1);
        assertThat(cluster.apply(skipping).accepted()).isFalse();

        setLevel(FeatureLevel.WIDE_GAPS);
        cluster.accept(skipping);
        assertThat(cluster.now(partition).skipTo()).isEqualTo(skipping.skipTo());
    }

    @Test
    void shouldLeaveNoGapInAStandbyUntilItIsPromoted() {
        loseOneAndMissOne();
        setLevel(FeatureLevel.WIDE_GAPS);
        Partition staged = cluster.createTopic(TopicNames.MIRROR_PREFIX + "staged." + new UUID(1, 2), 1, 3);
        assertThat(withGap().skipTo()).isZero();

        cluster.createTopic(TopicNames.MIRROR_FENCE, 1, 3);
        assertThat(withGap().skipTo()).isPositive();
        assertThat(SkippedOffsets.end(cluster.image(), staged, List.of())).isZero();
    }

    @Test
    void shouldRefuseWhileSomebodyLeads() {
        assertThat(refused(plan(null, true, evidence(1, 5, 10, 10))).reason())
                .isEqualTo(RejectionReason.RECOVERY_NOT_NEEDED);
    }

    @Test
    void shouldWantEvidenceOfAHolderThatIsDownUnlessForced() {
        loseOneAndMissOne();

        CommandReply.Rejected rejection = refused(plan(null, false, evidence(1, 5, 10, 10)));
        assertThat(rejection.reason()).isEqualTo(RejectionReason.WOULD_LOSE_DATA);
        assertThat(rejection.details()).containsEntry("missing", "2");

        assertThat(planned(plan(null, true, evidence(1, 5, 10, 10))).losses())
                .singleElement()
                .asString()
                .contains("Broker 2 has every acknowledged record and is not running");
    }

    @Test
    void shouldNotCountTieredRecordsAsLost() {
        loseBoth();
        Partition tiered = cluster.now(partition).tiered(TierFixture.uploaded(TierRoot.NONE, 0, 50), 0);
        RecoveryEvidence empty = evidence(1, 0, 0, 0);

        var losses = new RecoveryLosses(cluster.image(), tiered, empty)
                .sentences(List.of(empty, evidence(2, 5, 60, 60)), List.of());

        assertThat(losses.toString())
                .contains("Records 50..59 were committed", "below offset 50")
                .doesNotContain("without records");
    }

    @Test
    void shouldSayWhichRecordsAreLostAndWhichMayBe() {
        loseBoth();

        RecoveryPlan.Planned plan =
                planned(plan(new BrokerId(1), false, evidence(1, 5, 0, 1_200), evidence(2, 5, 1_300, 1_351)));

        assertThat(plan.leader()).isEqualTo(new BrokerId(1));
        assertThat(plan.losses())
                .containsExactly(
                        "Records 1200..1299 were committed, according to broker 2, and will be lost.",
                        "Records 1300..1350, which broker 2 has, may have been acknowledged and will be lost.");
    }

    @Test
    void shouldWarnOfALaterEpochEvenIfTheChosenLogIsLonger() {
        loseBoth();

        RecoveryPlan.Planned plan =
                planned(plan(new BrokerId(1), false, evidence(1, 5, 0, 90), evidence(2, 8, 50, 80)));

        assertThat(plan.losses()).singleElement().asString().contains("leader epoch 8", "whatever their offsets");
    }

    @Test
    void shouldTakeTheBestLogAndPromiseNothingWhereNobodyHasMore() {
        loseBoth();

        RecoveryPlan.Planned plan = planned(plan(null, false, evidence(1, 5, 10, 40), evidence(2, 5, 30, 44)));

        assertThat(plan.leader()).isEqualTo(new BrokerId(2));
        assertThat(plan.losses()).singleElement().asString().startsWith("No replica has more records than broker 2");
        assertThat(cluster.apply(plan.command()).accepted()).isTrue();
    }

    @Test
    void shouldSayWhatADamagedReplicaMeansAndThatAnEmptyLogBeginsAnew() {
        loseBoth();
        RecoveryEvidence damaged = new RecoveryEvidence(cluster.identity(2), 5, 0, 10, 10, true);

        assertThat(planned(plan(null, false, evidence(1, 0, 0, 0), damaged)).losses())
                .hasSize(4)
                .anySatisfy(loss -> assertThat(loss).contains("damaged"))
                .anySatisfy(loss -> assertThat(loss).contains("restarts without records"));
    }

    @Test
    void shouldPreferAnOlderLogToOneThatLacksItsCleanSection() {
        loseBoth();
        RecoveryEvidence incomplete = new RecoveryEvidence(cluster.identity(2), 0, 500, 510, 510, false);

        RecoveryPlan.Planned plan = planned(plan(null, false, evidence(1, 5, 40, 40), incomplete));
        RecoveryPlan.Planned chosen = planned(plan(new BrokerId(2), false, evidence(1, 5, 40, 40), incomplete));

        assertThat(plan.leader()).isEqualTo(new BrokerId(1));
        assertThat(plan.losses()).anyMatch(loss -> loss.contains("broker 2 is incomplete"));
        assertThat(chosen.losses()).singleElement().asString().contains("lacks its clean section", "below offset 500");
    }
}
