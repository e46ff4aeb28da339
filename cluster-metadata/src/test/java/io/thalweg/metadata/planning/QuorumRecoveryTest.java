package io.thalweg.metadata.planning;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.controller.RecoveryDuty;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.RecoveryEvidence;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class QuorumRecoveryTest {
    private static final BrokerId SURVIVOR = new BrokerId(1);

    private final ClusterFixture cluster = ClusterFixture.withBrokers(4);

    @Test
    void shouldSkipTheNumbersThatTheLostVotersHaveIssued() {
        ClusterImage outdated = cluster.image();
        cluster.createTopic("lost", 1, 2);
        cluster.accept(new Command.AllocateProducerIds(cluster.identity(2), 1));
        ClusterImage lost = cluster.image();

        recover(outdated);

        ClusterImage image = cluster.image();
        assertThat(image.index()).isGreaterThan(lost.index() + 1_000_000);
        assertThat(image.counters().nextProducerId())
                .isGreaterThan(lost.counters().nextProducerId());
        assertThat(image.counters().nextPartitionUid())
                .isGreaterThan(lost.counters().nextPartitionUid());
    }

    @Test
    void shouldRaiseTheMinimumWithEachReplicaAndNeverLowerItAgain() {
        Partition partition = cluster.createTopic("orders", 2, 2, 1, 3);
        recover(cluster.image(), partition);
        report(partition, false, Map.of(1, 10));
        assertThat(cluster.leader(partition)).isOne();
        assertThat(cluster.image().minInsyncReplicas(cluster.now(partition))).isOne();

        cluster.activate(2);
        cluster.accept(cluster.proposal(cluster.now(partition), cluster.entry(2), cluster.entry(1)));
        cluster.fence(2);

        assertThat(cluster.holders(partition)).containsExactly(2, 1);
        assertThat(cluster.image().minInsyncReplicas(cluster.now(partition))).isEqualTo(2);
    }

    @Test
    void shouldWaitForAHolderThatMayHaveSurvivedToo() {
        Partition partition = cluster.createTopic("orders", 2, 1, 2, 4);
        cluster.fence(1);
        recover(cluster.image(), partition);

        report(partition, false, Map.of(1, 5, 2, 0));
        assertThat(cluster.now(partition).leader()).isNull();
        report(partition, false, Map.of(1, 5, 2, 0, 4, 10));
        assertThat(cluster.leader(partition)).isEqualTo(4);
    }

    @Test
    void shouldNotPreferAnEmptyLogToADamagedOne() {
        Partition partition = cluster.createTopic("orders", 2, 1, 2, 3);
        recover(cluster.image(), partition);

        report(partition, true, Map.of(1, 10, 2, 0, 3, 0));

        assertThat(cluster.now(partition).leader()).isNull();
    }

    @Test
    void shouldKeepTheLogsOfALostReassignmentAndOfLostPartitions() {
        Partition moved = cluster.createTopic("orders", 2, 2, 3);
        ClusterImage outdated = cluster.image();
        var added = List.of(moved.replicas(), List.of(SURVIVOR, new BrokerId(2)));
        cluster.accept(new Command.AlterTopic(moved.topic(), outdated.index(), Map.of(), Set.of(), 1, added));
        Partition third = requireNonNull(cluster.image().partition(new PartitionId(moved.topic(), 2)));

        recover(outdated, moved, third);

        assertThat(cluster.holders(moved)).containsExactly(1);
        assertThat(cluster.now(moved).goal()).isEqualTo(moved.replicas());
        assertThat(requireNonNull(cluster.image().topic("orders")).partitions())
                .hasSize(3)
                .endsWith(third.uid());
    }

    private void recover(ClusterImage stored, Partition... logs) {
        var survivor = new QuorumRecovery.Survivor(
                SURVIVOR,
                Set.of(new BrokerId(2), new BrokerId(3)),
                Stream.of(logs).collect(Collectors.toMap(Partition::uid, Partition::id)),
                0,
                0,
                1,
                Map.of());
        cluster.restartFrom(QuorumRecovery.image(stored, survivor, partition -> partition));
    }

    private void report(Partition partition, boolean survivorIsDamaged, Map<Integer, Integer> logEnds) {
        var duty = new RecoveryDuty();
        logEnds.forEach((id, end) -> duty.heard(
                partition.uid(),
                cluster.now(partition).leaderEpoch(),
                new RecoveryEvidence(cluster.activate(id), 1, 0, end, end, survivorIsDamaged && id == 1)));
        duty.due(cluster.image(), 0).recoveries().forEach(cluster::accept);
    }
}
