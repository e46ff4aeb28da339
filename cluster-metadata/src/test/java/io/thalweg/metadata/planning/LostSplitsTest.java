package io.thalweg.metadata.planning;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.AccessFixture;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.controller.RecoveryDuty;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.KeyPlacementState;
import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.RecoveryEvidence;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Quorum recoveries from an image that is older than a growth. */
final class LostSplitsTest {
    private static final TopicId ID = new TopicId(new UUID(1, 1));
    private static final List<BrokerId> REPLICAS = List.of(new BrokerId(1));

    private final ClusterFixture cluster = AccessFixture.withBrokers(1, FeatureLevel.KEY_ORDER);

    @Test
    void shouldFenceEachParentAtTheEndOfItsElectedLog() {
        ClusterImage stored = create(1, Map.of());
        grow(4);

        recover(stored, 4, Map.of());
        assertThat(topic().growth().mark()).isEqualTo(KeyMark.UNKNOWN);
        elect(70, 30, 5, 5);

        assertThat(topic().growth().splits())
                .containsExactly(
                        new Split(1, 2, List.of(70L), false, false), new Split(2, 4, List.of(70L, 30L), false, false));
        assertThat(topic().growth().grownIndex()).isPositive();
    }

    @Test
    void shouldAddTheChildrenThatTheSurvivorLacks() {
        create(3, Map.of());
        cluster.accept(new Command.ChangeGrowth(ID, new GrowthChange.Mark(true)));
        ClusterImage stored = cluster.image();
        grow(6);

        recover(stored, 4, Map.of());

        assertThat(topic().partitions()).hasSize(6);
        assertThat(topic().growth().ancestorsOf(5)).containsExactly(2);
    }

    @Test
    void shouldTakeTheFencesOfAnIndexedTopicFromItsChildren() {
        create(2, Map.of("key.index", "true"));
        cluster.accept(new Command.SetKeyPlacement(ID, topic().version(), false));
        ClusterImage stored = cluster.image();
        grow(6);

        recover(stored, 6, Map.of(2, 45L, 4, 40L));
        elect(70, 30, 50, 0, 50, 0);

        assertThat(topic().growth().splits()).containsExactly(new Split(2, 6, List.of(40L, Split.UNSET), true, false));
        assertThat(topic().keyPlacement()).isEqualTo(KeyPlacementState.UNKNOWN);
    }

    @Test
    void shouldSetALostFenceAndSkipOffsetsFromThere() {
        long fence = 5 * LostNumbers.MIN_OFFSETS;
        create(1, Map.of("key.index", "true"));
        grow(3);

        recover(cluster.image(), 2, Map.of(1, fence));

        assertThat(topic().growth().gapOf(2)).isEqualTo(fence);
        assertThat(SkippedOffsets.after(cluster.image(), partition(2), 0, new LostNumbers(0)))
                .isEqualTo(fence + LostNumbers.MIN_OFFSETS);
    }

    @Test
    void shouldInventNoSplitWhereTheOrderIsWaived() {
        ClusterImage stored = create(2, Map.of("key.order", "none"));
        grow(4);

        recover(stored, 4, Map.of());

        assertThat(topic().partitions()).hasSize(4);
        assertThat(topic().growth().splits()).isEmpty();
    }

    private ClusterImage create(int count, Map<String, String> config) {
        var settings = new HashMap<>(config);
        settings.put("min.insync.replicas", "1");
        cluster.accept(new Command.CreateTopic(ID, "t", false, settings, Collections.nCopies(count, REPLICAS)));
        return cluster.image();
    }

    private void grow(int count) {
        int has = topic().partitions().size();
        var added = Collections.nCopies(count - has, REPLICAS);
        cluster.accept(
                new Command.AlterTopic(ID, topic().version(), Map.of(), Set.of(), has, added, GrowthTerms.FENCED));
    }

    /** The survivor has the logs of the first partitions. */
    private void recover(ClusterImage stored, int logCount, Map<Integer, Long> beginnings) {
        Map<PartitionUid, PartitionId> logs = new HashMap<>();
        Map<PartitionUid, Long> byUid = new HashMap<>();
        for (int index = 0; index < logCount; index++) {
            logs.put(partition(index).uid(), partition(index).id());
        }
        beginnings.forEach((index, offset) -> byUid.put(partition(index).uid(), offset));
        var survivor = new QuorumRecovery.Survivor(REPLICAS.getFirst(), Set.of(), logs, 0, 0, 1, byUid);
        cluster.restartFrom(QuorumRecovery.image(stored, survivor, partition -> partition));
    }

    private void elect(long... ends) {
        var duty = new RecoveryDuty();
        var broker = cluster.activate(1);
        for (int index = 0; index < ends.length; index++) {
            var evidence = new RecoveryEvidence(broker, 1, 0, ends[index], ends[index], false);
            duty.heard(partition(index).uid(), partition(index).leaderEpoch(), evidence);
        }
        duty.due(cluster.image(), 0).recoveries().forEach(cluster::accept);
    }

    private Partition partition(int index) {
        return cluster.partition(topic().partitions().get(index));
    }

    private Topic topic() {
        return requireNonNull(cluster.image().topic(ID));
    }
}
