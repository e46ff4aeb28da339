package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.ClassicError.ILLEGAL_GENERATION;
import static io.thalweg.broker.group.classic.ClassicError.INCONSISTENT_GROUP_PROTOCOL;
import static io.thalweg.broker.group.classic.ClassicError.NONE;
import static io.thalweg.broker.group.classic.ClassicError.REBALANCE_IN_PROGRESS;
import static io.thalweg.broker.group.classic.ClassicError.UNKNOWN_MEMBER_ID;
import static io.thalweg.broker.group.classic.Coordinator.BILLS_0;
import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS_0;
import static io.thalweg.broker.group.classic.Coordinator.SESSION_MILLIS;
import static io.thalweg.broker.group.classic.Coordinator.assignment;
import static io.thalweg.broker.group.classic.Coordinator.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupExpiry;
import io.thalweg.broker.group.GroupRejection.Reason;
import io.thalweg.broker.group.GroupState;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TopicId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/** Classic members, their positions, and what members of the other kind and tools see of both. */
final class ClassicPositionsTest {
    private static final MemberConnection STREAM = new MemberConnection(1);

    private final Coordinator coordinator = new Coordinator();
    private final Client ann = coordinator.client("ann");
    private final Client bob = coordinator.client("bob");
    private final Client tool = coordinator.client("tool");

    @Test
    void shouldTakeCommitsOnlyFromThePresentGenerationOnceItIsAssigned() {
        coordinator.stable(List.of(ann));
        bob.join();

        assertThat(ann.commit(ORDERS_0, 1)).as("before it gives partitions up").isEqualTo(NONE);
        ann.join();
        assertThat(ann.commit(ORDERS_0, 2)).isEqualTo(ILLEGAL_GENERATION);
        ann.joined();
        assertThat(ann.commit(ORDERS_0, 3)).isEqualTo(REBALANCE_IN_PROGRESS);
        coordinator.leave(ann.identity());
        assertThat(ann.commit(ORDERS_0, 4)).isEqualTo(UNKNOWN_MEMBER_ID);

        assertThat(positions()).isEqualTo(Map.of(ORDERS_0, 1L));
    }

    @Test
    void shouldTakeACommitAsASignOfLife() {
        coordinator.stable(List.of(ann));
        coordinator.pass(SESSION_MILLIS - 100);

        ann.commit(ORDERS_0, 1);
        coordinator.pass(SESSION_MILLIS - 100);

        assertThat(coordinator.members()).containsExactly("ann");
    }

    /** librdkafka gives up its member id when its coordinator is silent, but then resends the commits in flight. */
    @Test
    void shouldNotLetCommitsResentOnANewConnectionDelayTheNextGeneration() {
        coordinator.stable(List.of(ann));
        coordinator.pass(SESSION_MILLIS - 1_000);

        ann.connection++;
        assertThat(ann.commit(ORDERS_0, 1)).isEqualTo(NONE);
        bob.join();
        coordinator.pass(1_000);

        assertThat(bob.joined().generation()).isEqualTo(2);
        assertThat(coordinator.members()).containsExactly("bob");
    }

    @Test
    void shouldTakeCommitsAsASignOfLifeAtANewCoordinatorOnlyAfterAHeartbeat() {
        coordinator.stable(List.of(ann, bob));
        coordinator.failOver();
        bob.heartbeat();
        coordinator.pass(SESSION_MILLIS - 1_000);

        ann.commit(ORDERS_0, 1);
        bob.commit(BILLS_0, 1);
        coordinator.pass(1_000);

        assertThat(coordinator.members()).containsExactly("bob");
    }

    @Test
    void shouldExpireAGroupOnlyAWholeRetentionAfterItsLastMember() {
        tool.commit(ORDERS_0, 1);
        assertThat(survives(59)).isTrue();

        coordinator.stable(List.of(ann));
        coordinator.leave(ann.identity());
        assertThat(survives(59)).as("after a member that no tick saw").isTrue();

        coordinator.stable("cy");
        assertThat(survives(200)).as("with a member").isTrue();

        coordinator.pass(SESSION_MILLIS);
        assertThat(survives(60)).isFalse();
        assertThat(coordinator.shard().shard().describe(Coordinator.GROUP)).isNull();
    }

