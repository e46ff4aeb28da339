package io.thalweg.metadata.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.TrimProposal;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RecoveryEvidence;
import io.thalweg.metadata.model.RestartKind;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TrimPartitionsTest {

    private final ClusterFixture cluster = clusterAt(FeatureLevel.DENSE_OFFSETS);
    private final Partition partition = cluster.createTopic("t", 1, 1, 2);

    private static ClusterFixture clusterAt(int level) {
        ClusterFixture cluster = new ClusterFixture();
        for (int id = 1; id <= 2; id++) {
            cluster.accept(AccessFixture.register(
                    ClusterFixture.registration(id, 1, RestartKind.CLEAN, 0, 0), level, BrokerSecurity.NONE));
            cluster.activate(id);
        }
        return cluster;
    }

    private static Command trim(ClusterFixture in, Partition seen, long offset) {
        return new Command.TrimPartitions(
                in.identity(1), List.of(new TrimProposal(seen.uid(), seen.leaderEpoch(), offset)));
    }

    @Test
    void shouldKeepTheHighestTrimThroughElections() {
        cluster.accept(trim(cluster, partition, 70));
        assertThat(cluster.changes().partitions()).containsExactly(partition.uid());
        assertThat(cluster.accept(trim(cluster, partition, 50)).items()).containsExactly(ItemOutcome.ACCEPTED);
        assertThat(cluster.now(partition).version()).isEqualTo(partition.version());

        cluster.fence(1);

        assertThat(cluster.leader(partition)).isEqualTo(2);
        assertThat(cluster.now(partition).trimmedTo()).isEqualTo(70);
    }

    @Test
    void shouldRejectTheTrimOfADeposedLeader() {
        cluster.fence(1);
        cluster.activate(1);

        assertThat(cluster.accept(trim(cluster, partition, 70)).items()).noneMatch(ItemOutcome::accepted);
        assertThat(cluster.now(partition).trimmedTo()).isZero();
    }

    @Test
    void shouldRejectATrimBelowTheFeatureLevel() {
        ClusterFixture old = clusterAt(FeatureLevel.DENSE_OFFSETS - 1);

        assertThat(old.reject(trim(old, old.createTopic("t", 1, 1, 2), 70)))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
    }

    @ParameterizedTest
    @CsvSource({"40, 40", "90, 70"})
    void shouldNotHideRecordsThatAreWrittenAfterARecovery(long winnersEnd, long trimmedTo) {
        cluster.accept(trim(cluster, partition, 70));
        cluster.fence(2, 1);
        cluster.accept(AccessFixture.register(
                ClusterFixture.registration(2, 2, RestartKind.LOSSY, 0, 0),
                FeatureLevel.DENSE_OFFSETS,
                BrokerSecurity.NONE));
        cluster.activate(2);
        Partition leaderless = cluster.now(partition);

        cluster.accept(new Command.RecoverLeader(
                partition.uid(),
                leaderless.leaderEpoch(),
                leaderless.version(),
                List.of(new RecoveryEvidence(cluster.identity(2), 5, 0, winnersEnd, 0, false)),
                true,
                "disks lost",
                null,
                0));

        assertThat(cluster.now(partition).trimmedTo()).isEqualTo(trimmedTo);
    }
}
