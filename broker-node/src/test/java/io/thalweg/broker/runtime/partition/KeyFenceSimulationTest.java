package io.thalweg.broker.runtime.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.view.ReplicaPositions;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.runtime.access.KeyClaim;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Grows a topic from 1 to 2 to 6 partitions, with the real state machine. Producers and leaders have old images,
 * commits and proposals are late, and the leader fails at a time that depends on the seed. The replicas are a list.
 */
final class KeyFenceSimulationTest {
    private static final TopicId ID = new TopicId(new UUID(7, 7));
    private static final BrokerId BROKER = new BrokerId(1);
    private static final RecordBatch BATCH = new BatchBuilder(new BatchSeed(7, 7, 0))
            .add(new byte[1], new byte[1], 0)
            .build();
    private static final int KEYS = 12;
    private static final int STEP_MILLIS = 100;
    private static final int FAILURE_STEPS = 150;
    private static final int STEPS = 700;

    @Test
    void shouldKeepTheOrderOfEachKeyWheneverTheLeaderFails() {
        for (int seed = 0; seed < FAILURE_STEPS; seed++) {
            var run = new Run(seed, GrowthTerms.FENCED);
            assertThat(run.misplaced()).as("seed %d", seed).isZero();
            assertThat(run.topic().growth().splits()).hasSize(2);
            assertThat(run.topic().growth().isFenced()).as("seed %d", seed).isTrue();
            assertThat(run.leaders).allMatch(leader -> !leader.log.isEmpty());
        }
    }

    @Test
    void shouldReorderKeysWithoutTheFence() {
        assertThat(new Run(0, GrowthTerms.PLAIN).misplaced()).isPositive();
    }

    @Test
    void shouldBeginEachIndexedChildAtItsFence() {
        var run = new Run(0, GrowthTerms.FENCED, true);
        ClusterImage image = run.metadata.image();

        for (int child = 1; child < 6; child++) {
            Partition partition = Objects.requireNonNull(image.partition(new PartitionId(ID, child)));
            Split origin = Objects.requireNonNull(run.topic().growth().originOf(child));
            assertThat(new PartitionViews().of(image, partition).skipTo())
                    .isPositive()
                    .isEqualTo(origin.fenceOf(child));
        }
    }

    @Test
    void shouldEndTheSwitchSoonOnlyIfAllKnownWritersStateTheirCounts() {
        assertThat(millisToFence(true)).isEqualTo(KeyFence.BRIEF_OPEN_MILLIS);
        assertThat(millisToFence(false, true)).isEqualTo(KeyFence.MIN_OPEN_MILLIS);
        assertThat(millisToFence()).isEqualTo(KeyFence.MIN_OPEN_MILLIS);
    }

    /** @param stated for each batch before the split */
    private static long millisToFence(boolean... stated) {
        var metadata = new LaggingMetadata(1, FeatureLevel.KEY_ORDER);
        var replicas = List.of(List.of(BROKER));
        metadata.elsewhere(new Command.CreateTopic(ID, "t", false, Map.of("min.insync.replicas", "1"), replicas));
        var leader = new Leader(0, metadata.image());
        for (boolean each : stated) {
            assertThat(leader.fence.refusal(BATCH, new KeyClaim(1, each, false, null, KeyClaim.NO_CLIENT), 0))
                    .isNull();
        }
        var version = Objects.requireNonNull(metadata.image().topic(ID)).version();
        metadata.elsewhere(new Command.AlterTopic(ID, version, Map.of(), Set.of(), 1, replicas, GrowthTerms.FENCED));
        leader.see(metadata.image());
        leader.established = true;
        long now = 0;
        while (now < KeyFence.MAX_OPEN_MILLIS
                && leader.fence.onTick(leader.positions(), false, leader.positions(), 0, now) == null) {
            now += STEP_MILLIS;
        }
        return now;
    }

    /** The number is the position in the order of all appends. */
    private record Entry(int key, int number) {}

    private static final class Leader {
        private final List<Entry> log = new ArrayList<>();
        private final int index;
        private KeyFence fence = new KeyFence();
        private ClusterImage image;
        private int committed;
        private boolean established;

        Leader(int index, ClusterImage image) {
            this.index = index;
            this.image = image;
            see(image);
        }

        void see(ClusterImage next) {
            image = next;
            fence.onTopic(Objects.requireNonNull(next.topic(ID)), index);
        }

        ReplicaPositions positions() {
            Partition partition = Objects.requireNonNull(image.partition(new PartitionId(ID, index)));
            return new ReplicaPositions(
                    ReplicaRole.LEADER,
                    BROKER,
                    partition.leaderEpoch(),
                    0,
                    committed,
                    log.size(),
                    0,
                    established,
                    true,
                    0);
        }
    }

