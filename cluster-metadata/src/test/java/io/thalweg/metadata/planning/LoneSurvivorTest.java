package io.thalweg.metadata.planning;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 has survived brokers 2 and 3, in a cluster without topics. */
final class LoneSurvivorTest {
    private final ClusterFixture cluster = new ClusterFixture();

    @Test
    void shouldServeTheFirstGroupAlone() throws MalformedImageException {
        recover(FeatureLevel.OLDEST_SERVED);

        var plan = (TopicPlan.Planned) TopicPlanner.planCoordinator(cluster.image(), 3, new TopicId(new UUID(5, 5)), 1);
        cluster.accept(plan.command());

        assertThat(cluster.image().partitions()).hasSize(64).allSatisfy(partition -> {
            assertThat(minimum(partition)).isOne();
            assertThat(partition.replicas()).hasSize(3);
            assertThat(partition.awaitsRecovery()).isFalse();
        });
        assertThat(String.join(" ", plan.warnings()))
                .contains("fewer than 2 copies")
                .doesNotContain("reject writes");
    }

    @Test
    void shouldReturnToTheMinimumForGoodOnceASecondBrokerIsBack() throws MalformedImageException {
        recover(FeatureLevel.OLDEST_SERVED);
        Partition early = cluster.createTopic("early", 2, 1, 2, 3);
        assertThat(minimum(early)).isOne();

        start(2, 2, FeatureLevel.OLDEST_SERVED);
        assertThat(minimum(early)).as("until the replica has caught up").isOne();
        cluster.accept(cluster.proposal(cluster.now(early), cluster.entry(1), cluster.entry(2)));
        cluster.fence(2);

        assertThat(minimum(early)).isEqualTo(2);
        assertThat(minimum(cluster.createTopic("late", 2, 1, 2, 3))).isEqualTo(2);
        assertThat(minimum(cluster.createTopic("apart", 2, 1, 3))).isEqualTo(2);
        assertThat(minimum(cluster.createTopic("strict", 3, 1, 2, 3))).isEqualTo(3);
    }

    @Test
    void shouldKeepServingAnAlteredTopicUnlessItsMinimumIsRaised() throws MalformedImageException {
        recover(FeatureLevel.OLDEST_SERVED);
        Partition partition = cluster.createTopic("orders", 2, 1, 2, 3);

        alter(Map.of("retention.ms", "1000"), List.of());
        alter(Map.of(), List.of(partition.replicas()));

        assertThat(cluster.image().partitions()).hasSize(2).allMatch(each -> minimum(each) == 1);
        assertThat(cluster.now(partition).recoveries()).hasSize(1);
        alter(Map.of("min.insync.replicas", "3"), List.of());
        assertThat(minimum(partition)).isEqualTo(3);
    }

    @Test
    void shouldRaiseAnOldSurvivorToTheOldestServedLevel() throws MalformedImageException {
        recover(FeatureLevel.OLDEST_SERVED - 1);

        assertThat(cluster.image().counters().featureLevel()).isEqualTo(FeatureLevel.OLDEST_SERVED);
        assertThat(minimum(cluster.createTopic("orders", 2, 1, 2, 3))).isOne();
    }

    /** Topics are created and altered while the lost brokers return, catch up and fail again. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldAcceptWritesWhileAloneAndNeverLowerAMinimum(long seed) throws MalformedImageException {
        var random = new Random(seed);
        recover(FeatureLevel.OLDEST_SERVED);
        List<BrokerId> replicas = cluster.createTopic("orders", 2, 1, 2, 3).replicas();
        Map<PartitionUid, Integer> minimums = new HashMap<>();
        int life = 1;
        for (int step = 0; step < 40; step++) {
            List<Partition> all = List.copyOf(cluster.image().partitions());
            Partition any = all.get(random.nextInt(all.size()));
            boolean second = cluster.broker(2).active();
            int action = random.nextInt(10);
            if (action < 3) {
                cluster.createTopic("topic" + step, 2, 1, 2, 3);
            } else if (action < 6) {
                alter(Map.of("retention.ms", "1" + step), action == 3 ? List.of(replicas) : List.of());
            } else if (action < 9 && second) {
                cluster.apply(cluster.proposal(any, cluster.entry(1), cluster.entry(2)));
            } else if (second) {
                cluster.fence(2);
            } else if (action == 9) {
                start(2, ++life, FeatureLevel.OLDEST_SERVED);
            }
            for (Partition partition : cluster.image().partitions()) {
                int before = minimums.getOrDefault(partition.uid(), life == 1 ? 1 : 2);
                assertThat(minimum(partition))
                        .isEqualTo(Math.max(before, partition.holders().size()));
                minimums.put(partition.uid(), minimum(partition));
            }
        }
    }

    private void recover(int level) throws MalformedImageException {
        List.of(1, 2, 3).forEach(id -> start(id, 1, level));
        var survivor = new QuorumRecovery.Survivor(
                new BrokerId(1), Set.of(new BrokerId(2), new BrokerId(3)), Map.of(), 0, 0, 1, Map.of());
        cluster.restartFrom(
                ImageCodec.decode(ImageCodec.encode(QuorumRecovery.image(cluster.image(), survivor, each -> each))));
        start(1, 2, FeatureLevel.SUPPORTED);
    }

    private void start(int id, int life, int level) {
        BrokerRegistration plain = ClusterFixture.registration(id, life, RestartKind.LOSSY, 0, 0);
        cluster.accept(new Command.RegisterBroker(new BrokerRegistration(
                plain.id(),
                plain.incarnation(),
                plain.storageId(),
                plain.listeners(),
                plain.rack(),
                plain.restartKind(),
                plain.previousEpoch(),
                plain.storagePosition(),
                List.of(),
                level)));
        cluster.activate(id);
    }

    private void alter(Map<String, String> settings, List<List<BrokerId>> added) {
        Topic topic = requireNonNull(cluster.image().topic("orders"));
        cluster.accept(new Command.AlterTopic(
                topic.id(),
                topic.version(),
                settings,
                Set.of(),
                topic.partitions().size(),
                added));
    }

    private int minimum(Partition partition) {
        return cluster.image().minInsyncReplicas(cluster.now(partition));
    }
}
