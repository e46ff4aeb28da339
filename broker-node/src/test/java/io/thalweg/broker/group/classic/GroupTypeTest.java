package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS_0;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.Answered;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupEffect;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.HeartbeatAnswer;
import io.thalweg.broker.group.HeartbeatError;
import io.thalweg.broker.group.HeartbeatRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.metadata.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Groups that Kafka's clients use with both protocols. */
final class GroupTypeTest {

    private final Coordinator coordinator = new Coordinator();

    @Test
    void shouldGiveAnEmptyGroupTheTypeOfItsLastMembers() {
        coordinator.leave(coordinator.stable("classic").get(0).identity());
        heartbeat("a", HeartbeatRequest.JOIN, "");
        heartbeat("a", HeartbeatRequest.LEAVE, "");
        coordinator.failOver();

        assertThat(coordinator.group().consumerType()).isTrue();
        assertThat(coordinator.group().classic()).isNull();

        coordinator.leave(coordinator.stable("again").get(0).identity());
        coordinator.failOver();

        assertThat(coordinator.group().consumerType()).isFalse();
        assertThat(coordinator.classic().generation())
                .as("one join and one leave of a new group")
                .isEqualTo(2);
    }

    @Test
    void shouldRemoveHeartbeatMembersByInstanceIdOrMemberId() {
        heartbeat("a", HeartbeatRequest.JOIN, "pod-0");
        heartbeat("b", HeartbeatRequest.JOIN, "pod-1");
        heartbeat("c", HeartbeatRequest.JOIN, "");

        List<ClassicError> outcomes = coordinator.leave(
                new ClassicIdentity("", "pod-0"),
                new ClassicIdentity("former", "pod-1"),
                new ClassicIdentity("c", ""),
                new ClassicIdentity("", ""),
                new ClassicIdentity("", "pod-2"));
        coordinator.failOver();

        assertThat(outcomes)
                .containsExactly(
                        ClassicError.NONE,
                        ClassicError.FENCED_INSTANCE_ID,
                        ClassicError.NONE,
                        ClassicError.UNKNOWN_MEMBER_ID,
                        ClassicError.UNKNOWN_MEMBER_ID);
        assertThat(coordinator.group().members())
                .map(member -> member.id().value())
                .containsExactly("b");
    }

    @Test
    void shouldLetAnAdministratorRemoveAClassicMember() {
        List<Client> clients = coordinator.stable("ann", "bob");
        var bob = new MemberId(clients.get(1).id);
        assertThat(coordinator.shard().checkRemove(GROUP, bob)).isNull();

        coordinator.send((shard, ticket, now) -> shard.onRemove(GROUP, bob, now));
        coordinator.failOver();

        assertThat(clients.get(0).heartbeat()).isEqualTo(ClassicError.REBALANCE_IN_PROGRESS);
        assertThat(clients.get(1).heartbeat()).isEqualTo(ClassicError.UNKNOWN_MEMBER_ID);
        assertThat(coordinator.shard().checkRemove(GROUP, bob))
                .extracting("reason")
                .isEqualTo(GroupRejection.Reason.UNKNOWN_MEMBER);
    }

    @Test
    void shouldLetAnAdministratorRemoveAHeartbeatMember() {
        heartbeat("a", HeartbeatRequest.JOIN, "pod-0");
        assertThat(coordinator.shard().checkRemove(GROUP, new MemberId("a"))).isNull();

        coordinator.send((shard, ticket, now) -> shard.onRemove(GROUP, new MemberId("a"), now));
        coordinator.failOver();

        assertThat(coordinator.group().members()).isEmpty();
    }

    @Test
    void shouldRemoveNoMemberOfAnUnknownGroupOrAQueue() {
        var member = new MemberId("a");
        assertThat(coordinator.shard().checkRemove(GROUP, member))
                .extracting("reason")
                .isEqualTo(GroupRejection.Reason.GROUP_NOT_FOUND);

        coordinator.shard().shard().excludeNames(GROUP::equals);

        assertThat(coordinator.shard().checkRemove(GROUP, member))
                .extracting("reason")
                .isEqualTo(GroupRejection.Reason.WRONG_GROUP_TYPE);
    }

    @Test
    void shouldTellANativeMemberAboutThePartitionsOfARemovedMember() {
        coordinator.shard().shard().onCatalog(List.of(ORDERS));
        heartbeat("a", HeartbeatRequest.JOIN, "pod-0");
        coordinator.shard().shard().onJoin(Coordinator.ownJoin("own"), new MemberConnection(1), 0);

        ClassicDecision decision =
                coordinator.shard().onLeave(GROUP, List.of(new ClassicIdentity("", "pod-0")), new Ticket(1), 0);

        assertThat(decision.effects())
                .singleElement()
                .isInstanceOfSatisfying(
                        GroupEffect.Assigned.class,
                        assigned -> assertThat(assigned.partitions()).hasSize(ORDERS.partitions()));
    }

    @Test
    void shouldStoreANegativeOffsetButNotDescribeItAsAPosition() {
        var earliest = new CommittedOffset(-2, -1, "note", true);
        commit(new CommittedOffset(7, -1, "", true));
        commit(earliest);
        coordinator.failOver();

        assertThat(coordinator.shard().shard().offsets(GROUP, Set.of())).isEqualTo(Map.of(ORDERS_0, earliest));
        assertThat(coordinator.group().offsets()).isEmpty();
    }

    @Test
    void shouldRefuseMembersAndOffsetsOfEveryProtocolForTheNameOfAShareGroup() {
        GroupShard shard = coordinator.shard().shard();
        shard.onCatalog(List.of(ORDERS));
        shard.excludeNames(GROUP::equals);
        Client classic = coordinator.client("classic");
        Map<PartitionId, CommittedOffset> offsets = Map.of(ORDERS_0, new CommittedOffset(7, -1, ""));
        GroupRejection wrongType = GroupRejection.shareGroup(GROUP);

        assertThat(classic.join().error()).isEqualTo(ClassicError.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(classic.commit(offsets)).isEqualTo(ClassicError.GROUP_ID_NOT_FOUND);
        assertThat(heartbeat("a", HeartbeatRequest.JOIN, "")).isEqualTo(HeartbeatError.GROUP_ID_NOT_FOUND);
        assertThat(shard.onJoin(Coordinator.ownJoin("own"), new MemberConnection(1), 0)
                        .rejection())
                .isEqualTo(wrongType);
        assertThat(shard.onReset(GROUP, offsets).rejection()).isEqualTo(wrongType);
        assertThat(shard.usesName(GROUP)).isFalse();
    }

    private void commit(CommittedOffset offset) {
        coordinator.keep(coordinator.shard().shard().onClassicCommit(GROUP, Map.of(ORDERS_0, offset)));
    }

    private HeartbeatError heartbeat(String member, long epoch, String instance) {
        var request = new HeartbeatRequest(
                GROUP,
                new MemberId(member),
                epoch,
                instance,
                new MemberOrigin("client", "host", Coordinator.SESSION_MILLIS, ""),
                new HeartbeatRequest.Changes(1_000, null, new TreeSet<>(Set.of(ORDERS.name())), null, null),
                Set.of());
        Answered<HeartbeatAnswer> answered = coordinator.shard().shard().onMemberHeartbeat(request, 0);
        coordinator.keep(answered.decision());
        return answered.answer().error();
    }
}