    private static final class Run {
        private final LaggingMetadata metadata = new LaggingMetadata(1, FeatureLevel.KEY_ORDER);
        private final List<Leader> leaders = new ArrayList<>();
        private final List<Command> proposals = new ArrayList<>();
        /** The count that each producer knows. */
        private final int[] counts = {1, 1, 1};

        private final Random random;
        private final boolean allState;
        private int appends;

        Run(int seed, GrowthTerms terms) {
            this(seed, terms, false);
        }

        Run(int seed, GrowthTerms terms, boolean indexed) {
            random = new Random(seed);
            allState = seed % 3 == 2;
            String order = terms.equals(GrowthTerms.PLAIN) ? "none" : "preserve";
            var config = Map.of("key.order", order, "key.index", Boolean.toString(indexed), "min.insync.replicas", "1");
            metadata.elsewhere(new Command.CreateTopic(ID, "t", false, config, List.of(List.of(BROKER))));
            for (int step = 0; step < STEPS; step++) {
                int count = topic().partitions().size();
                if (step > 5 && count < 6 && topic().growth().isFenced()) {
                    var added = Collections.nCopies(count == 1 ? 1 : 4, List.of(BROKER));
                    metadata.elsewhere(
                            new Command.AlterTopic(ID, topic().version(), Map.of(), Set.of(), count, added, terms));
                }
                while (leaders.size() < topic().partitions().size()) {
                    leaders.add(new Leader(leaders.size(), metadata.image()));
                }
                if (step == seed || step == 2 * seed) {
                    failOver();
                }
                long now = (long) step * STEP_MILLIS;
                IntStream.range(0, counts.length).forEach(producer -> produce(producer, now));
                leaders.forEach(leader -> tick(leader, now));
                if (!proposals.isEmpty() && random.nextInt(4) == 0) {
                    metadata.elsewhere(proposals.remove(random.nextInt(proposals.size())));
                }
            }
        }

        Topic topic() {
            return Objects.requireNonNull(metadata.image().topic(ID));
        }

        private BrokerIdentity self() {
            return Objects.requireNonNull(metadata.image().broker(BROKER)).identity();
        }

        /** The successor has the image of its election, and any part of the uncommitted records. */
        private void failOver() {
            metadata.elsewhere(new Command.FenceBrokers(List.of(self())));
            metadata.elsewhere(new Command.ActivateBroker(self()));
            for (Leader leader : leaders) {
                leader.log
                        .subList(random.nextInt(leader.committed, leader.log.size() + 1), leader.log.size())
                        .clear();
                leader.fence = random.nextBoolean() ? new KeyFence() : leader.fence;
                leader.established = false;
                leader.see(metadata.image());
            }
        }

        /** The first producer learns a count soon, the second late, and the third only from a rejection. */
        private void produce(int producer, long now) {
            if (producer < 2 && random.nextInt(producer == 0 ? 3 : 30) == 0) {
                counts[producer] = topic().partitions().size();
            }
            int key = random.nextInt(KEYS);
            Leader leader = leaders.get(key % counts[producer]);
            var claim = new KeyClaim(counts[producer], producer == 2 || allState, false, null, KeyClaim.NO_CLIENT);
            Rejection refusal = leader.fence.refusal(BATCH, claim, now);
            if (refusal == null) {
                leader.log.add(new Entry(key, appends++));
            } else if (refusal instanceof Rejection.PartitionsChanged(int partitions)) {
                counts[producer] = partitions;
            }
        }

        private void tick(Leader leader, long now) {
            if (random.nextInt(5) == 0) {
                leader.see(metadata.image());
            }
            if (random.nextInt(4) == 0) {
                leader.committed = random.nextInt(leader.committed, leader.log.size() + 1);
                leader.established = true;
            }
            ReplicaPositions positions = leader.positions();
            var fence = leader.fence.onTick(positions, false, positions, leader.committed, now);
            if (fence != null) {
                proposals.add(new Command.ChangeGrowth(ID, new GrowthChange.Fence(self(), List.of(fence))));
            }
        }

        /** Counts the records that a reader can get after a later one, if it reads a parent up to its fence first. */
        int misplaced() {
            TopicGrowth growth = topic().growth();
            Map<Integer, Integer> latest = new HashMap<>();
            int misplaced = 0;
            for (Leader leader : leaders) {
                for (int offset = 0; offset < leader.log.size(); offset++) {
                    Entry entry = leader.log.get(offset);
                    boolean reversed = entry.number() < latest.getOrDefault(entry.key(), -1);
                    boolean aboveFence = !growth.splits().isEmpty()
                            && entry.key() % topic().countAt(leader.index, offset) != leader.index;
                    misplaced += reversed || aboveFence ? 1 : 0;
                    latest.put(entry.key(), entry.number());
                }
            }
            return misplaced;
        }
    }
}
