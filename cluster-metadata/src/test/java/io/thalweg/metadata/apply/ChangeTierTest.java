package io.thalweg.metadata.apply;

import static io.thalweg.metadata.apply.TierFixture.segment;
import static io.thalweg.metadata.apply.TierFixture.uploaded;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RecoveryEvidence;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.Tiering;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 leads a partition whose offsets 10 to 49 are in the tier. */
final class ChangeTierTest {
    private final ClusterFixture cluster = AccessFixture.withBrokers(2, FeatureLevel.TIERING);
    private final Partition partition = cluster.createTopic("t", 1, 1, 2);
    private final TierRoot root = uploaded(TierRoot.NONE, 10, 50);

    ChangeTierTest() {
        assertThat(cluster.reject(advance(root, 10))).isEqualTo(RejectionReason.INVALID_REQUEST);
        cluster.accept(TierFixture.ENABLE);
        commit(root, 10);
    }

    @Test
    void shouldKeepTheFirstTierAndTheNewestCatalog() {
        cluster.accept(new TierChange.CommitCatalog(4).command());
        cluster.accept(new TierChange.CommitCatalog(3).command());
        cluster.reject(new TierChange.CommitCatalog(1_000).command());
        cluster.accept(new TierChange.Enable(TierFixture.LOCATION, new UUID(7, 7)).command());
        cluster.reject(new TierChange.Enable(new TierLocation("/other", "", ""), new UUID(7, 7)).command());

        assertThat(cluster.image().tiering()).isEqualTo(new Tiering(TierFixture.LOCATION, new UUID(5, 6), 4));
    }

    @Test
    void shouldRejectTieringBelowTheFeatureLevel() {
        assertThat(AccessFixture.withBrokers(1, FeatureLevel.TIERING - 1).reject(TierFixture.ENABLE))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
    }

    @Test
    void shouldCommitOnlyOneRootPerVersion() {
        long digest = cluster.image().digest();
        TierRoot winner = uploaded(root, 50, 60);

        commit(winner, 0);

        assertThat(cluster.changes().partitions()).containsExactly(partition.uid());
        assertThat(cluster.image().digest()).isNotEqualTo(digest);
        assertThat(cluster.now(partition).version()).isEqualTo(partition.version());
        assertThat(cluster.now(partition).trimmedTo()).isEqualTo(10);
        assertThat(List.of(winner.bytes(), winner.records())).containsExactly(500L, 50L);
        commit(winner, 0);
        assertRejected(uploaded(root, 50, 70), 20, RejectionReason.STALE_VERSION);
        assertRejected(winner.unchanged().unchanged(), 0, RejectionReason.STALE_VERSION);
    }

    @Test
    void shouldKeepTheRootThroughAnElectionAndFenceTheOldLeader() {
        cluster.fence(1);
        cluster.activate(1);

        assertRejected(uploaded(root, 50, 60), 0, RejectionReason.STALE_LEADER_EPOCH);
        assertThat(cluster.now(partition).tier()).isEqualTo(root);
    }

    @Test
    void shouldRejectARootThatLosesRecords() {
        assertRejected(root.emptied(), 49, RejectionReason.INVALID_REQUEST);
        assertRejected(root.next(segment(2, 10, 40), segment(2, 10, 40), 40, 0), 0, RejectionReason.INVALID_REQUEST);
        commit(root.emptied(), 50);

        assertRejected(uploaded(root.emptied(), 51, 60), 0, RejectionReason.INVALID_REQUEST);
        commit(uploaded(root.emptied(), 51, 60), 51);
    }

    @Test
    void shouldRejectARootWithObjectsThatWereDeletable() {
        assertRejected(root.next(root.first(), segment(1, 50, 60), 60, 0), 0, RejectionReason.INVALID_REQUEST);
        commit(root.emptied(), 50);

        assertRejected(
                root.emptied().next(root.first(), segment(3, 50, 60), 60, 0), 0, RejectionReason.INVALID_REQUEST);
    }

    @Test
    void shouldAcceptANewSegmentThatStraddlesTheEndOfAnExpiredTier() {
        commit(root.emptied(), 50);

        commit(uploaded(root.emptied(), 45, 60), 50);

        assertThat(cluster.now(partition).trimmedTo()).isEqualTo(50);
    }