    /** Whether the offsets outlast a new term of this length, with a retention of a minute. */
    private boolean survives(int seconds) {
        coordinator.failOver();
        var expiry = new GroupExpiry(coordinator.shard().shard());
        for (int second = 0; second <= seconds; second++) {
            coordinator.keep(expiry.onTick(second * 1_000L, 60_000, GroupExpiry.NEVER, 0));
        }
        coordinator.failOver();
        coordinator.keep(coordinator.shard().shard().onCatalog(List.of(Coordinator.ORDERS, Coordinator.BILLS)));
        return coordinator.shard().shard().hasOffsets(Coordinator.GROUP);
    }

    @Test
    void shouldLetToolsChangeOnlyAGroupWithoutMembers() {
        assertThat(tool.commit(ORDERS_0, 1)).isEqualTo(NONE);
        assertThat(coordinator.table.kinds()).as("no row of a new kind").containsExactly(2);
        coordinator.stable(List.of(ann));

        assertThat(tool.commit(ORDERS_0, 2)).isEqualTo(UNKNOWN_MEMBER_ID);
        assertThat(reason(coordinator.shard().shard().onReset(GROUP, Map.of(ORDERS_0, new CommittedOffset(3, -1, "")))))
                .isEqualTo(Reason.GROUP_NOT_EMPTY);
        assertThat(reason(coordinator.shard().shard().onDelete(GROUP))).isEqualTo(Reason.GROUP_NOT_EMPTY);
        assertThat(positions()).isEqualTo(Map.of(ORDERS_0, 1L));
    }

    @Test
    void shouldPassFromOneKindOfMemberToTheOtherOnlyWhenEmpty() {
        coordinator.stable(List.of(ann));
        ann.commit(ORDERS_0, 7);

        GroupDecision refused = joinOwn();
        assertThat(reason(refused)).isEqualTo(Reason.GROUP_NOT_EMPTY);
        assertThat(Objects.requireNonNull(refused.rejection()).message()).contains("classic group protocol");

        coordinator.leave(ann.identity());
        assertThat(joinOwn().rejection()).isNull();
        assertThat(coordinator.group().classic()).isNull();
        assertThat(coordinator.group().size()).isEqualTo(1);
        assertThat(bob.join().error()).isEqualTo(INCONSISTENT_GROUP_PROTOCOL);
        assertThat(tool.commit(ORDERS_0, 8)).isEqualTo(UNKNOWN_MEMBER_ID);

        coordinator.keep(coordinator.shard().shard().onLeave(GROUP, new MemberId("own"), STREAM));
        coordinator.stable(List.of(bob));
        assertThat(positions()).isEqualTo(Map.of(ORDERS_0, 7L));
    }

    @Test
    void shouldShowThePartitionsThatExistAmongThoseAssigned() {
        List.of(ann, bob).forEach(Client::join);
        coordinator.pass(500);
        List.of(ann, bob).forEach(Client::joined);
        assertThat(coordinator.group().state()).isEqualTo(GroupState.ASSIGNING);
        OpaqueBytes assigned = assignment(
                new TopicPartition("orders", 0), new TopicPartition("orders", 4), new TopicPartition("gone", 0));

        ann.sync(Map.of(ann.id, assigned, bob.id, bytes("no assignment of a consumer")));

        assertThat(coordinator.group().state()).isEqualTo(GroupState.STABLE);
        assertThat(coordinator.group().size()).isEqualTo(2);
        // Partition 4 may be a child of which the coordinator has yet to learn.
        OpaqueBytes known = assignment(new TopicPartition("orders", 0), new TopicPartition("gone", 0));
        assertThat(coordinator.classic().members().get(0))
                .isEqualTo(new ClassicDescription.Member(
                        new MemberId(ann.id), "", "ann", "host", ann.metadata, known, List.of(ORDERS_0)));
        assertThat(coordinator.classic().members().get(1).owned()).isEmpty();
    }

