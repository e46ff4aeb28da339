package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;

/** A leading coordinator on a {@link ScriptedPartition}, with a virtual clock. */
final class ScriptedCoordinator {
    private static final PartitionId ID = new PartitionId(new TopicId(new UUID(1, 1)), 0);
    static final TopicShape ORDERS = new TopicShape(new TopicId(new UUID(2, 2)), "orders", 10);

    final ScriptedPartition log = new ScriptedPartition(ID);
    private long nowMillis = 1_000;
    private long epoch;
    private long recoveryEpoch;
    private CoordinatorPartition<Drivers> partition = open();

    /** The process stays, but loses the leadership and its uncommitted appends, and is elected again. */
    void reelect() {
        partition.onLeadingEnded();
        while (log.waiting() > 0) {
            log.refuse(new Rejection.LeadershipLost(null, new LeaderEpoch(epoch)));
        }
        log.commitEpochStart();
        partition.onLeading(++epoch);
    }

    /** Another process takes over with the stored table. */
    void restart() {
        partition.onLeadingEnded();
        log.loseUncommitted();
        partition = open();
    }

    /** As {@link #restart}, by a forced recovery. */
    void recover() {
        recoveryEpoch = epoch + 1;
        restart();
    }

    CoordinatorPartition<Drivers> partition() {
        return partition;
    }

    ShareCoordinators shares() {
        return new ShareRequests(DirectRequests.route(partition));
    }

    void tick(long millis) {
        nowMillis += millis;
        partition.onTick(nowMillis);
    }

    /** Lets a minute pass in which every append is committed at once. */
    void settle() {
        for (int tick = 0; tick < 600; tick++) {
            log.commitAll();
            tick(100);
        }
    }

    /** Sets the offsets of a group in the first partitions of a topic. */
    static Function<GroupShard, GroupDecision> commit(int group, int partitions, long offset, int metadataChars) {
        Map<PartitionId, CommittedOffset> offsets = new HashMap<>();
        for (int index = 0; index < partitions; index++) {
            offsets.put(new PartitionId(ORDERS.id(), index), new CommittedOffset(offset, 3, "m".repeat(metadataChars)));
        }
        return shard -> shard.onReset(group(group), offsets);
    }

    static Function<GroupShard, GroupDecision> delete(int group) {
        return shard -> shard.onDelete(group(group));
    }

    private static GroupId group(int number) {
        return new GroupId("group-" + number);
    }

    void submit(Function<GroupShard, GroupDecision> call) {
        DirectRequests.change(partition, call, listener(done -> {}));
    }

    /** The offset of a group in the first partition, or -1 if the coordinator does not tell one at once. */
    long offset(int group) {
        long[] found = {-1};
        GroupListener<SortedMap<PartitionId, CommittedOffset>> listener = listener(
                offsets -> offsets.values().stream().findFirst().ifPresent(first -> found[0] = first.offset()));
        DirectRequests.ask(partition, shard -> shard.offsets(group(group), Set.of()), listener);
        return found[0];
    }

    /** The documented bound of a log at rest. */
    long maxLogBytes() {
        long table = log.table.entrySet().stream()
                .mapToLong(row -> 32L + row.getKey().length + row.getValue().length)
                .sum();
        return 2 * table + (64 << 10);
    }

    void assertThatANewReplicaGetsTheTable() {
        assertThat(same(log.tableOfNewReplica(), log.table))
                .as("the log from offset %d on gives the table", log.logStart())
                .isTrue();
    }

    static boolean same(SortedMap<byte[], byte[]> one, SortedMap<byte[], byte[]> other) {
        return one.size() == other.size()
                && one.entrySet().stream().allMatch(row -> Arrays.equals(row.getValue(), other.get(row.getKey())));
    }

    private CoordinatorPartition<Drivers> open() {
        var opened = DirectRequests.open(log, () -> nowMillis, () -> recoveryEpoch, () -> {});
        log.appliedBy(opened);
        opened.onTopics(List.of(ORDERS), Set.of());
        log.commitEpochStart();
        opened.onLeading(++epoch);
        return opened;
    }

    private static <T> GroupListener<T> listener(Consumer<T> done) {
        return new GroupListener<>() {
            @Override
            public void done(T answer) {
                done.accept(answer);
            }

            @Override
            public void refused(GroupRefusal refusal) {}
        };
    }
}