    @Test
    void shouldNeverHaveSegmentsInAnIndexedTopic() {
        ClusterFixture upgraded = AccessFixture.withBrokers(1, FeatureLevel.KEY_INDEX);
        upgraded.accept(TierFixture.ENABLE);
        Partition tiered = upgraded.createTopic("t", 1, 1);
        upgraded.accept(TierFixture.advance(upgraded.identity(1), tiered, root, 10));
        long version = Objects.requireNonNull(upgraded.image().topic("t")).version();
        Command index =
                new Command.AlterTopic(tiered.topic(), version, Map.of("key.index", "true"), Set.of(), 1, List.of());

        assertThat(upgraded.reject(index)).isEqualTo(RejectionReason.INVALID_CONFIG);
        upgraded.accept(TierFixture.advance(upgraded.identity(1), tiered, root.emptied(), 50));
        upgraded.accept(index);

        Command upload = TierFixture.advance(upgraded.identity(1), tiered, uploaded(root.emptied(), 50, 60), 0);
        assertThat(upgraded.accept(upload).items())
                .containsExactly(ItemOutcome.rejected(RejectionReason.INVALID_CONFIG));
    }

    @Test
    void shouldNeverHaveSegmentsInACompactedTopic() {
        long version = Objects.requireNonNull(cluster.image().topic("t")).version();
        Command compact = new Command.AlterTopic(
                partition.topic(), version, Map.of("cleanup.policy", "compact,delete"), Set.of(), 1, List.of());

        assertThat(cluster.reject(compact)).isEqualTo(RejectionReason.INVALID_CONFIG);
        commit(root.emptied(), 50);
        cluster.accept(compact);

        assertRejected(uploaded(root.emptied(), 50, 60), 0, RejectionReason.INVALID_CONFIG);
        commit(root.emptied().unchanged(), 0);
    }

    @Test
    void shouldRejectAnUploadOfADeletedTopic() {
        cluster.accept(new Command.DeleteTopic(partition.topic()));

        assertRejected(uploaded(root, 50, 60), 0, RejectionReason.TOPIC_NOT_FOUND);
    }

    @ParameterizedTest
    @CsvSource({"30, 0, 30", "70, 0, 50", "70, 60, 60"})
    void shouldNotUndoATrimInsideTheTierByARecovery(long logStart, long winnersEnd, long expected) {
        commit(root.unchanged(), logStart);
        cluster.fence(2, 1);
        cluster.accept(AccessFixture.register(
                ClusterFixture.registration(2, 2, RestartKind.LOSSY, 0, 0), FeatureLevel.TIERING, BrokerSecurity.NONE));
        cluster.activate(2);
        Partition leaderless = cluster.now(partition);
        var evidence = List.of(new RecoveryEvidence(cluster.identity(2), 5, 0, winnersEnd, 0, false));

        cluster.accept(new Command.RecoverLeader(
                partition.uid(),
                leaderless.leaderEpoch(),
                leaderless.version(),
                evidence,
                true,
                "disks lost",
                null,
                0));

        assertThat(cluster.now(partition).trimmedTo()).isEqualTo(expected);
        assertThat(cluster.now(partition).tier()).isEqualTo(root.unchanged());
    }

    @Test
    void shouldKeepTheSnapshotSmallWhateverTheNumberOfSegments() throws MalformedImageException {
        int withOneSegment = ImageCodec.encode(cluster.image()).length;
        for (long from = 50; from < 2_050; from++) {
            commit(uploaded(cluster.now(partition).tier(), from, from + 1), 0);
        }
        cluster.accept(new TierChange.CommitCatalog(4).command());

        byte[] snapshot = ImageCodec.encode(cluster.image());

        assertThat(snapshot).hasSizeLessThan(withOneSegment + 20);
        assertThat(ImageCodec.decode(snapshot)).isEqualTo(cluster.image());
    }

    private void commit(TierRoot next, long logStart) {
        assertThat(cluster.accept(advance(next, logStart)).items()).containsExactly(ItemOutcome.ACCEPTED);
        assertThat(cluster.now(partition).tier()).isEqualTo(next);
    }

    private void assertRejected(TierRoot next, long logStart, RejectionReason reason) {
        assertThat(cluster.accept(advance(next, logStart)).items()).containsExactly(ItemOutcome.rejected(reason));
        assertThat(cluster.changes().empty()).isTrue();
    }

    private Command advance(TierRoot next, long logStart) {
        return CommandCodec.decode(
                CommandCodec.encode(TierFixture.advance(cluster.identity(1), partition, next, logStart)));
    }
}