    @Test
    void shouldDeleteOnlyOffsetsOfTopicsThatNoMemberReads() {
        coordinator.stable(List.of(ann));
        ann.commit(ORDERS_0, 1);
        ann.commit(BILLS_0, 2);

        assertThat(deleteOffsets().rejection()).isNull();

        assertThat(coordinator.shard().shard().subscribedAmong(GROUP, Set.of(ORDERS_0, BILLS_0)))
                .containsExactly(ORDERS.id());
        assertThat(positions()).isEqualTo(Map.of(ORDERS_0, 1L));

        coordinator.leave(ann.identity());
        joinOwn();
        deleteOffsets();

        assertThat(positions()).isEqualTo(Map.of(ORDERS_0, 1L));
    }

    @Test
    void shouldDeleteNoOffsetsWhileItCannotTellWhatMembersRead() {
        assertThat(reason(deleteOffsets())).isEqualTo(Reason.GROUP_NOT_FOUND);
        ann.type = "connect";
        coordinator.stable(List.of(ann));
        ann.commit(BILLS_0, 2);

        assertThat(reason(deleteOffsets())).isEqualTo(Reason.GROUP_NOT_EMPTY);

        coordinator.leave(ann.identity());
        deleteOffsets();

        assertThat(positions()).isEmpty();
    }

    @Test
    void shouldBeginAddedPartitionsAtTheirStartForMembersThatHaveCommittedNothing() {
        coordinator.stable(List.of(ann));

        coordinator.keep(coordinator
                .shard()
                .shard()
                .onCatalog(List.of(
                        new TopicShape(ORDERS.id(), ORDERS.name(), 5),
                        new TopicShape(Coordinator.BILLS.id(), "bills", 2))));

        assertThat(positions()).isEqualTo(Map.of(new PartitionId(ORDERS.id(), 4), 0L));
    }

    @Test
    void shouldStartPartitionsAndTopicsThatWereCreatedDuringAFailover() {
        coordinator.keep(coordinator.shard().shard().onCatalog(List.of(orders(ORDERS.id(), 1, 2))));
        coordinator.stable(List.of(ann));
        TopicId recreated = new TopicId(new UUID(9, 9));

        assertThat(offsetsAfterFailover(orders(ORDERS.id(), 1, 2))).isEmpty();
        assertThat(offsetsAfterFailover(orders(ORDERS.id(), 1, 2, 3)))
                .containsOnlyKeys(new PartitionId(ORDERS.id(), 2));
        assertThat(offsetsAfterFailover(orders(recreated, 3)))
                .isEqualTo(Map.of(new PartitionId(recreated, 0), new CommittedOffset(0, -1, "")));
    }

    private Map<PartitionId, CommittedOffset> offsetsAfterFailover(TopicShape topic) {
        return coordinator.table.restore(0, List.of(topic)).shard().offsets(GROUP, Set.of());
    }

    private static TopicShape orders(TopicId id, int... uids) {
        return new TopicShape(
                id,
                ORDERS.name(),
                uids.length,
                IntStream.of(uids).mapToObj(PartitionUid::new).toList());
    }

    private GroupDecision joinOwn() {
        return coordinator.keep(coordinator.shard().shard().onJoin(Coordinator.ownJoin("own"), STREAM, 0));
    }

    private GroupDecision deleteOffsets() {
        return coordinator.keep(coordinator.shard().shard().onDeleteOffsets(GROUP, Set.of(ORDERS_0, BILLS_0)));
    }

    /** As they are stored. */
    private Map<PartitionId, Long> positions() {
        Map<PartitionId, Long> positions = new HashMap<>();
        coordinator
                .table
                .restore(0)
                .shard()
                .offsets(GROUP, Set.of())
                .forEach((partition, committed) -> positions.put(partition, committed.offset()));
        return positions;
    }

    private static Reason reason(GroupDecision decision) {
        return Objects.requireNonNull(decision.rejection()).reason();
    }
}
