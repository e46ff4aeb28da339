package io.thalweg.metadata.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.command.ItemOutcome;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.RecoveryEvidence;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.undo.UndoTerms;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class TopicGrowthTest {
    private static final TopicId ID = new TopicId(new UUID(1, 1));
    private static final List<BrokerId> REPLICAS = List.of(new BrokerId(1));
    private static final Map<String, String> INDEXED = Map.of("key.index", "true");

    private ClusterFixture cluster = AccessFixture.withBrokers(1, FeatureLevel.KEY_ORDER);

    @AfterEach
    void readBackTheImage() throws MalformedImageException {
        ClusterImage restored = ImageCodec.decode(ImageCodec.encode(cluster.image()));
        assertThat(restored.topic(ID)).isEqualTo(topic());
        assertThat(restored.digest()).isEqualTo(cluster.image().digest());
    }

    @Test
    void shouldStoreNothingBelowTheLevel() {
        cluster = AccessFixture.withBrokers(1, FeatureLevel.KEY_ORDER - 1);
        create(Map.of());
        assertThat(cluster.reject(grow(2, GrowthTerms.FENCED))).isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
        assertThat(cluster.reject(mark(true))).isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
        cluster.accept(grow(2, GrowthTerms.PLAIN));
        assertThat(growth()).isEqualTo(TopicGrowth.NONE);
    }

    @Test
    void shouldTraceTheLineageThroughTwoSplits() {
        create(Map.of());
        Command first = grow(2, GrowthTerms.FENCED);
        cluster.accept(first);
        assertThat(growth().isClosed(1)).isTrue();
        assertThat(topic().countAt(0, 500)).isEqualTo(1);
        assertThat(cluster.reject(grow(4, GrowthTerms.PLAIN))).isEqualTo(RejectionReason.INVALID_REQUEST);
        cluster.accept(fence(0, 1, 70));
        cluster.accept(fence(0, 1, 80));
        cluster.accept(first);
        assertThat(cluster.reject(grow(5, GrowthTerms.FENCED))).isEqualTo(RejectionReason.INVALID_CONFIG);
        cluster.accept(grow(6, GrowthTerms.FENCED));
        cluster.accept(fence(0, 2, 90));

        assertThat(growth().ancestorsOf(5)).containsExactly(1, 0);
        assertThat(growth().descendantsOf(0)).containsExactly(1, 2, 4, 3, 5);
        assertThat(List.of(growth().isClosed(4), growth().isClosed(5))).containsExactly(false, true);
        assertThat(List.of(topic().countAt(0, 69), topic().countAt(0, 70), topic().countAt(0, 90)))
                .containsExactly(1, 2, 6);
        assertThat(growth().gapOf(1)).isZero();
    }

    @Test
    void shouldBeginAnIndexedChildAtItsFenceInANewEpoch() {
        create(INDEXED);
        cluster.accept(grow(2, GrowthTerms.FENCED));
        cluster.accept(fence(0, 1, 70));
        assertThat(partition(1).leaderEpoch().value()).isEqualTo(cluster.image().index());
        cluster.accept(grow(4, GrowthTerms.FENCED));
        cluster.accept(fence(1, 2, 0));

        assertThat(List.of(growth().gapOf(1), growth().gapOf(2), growth().gapOf(3)))
                .containsExactly(70L, 0L, 70L);
    }

    @Test
    void shouldNotSplitACompactedTopicWithoutAnIndex() {
        create(Map.of("cleanup.policy", "compact"));
        assertThat(cluster.reject(grow(2, GrowthTerms.FENCED))).isEqualTo(RejectionReason.INVALID_CONFIG);
    }

    @Test
    void shouldRejectTheFenceOfAnEarlierEpoch() {
        create(Map.of());
        cluster.accept(grow(2, GrowthTerms.FENCED));
        Command late = fence(0, 1, 70);
        cluster.fence(1);
        cluster.activate(1);

        assertThat(cluster.accept(late).items())
                .containsExactly(ItemOutcome.rejected(RejectionReason.STALE_LEADER_EPOCH));
        assertThat(growth().isFenced()).isFalse();
    }

    @Test
    void shouldTakeAnyCountOnlyIfNoKeyHasArrivedSinceTheDecision() {
        create(INDEXED);
        assertThat(growth().mark()).isEqualTo(KeyMark.KEYLESS);
        cluster.accept(grow(2, GrowthTerms.keyless(topic())));
        Command late = grow(3, GrowthTerms.keyless(topic()));
        cluster.accept(mark(true));
        assertThat(cluster.reject(grow(3, GrowthTerms.keyless(topic())))).isEqualTo(RejectionReason.STALE_VERSION);
        cluster.accept(mark(false));
        assertThat(cluster.reject(late)).isEqualTo(RejectionReason.STALE_VERSION);
        cluster.accept(grow(3, GrowthTerms.keyless(topic())));

        assertThat(growth().grownIndex()).isEqualTo(cluster.image().index());
    }

    @Test
    void shouldLeaveCopiedFencesToTheCopyUntilItHandsThemOver() {
        create(INDEXED);
        assertThat(cluster.reject(grow(1, copied(Split.UNSET, true)))).isEqualTo(RejectionReason.INVALID_REQUEST);
        cluster.accept(grow(2, copied(Split.UNSET, true)));
        assertThat(cluster.accept(fence(0, 1, 5)).items()).noneMatch(ItemOutcome::accepted);
        cluster.accept(grow(2, copied(70, true)));
        assertThat(growth().gapOf(1)).isZero();
        cluster.accept(grow(2, copied(Split.UNSET, false)));

        assertThat(growth().gapOf(1)).isEqualTo(70);
    }

    @Test
    void shouldLowerFencesAndAbsorbedOffsetsInARecovery() {
        create(INDEXED);
        cluster.accept(grow(2, GrowthTerms.FENCED));
        cluster.accept(fence(0, 1, 70));
        long beforeRecovery = cluster.image().index();
        cluster.accept(absorb(beforeRecovery, 100));
        assertThat(growth().absorbedTo(1)).isEqualTo(100);
        cluster.fence(1);
        cluster.accept(AccessFixture.register(
                ClusterFixture.registration(1, 2, RestartKind.LOSSY, 0, 0),
                FeatureLevel.KEY_ORDER,
                BrokerSecurity.NONE));
        cluster.activate(1);

        recover(1, 80);
        assertThat(growth().absorbedTo(1)).isEqualTo(80);
        recover(0, 40);
        cluster.accept(absorb(beforeRecovery, 100));
        assertThat(growth().absorbedTo(1)).isZero();
        assertThat(growth().splits().getFirst().fences()).containsExactly(40L);
    }

    @Test
    void shouldKeepFencesInTheTrash() {
        create(Map.of());
        cluster.accept(grow(2, GrowthTerms.FENCED));
        cluster.accept(fence(0, 1, 70));
        TopicGrowth before = growth();
        var terms = new UndoTerms("ann", 1, 1_000, 0);
        cluster.accept(new Command.Undoable(terms, new Command.DeleteTopic(ID)));
        cluster.accept(new Command.Undo(cluster.image().index(), "t", null, terms));

        assertThat(growth()).isEqualTo(before);
    }

    private void recover(int index, long end) {
        Partition lost = partition(index);
        var evidence = new RecoveryEvidence(cluster.identity(1), 5, 0, end, 0, false);
        cluster.accept(new Command.RecoverLeader(
                lost.uid(), lost.leaderEpoch(), lost.version(), List.of(evidence), true, "disk lost", null, 0));
    }

    private void create(Map<String, String> config) {
        var settings = new HashMap<>(config);
        settings.put("min.insync.replicas", "1");
        cluster.accept(new Command.CreateTopic(ID, "t", false, settings, List.of(REPLICAS)));
    }

    private static GrowthTerms copied(long fence, boolean copied) {
        return GrowthTerms.copied(List.of(new Split(1, 2, List.of(fence), true, copied)));
    }

    private Command grow(int count, GrowthTerms terms) {
        int has = topic().partitions().size();
        return readBack(new Command.AlterTopic(
                ID, topic().version(), Map.of(), Set.of(), has, Collections.nCopies(count - has, REPLICAS), terms));
    }

    private Command fence(int parent, int formerCount, long offset) {
        var item = new GrowthChange.FenceProposal(parent, partition(parent).leaderEpoch(), formerCount, offset);
        return readBack(new Command.ChangeGrowth(ID, new GrowthChange.Fence(cluster.identity(1), List.of(item))));
    }

    private Command absorb(long seenIndex, long offset) {
        return readBack(new Command.ChangeGrowth(
                ID,
                new GrowthChange.Absorb(
                        cluster.identity(1), 0, partition(0).leaderEpoch(), seenIndex, Map.of(1, offset))));
    }

    private static Command mark(boolean keyed) {
        return readBack(new Command.ChangeGrowth(ID, new GrowthChange.Mark(keyed)));
    }

    private static Command readBack(Command command) {
        assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
        return command;
    }

    private Partition partition(int index) {
        return cluster.partition(topic().partitions().get(index));
    }

    private TopicGrowth growth() {
        return topic().growth();
    }

    private Topic topic() {
        return Objects.requireNonNull(cluster.image().topic(ID));
    }
}
