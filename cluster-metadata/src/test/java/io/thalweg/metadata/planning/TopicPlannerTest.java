package io.thalweg.metadata.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.AccessFixture;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class TopicPlannerTest {

    private static final TopicId ID = new TopicId(new UUID(3, 4));

    private static TopicPlan.Planned planned(TopicPlan plan) {
        return plan.fold(outcome -> outcome, rejection -> {
            throw new AssertionError(rejection.message());
        });
    }

    private static CommandReply.Rejected refused(TopicPlan plan) {
        return plan.fold(
                outcome -> {
                    throw new AssertionError("planned: " + outcome);
                },
                rejection -> rejection);
    }

    private static TopicPlan plan(ClusterFixture cluster, String name, int partitions, int replicas) {
        return TopicPlanner.plan(cluster.image(), new TopicRequest(name, partitions, replicas, Map.of()), ID, 1);
    }

    @Test
    void shouldTakeAChosenPlacementOnlyIfApplyWould() {
        ClusterFixture cluster = ClusterFixture.withBrokers(3);
        List<List<BrokerId>> even = List.of(List.of(new BrokerId(3)), List.of(new BrokerId(3)));
        List<List<BrokerId>> uneven = List.of(List.of(new BrokerId(3)), List.of(new BrokerId(1), new BrokerId(2)));

        TopicPlan chosen = TopicPlanner.plan(cluster.image(), new TopicRequest("t", 0, 0, Map.of(), even), ID, 1);
        TopicPlan wrong = TopicPlanner.plan(cluster.image(), new TopicRequest("t", 0, 0, Map.of(), uneven), ID, 1);

        assertThat(planned(chosen).command().replicas()).isEqualTo(even);
        cluster.accept(planned(chosen).command());
        assertThat(refused(wrong).message()).contains("same number of replicas");
    }

    /** A client would retry {@code BROKER_NOT_READY} until its timeout. */
    @Test
    void shouldRefuseAChosenPlacementOnADrainingBrokerWithoutInvitingARetry() {
        ClusterFixture cluster = ClusterFixture.withBrokers(3);
        cluster.accept(planned(plan(cluster, "old", 1, 1)).command());
        cluster.accept(new Command.DrainBroker(new BrokerId(3), true));
        List<List<BrokerId>> draining = List.of(List.of(new BrokerId(3)));

        TopicPlan creation = TopicPlanner.plan(
                cluster.image(), new TopicRequest("new", 0, 0, Map.of(), draining), new TopicId(new UUID(9, 9)), 1);
        AlterationPlan growth = AlterationPlanner.plan(
                cluster.image(), new AlterationRequest("old", Map.of(), Set.of(), 2, draining), 1);

        assertThat(List.of(refused(creation), ((AlterationPlan.Refused) growth).rejection()))
                .extracting(CommandReply.Rejected::reason)
                .containsOnly(RejectionReason.BROKER_NOT_USABLE);
    }

    @Test
    void shouldFillInDefaultsAndPlanWhatApplyAccepts() {
        ClusterFixture cluster = ClusterFixture.withBrokers(5);

        TopicPlan.Planned plan = planned(plan(cluster, "t", 0, 0));

        assertThat(plan.command().replicas())
                .singleElement()
                .satisfies(list -> assertThat(list).hasSize(3));
        assertThat(plan.warnings()).isEmpty();
        cluster.accept(plan.command());
    }

    @Test
    void shouldUseFewerReplicasOnSmallClusterAndSaySo() {
        ClusterFixture cluster = ClusterFixture.withBrokers(1);

        TopicPlan.Planned plan = planned(plan(cluster, "t", 4, 0));

        assertThat(plan.command().config()).containsEntry(TopicConfig.MIN_INSYNC_REPLICAS, "1");
        assertThat(plan.warnings())
                .anyMatch(warning -> warning.contains("lowered from 2 to 1"))
                .anyMatch(warning -> warning.contains("one replica"));
        cluster.accept(plan.command());
    }

    @Test
    void shouldWarnWhenOneFailureStopsWrites() {
        ClusterFixture cluster = ClusterFixture.withBrokers(3);

        assertThat(planned(plan(cluster, "t", 1, 2)).warnings())
                .anyMatch(warning -> warning.contains("rejects writes"));
    }

    @Test
    void shouldRefuseMoreReplicasThanUsableBrokers() {
        ClusterFixture cluster = AccessFixture.withBrokers(3, FeatureLevel.SUPPORTED);
        cluster.accept(new Command.DrainBroker(new BrokerId(1), true, true));
        cluster.accept(new Command.DrainBroker(new BrokerId(2), true, true));

        CommandReply.Rejected rejection = refused(plan(cluster, "t", 1, 2));

        assertThat(rejection.reason()).isEqualTo(RejectionReason.NOT_ENOUGH_BROKERS);
        assertThat(rejection.details()).containsEntry("wanted", "2").containsEntry("active", "1");
        assertThat(refused(plan(new ClusterFixture(), "t", 0, 0)).reason())
                .isEqualTo(RejectionReason.NOT_ENOUGH_BROKERS);
    }

    @Test
    void shouldRefuseBadNamesNumbersAndSettings() {
        ClusterFixture cluster = ClusterFixture.withBrokers(3);
        cluster.createTopic("taken", 2, 1, 2, 3);

        assertThat(refused(plan(cluster, "a b", 1, 1)).reason()).isEqualTo(RejectionReason.INVALID_NAME);
        assertThat(refused(plan(cluster, "__coordinator", 1, 1)).reason()).isEqualTo(RejectionReason.INVALID_NAME);
        assertThat(refused(plan(cluster, "taken", 1, 1)).reason()).isEqualTo(RejectionReason.TOPIC_EXISTS);
        assertThat(refused(plan(cluster, "t", 10_001, 1)).reason()).isEqualTo(RejectionReason.INVALID_REQUEST);
        assertThat(refused(plan(cluster, "t", -1, 1)).reason()).isEqualTo(RejectionReason.INVALID_REQUEST);
        assertThat(refused(plan(cluster, "t", 1, -1)).reason()).isEqualTo(RejectionReason.INVALID_REQUEST);
        TopicRequest odd = new TopicRequest("t", 1, 1, Map.of("retenton.ms", "1"));
        CommandReply.Rejected rejection = refused(TopicPlanner.plan(cluster.image(), odd, ID, 1));
        assertThat(rejection.reason()).isEqualTo(RejectionReason.INVALID_CONFIG);
        assertThat(rejection.details()).containsEntry("nearest", "retention.ms");
    }

    @Test
    void shouldPlanCoordinatorOnlyOnceEnoughBrokersAreActive() {
        ClusterFixture cluster = ClusterFixture.withBrokers(2);
        assertThat(refused(TopicPlanner.planCoordinator(cluster.image(), 3, ID, 1))
                        .reason())
                .isEqualTo(RejectionReason.NOT_ENOUGH_BROKERS);

        cluster.join(3);
        Command.CreateTopic command =
                planned(TopicPlanner.planCoordinator(cluster.image(), 3, ID, 1)).command();

        assertThat(command.internal()).isTrue();
        assertThat(command.replicas()).hasSize(64).allMatch(list -> list.size() == 3);
        cluster.accept(command);
    }
}
