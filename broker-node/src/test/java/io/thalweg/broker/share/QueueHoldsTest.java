package io.thalweg.broker.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.coordinator.ShardLimits;
import io.thalweg.broker.share.coordinator.ShareDecision;
import io.thalweg.broker.share.coordinator.ShareShard;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.TopicGrowth;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** One key has five records in partition 0, and continues in its child 1 and its grandchild 3. */
class QueueHoldsTest {
    private static final GroupId MAIL = new GroupId("mail");
    private static final TopicId JOBS = new TopicId(new UUID(1, 1));
    private static final int RECORDS = 5;
    private static final List<Integer> PATH = List.of(0, 1, 3);
    private static final ShareTime NOW = new ShareTime(1_000, 1_000);
    private static final TopicGrowth GROWTH = TopicGrowth.NONE.withSplits(
            List.of(new Split(1, 2, List.of(5L), false, false), new Split(2, 4, List.of(5L, 5L), false, false)));
    private static final List<Integer> IN_ORDER =
            IntStream.range(0, PATH.size() * RECORDS).boxed().toList();

    private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    private TopicShape topic = shape(4, GROWTH);
    private long epoch;
    private ShareShard shard = failOver();

    @Test
    void shouldDeliverAKeyInOrderThroughFailovers() {
        for (long seed = 0; seed < 50; seed++) {
            assertThat(walk(seed)).as("seed %d", seed).isEqualTo(IN_ORDER);
        }
    }

    @Test
    void shouldReorderWhenTheOrderIsWaived() {
        topic = shape(4, TopicGrowth.NONE);

        assertThat(walk(1)).isNotEqualTo(IN_ORDER).containsExactlyInAnyOrderElementsOf(IN_ORDER);
    }

    @Test
    void shouldHoldNeitherAnUnorderedQueueNorOneThatBeginsAtTheEnd() {
        commit(shard.create(MAIL, Map.of(ShareSettingCatalogue.AUTO_OFFSET_RESET, "earliest"), 0));
        assertThat(takeOver(3).held()).isFalse();

        commit(shard.delete(MAIL));
        create("latest");
        assertThat(takeOver(3).held()).isFalse();
    }

    @Test
    void shouldHoldARunningChildAgainWhenItsParentIsReset() {
        walk(1);
        var child = new SharePartition(key(1), takeOver(1), 0, NOW);
        child.addRecord(RECORDS, 7, 0, 0, Long.MAX_VALUE, NOW);
        assertThat(child.available()).isOne();

        commit(shard.reset(MAIL, Map.of(new PartitionId(JOBS, 0), 2L), 0));
        store(child);

        assertThat(child.available()).isZero();
    }

    @Test
    void shouldHoldAPartitionThatTheCoordinatorDoesNotKnowYet() {
        topic = shape(1, TopicGrowth.NONE);
        shard = failOver();
        create("earliest");

        assertThat(takeOver(1).held()).isTrue();
    }

    /** Returns the key's records in the order of their deliveries. */
    private List<Integer> walk(long seed) {
        var random = new Random(seed);
        rows.clear();
        shard = failOver();
        create("earliest");
        List<SharePartition> leaders =
                new ArrayList<>(PATH.stream().map(this::load).toList());
        List<Integer> delivered = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            int at = random.nextInt(PATH.size());
            switch (random.nextInt(8)) {
                case 0 -> shard = failOver();
                case 1 -> leaders.set(at, load(PATH.get(at)));
                default -> work(leaders.get(at)).forEach(offset -> delivered.add(at * RECORDS + offset));
            }
        }
        return delivered;
    }

    private SharePartition load(int partition) {
        var leader = new SharePartition(key(partition), takeOver(partition), 0, NOW);
        for (int offset = 0; offset < RECORDS; offset++) {
            leader.addRecord(offset, 7, 0, 0, Long.MAX_VALUE, NOW);
        }
        return leader;
    }

    private List<Integer> work(SharePartition leader) {
        LockGrant grant = leader.acquire(leader.peek(1, NOW), null, 0, NOW);
        store(leader);
        List<Integer> offsets = new ArrayList<>();
        for (LockGrant.Locked locked : leader.deliver(grant, NOW)) {
            var claim = new LockClaim.Delivery(leader.stateEpoch(), leader.ownerEpoch(), locked.deliveryCount());
            var accept = new Acknowledgement(
                    locked.first(), locked.last(), claim, ShareOutcome.ACCEPT, OptionalInt.empty(), "");
            leader.acknowledge(List.of(accept), NOW);
            offsets.add((int) locked.first());
        }
        store(leader);
        return offsets;
    }

    private void store(SharePartition leader) {
        leader.writeStored((ShareWriteResult.Stored)
                commit(shard.write(List.of(leader.nextWrite()))).getFirst());
    }

    private void create(String start) {
        commit(shard.create(
                MAIL, Map.of(ShareSettingCatalogue.ORDER, "key", ShareSettingCatalogue.AUTO_OFFSET_RESET, start), 0));
    }

    private ShareState takeOver(int partition) {
        return commit(shard.takeOver(key(partition), ++epoch));
    }

    private ShareShard failOver() {
        var next = new ShareShard(ShardLimits.DEFAULT, _ -> false, ++epoch, 0);
        rows.forEach(next::restore);
        commit(next.start());
        commit(next.onTopics(List.of(topic), Set.of()));
        return next;
    }

    private <T> T commit(ShareDecision<T> decision) {
        for (Row row : decision.rows()) {
            rows.compute(row.key(), (_, _) -> row.value());
        }
        return decision.result();
    }

    private static ShareKey key(int partition) {
        return new ShareKey(MAIL, new PartitionId(JOBS, partition));
    }

    private static TopicShape shape(int count, TopicGrowth growth) {
        return new TopicShape(JOBS, "jobs", count, List.of(), false, growth);
    }
}
