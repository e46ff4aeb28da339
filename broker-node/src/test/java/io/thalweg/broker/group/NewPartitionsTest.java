package io.thalweg.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TopicId;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A group starts at offset 0 in partitions that are created while it subscribes to them, and in no others. */
final class NewPartitionsTest {
    private static final GroupId GROUP = new GroupId("billing");
    private static final TopicShape OLD = topic(1, "log.a", 2);
    private static final TopicShape NEW = topic(2, "log.b", 2);
    private static final TopicShape UNRELATED = topic(3, "orders", 1);
    private static final PartitionId FIRST = new PartitionId(OLD.id(), 0);
    private static final PartitionId ADDED = new PartitionId(OLD.id(), 2);

    private final CommittedTable table = new CommittedTable();
    private GroupShard shard = new GroupShard(ReadRights.ALL);

    @BeforeEach
    void knowTheOldTopic() {
        catalog(OLD);
    }

    @Test
    void shouldStartANewTopicThatMatchesThePattern() {
        joinByPattern();

        catalog(OLD, NEW, UNRELATED);

        assertStartsAtZero(NEW.partitionIds().toList());
    }

    @Test
    void shouldStartANamedTopicThatAppearsLater() {
        join(TopicSubscription.toTopics(List.of(NEW.name())));

        catalog(OLD, NEW);

        assertStartsAtZero(NEW.partitionIds().toList());
    }

    @Test
    void shouldStartARecreatedTopic() {
        joinByPattern();
        TopicShape recreated = topic(4, OLD.name(), 3);

        catalog();
        catalog(recreated);

        assertStartsAtZero(recreated.partitionIds().toList());
    }

    @Test
    void shouldStartPartitionsThatWereCreatedDuringAFailover() {
        joinByPattern();

        shard = table.restore(0);
        catalog(topic(1, OLD.name(), 3), NEW, UNRELATED);

        assertStartsAtZero(
                List.of(new PartitionId(OLD.id(), 2), new PartitionId(NEW.id(), 0), new PartitionId(NEW.id(), 1)));
    }

    @Test
    void shouldLeaveOlderTopicsToTheResetPolicy() {
        catalog(OLD, NEW);
        joinByPattern();

        shard = table.restore(0);
        catalog(OLD, NEW);

        assertThat(shard.offsets(GROUP, Set.of())).isEmpty();
    }

    @Test
    void shouldStartOnlyTheAddedPartitionsOfAnEmptyGroupAfterAFailover() {
        commitFirstPartition();

        shard = table.restore(0);
        catalog(topic(1, OLD.name(), 3), NEW);

        assertStartsAtZero(List.of(FIRST, ADDED));
    }

    @Test
    void shouldRepeatAnExpansionWhoseRowsWereNotCommitted() {
        commitFirstPartition();
        assertThat(shard.onCatalog(List.of(topic(1, OLD.name(), 3))).rows()).hasSize(1);

        shard = table.restore(0);
        catalog(topic(1, OLD.name(), 3));

        assertStartsAtZero(List.of(FIRST, ADDED));
    }

    @Test
    void shouldNotBringBackADeletedOffset() {
        commitFirstPartition();
        catalog(topic(1, OLD.name(), 3));
        table.keep(shard.onDeleteOffsets(GROUP, Set.of(ADDED)));

        shard = table.restore(0);
        catalog(topic(1, OLD.name(), 3));

        assertStartsAtZero(List.of(FIRST));
    }

    @Test
    void shouldInferNothingFromARowOfAnEarlierRelease() {
        byte[] row = GroupRows.encode(new CommittedOffset(7, -1, ""), 1);
        shard = new GroupShard(ReadRights.ALL);
        shard.restore(GroupRows.offsetKey(GROUP, FIRST), Arrays.copyOf(row, row.length - 1 - Integer.BYTES), 0);

        assertThat(shard.onCatalog(List.of(OLD)).rows()).isEmpty();
    }

    private void commitFirstPartition() {
        table.keep(shard.onReset(GROUP, Map.of(FIRST, new CommittedOffset(0, -1, ""))));
    }

    private void assertStartsAtZero(List<PartitionId> partitions) {
        var stored = table.restore(0).offsets(GROUP, Set.of());
        assertThat(stored).containsOnlyKeys(partitions);
        assertThat(stored.values()).containsOnly(new CommittedOffset(0, -1, ""));
    }

    private void catalog(TopicShape... topics) {
        table.keep(shard.onCatalog(List.of(topics)));
    }

    private void joinByPattern() {
        join(new TopicSubscription(new TreeSet<>(), "log[.].*", GroupAssignor.UNIFORM_STICKY));
    }

    private void join(TopicSubscription subscription) {
        var origin = new MemberOrigin("client", "127.0.0.1", 10_000, "alice");
        var request = new JoinRequest(GROUP, "", "", origin, subscription, new MemberId("m1"));
        table.keep(shard.onJoin(request, new MemberConnection(1), 0));
    }

    private static TopicShape topic(int id, String name, int partitions) {
        List<PartitionUid> uids = IntStream.range(0, partitions)
                .mapToObj(index -> new PartitionUid(10 * id + index))
                .toList();
        return new TopicShape(new TopicId(new UUID(1, id)), name, partitions, uids);
    }
}
