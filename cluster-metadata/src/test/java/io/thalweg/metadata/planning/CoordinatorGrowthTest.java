package io.thalweg.metadata.planning;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.ReplicaMove;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.TopicId;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class CoordinatorGrowthTest {

    @Test
    void shouldAddReplicasOnUnusedRacksEvenlyAndOnlyOnce() {
        RackedCluster cluster = withOneReplica("a", "a", "b", "c", "c");

        List<ReplicaMove> moves = CoordinatorGrowth.plan(cluster.image(), 5);
        cluster.metadata.accept(new Command.Reassign(moves));
        assertThat(CoordinatorGrowth.plan(cluster.image(), 5)).isEmpty();
        cluster.finish();

        assertThat(cluster.goals()).hasSize(8).allMatch(goal -> goal.size() == 3 && cluster.usesAllRacks(goal));
        assertThat(cluster.goals())
                .filteredOn(goal -> goal.contains(new BrokerId(4)))
                .hasSize(4);
        assertThat(CoordinatorGrowth.plan(cluster.image(), 5)).isEmpty();
        assertThat(CoordinatorGrowth.plan(cluster.image(), 1)).isEmpty();
    }

    @Test
    void shouldNotExceedTheNumberOfVoters() {
        assertThat(CoordinatorGrowth.plan(withOneReplica("", "", "").image(), 1))
                .isEmpty();
    }

    @Test
    void shouldUseOnlyBrokersThatAreActiveAndNotDraining() {
        RackedCluster cluster = withOneReplica("", "", "", "");
        cluster.metadata.fence(2);
        cluster.metadata.accept(new Command.DrainBroker(new BrokerId(3), true));

        assertThat(CoordinatorGrowth.plan(cluster.image(), 3))
                .extracting(ReplicaMove::replicas)
                .containsOnly(List.of(new BrokerId(1), new BrokerId(4)));
    }

    @Test
    void shouldCreateTheTopicForTheCurrentVoters() {
        var one = new RackedCluster(List.of("")).image();
        var three = new RackedCluster(List.of("", "", "")).image();

        assertThat(CoordinatorGrowth.initialReplicas(one, 3, 3)).as("starting").isEqualTo(3);
        assertThat(CoordinatorGrowth.initialReplicas(three, 3, 1)).as("grown").isEqualTo(3);
        assertThat(CoordinatorGrowth.initialReplicas(one, 1, 3)).as("shrunk").isOne();
        assertThat(CoordinatorGrowth.initialReplicas(three, 1, 1)).isOne();
    }

    @Test
    void shouldRaiseTheMinimumAfterGrowthAndLowerItForOneVoter() {
        RackedCluster cluster = withOneReplica("", "", "");
        cluster.metadata.accept(new Command.Reassign(CoordinatorGrowth.plan(cluster.image(), 3)));
        assertThat(CoordinatorGrowth.adjustMinimum(cluster.image(), 3)).isNull();
        cluster.finish();

        for (int voters : List.of(3, 1)) {
            cluster.metadata.accept(requireNonNull(CoordinatorGrowth.adjustMinimum(cluster.image(), voters)));
            assertThat(cluster.image().partitions())
                    .map(cluster.image()::minInsyncReplicas)
                    .containsOnly(Math.min(voters, 2));
            assertThat(CoordinatorGrowth.adjustMinimum(cluster.image(), voters)).isNull();
            assertThat(CoordinatorGrowth.adjustMinimum(cluster.image(), 2)).isNull();
        }
    }

    private static RackedCluster withOneReplica(String... racks) {
        RackedCluster cluster = new RackedCluster(List.of(racks));
        cluster.metadata.accept(new Command.CreateTopic(
                new TopicId(new UUID(1, 1)),
                TopicPlanner.COORDINATOR_TOPIC,
                true,
                Map.of("min.insync.replicas", "1"),
                Collections.nCopies(8, List.of(new BrokerId(1)))));
        return cluster;
    }
}
