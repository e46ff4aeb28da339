package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.HeartbeatAnswer;
import io.thalweg.broker.group.HeartbeatError;
import io.thalweg.broker.group.HeartbeatRequest;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.group.classic.ClassicAnswer;
import io.thalweg.broker.group.classic.ClassicError;
import io.thalweg.broker.group.classic.ClassicIdentity;
import io.thalweg.broker.group.classic.ClassicJoin;
import io.thalweg.broker.group.classic.ClassicSync;
import io.thalweg.broker.group.classic.MemberProfile;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.group.BudgetedCoordinator.Response;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member of the group billing is reading when the disk fills up. Another group shares its coordinator partition. */
final class FullDiskGroupsTest {
    private static final GroupId BILLING = new GroupId("billing");
    private static final GroupId OTHER = IntStream.range(0, 10_000)
            .mapToObj(number -> new GroupId("other" + number))
            .filter(group -> group.coordinatorPartition(64) == BILLING.coordinatorPartition(64))
            .findFirst()
            .orElseThrow();
    private static final MemberId MEMBER = new MemberId("m1");
    private static final MemberConnection STREAM = new MemberConnection(1);
    private static final MemberOrigin ORIGIN = new MemberOrigin("client", "host", 45_000, "");
    private static final Map<PartitionId, CommittedOffset> OFFSETS =
            Map.of(new PartitionId(BudgetedCoordinator.ORDERS, 0), new CommittedOffset(7, 3, ""));

    private final BudgetedCoordinator coordinator = new BudgetedCoordinator(1L << 30);
    private final GroupCoordinators groups = coordinator.groups;
    private final ScriptedPartition log = coordinator.logOf(BILLING);
    private final Response<Boolean> billing = join(BILLING, STREAM);
    private @Nullable Drivers term;

    @BeforeEach
    void rememberTerm() {
        term = shards();
        assertThat(billing.assigned).hasSize(6);
    }

    @Test
    void shouldLetANativeConsumerJoinCommitAndLeave() {
        log.leaveFree(220);
        var stream = new MemberConnection(2);

        Response<Boolean> other = join(OTHER, stream);

        assertThat(other.assigned).hasSize(6);
        assertThat(commit(OTHER, other)).isEqualTo("ok");
        assertThat(coordinator.<Boolean>call(reply -> groups.leave(OTHER, MEMBER, stream, reply)).outcome)
                .isEqualTo("ok");
        assertUndisturbed();
    }

    @Test
    void shouldLetAClassicConsumerJoinCommitAndLeave() {
        log.leaveFree(220);

        ClassicIdentity member = classicMember();
        Response<ClassicError> commit =
                coordinator.call(reply -> groups.classic().commit(OTHER, member, 1, OFFSETS, reply));
        Response<ClassicAnswer> left =
                coordinator.call(reply -> groups.classic().leave(OTHER, List.of(member), reply));

        assertThat(commit.result).isEqualTo(ClassicError.NONE);
        assertThat(left.result).isEqualTo(new ClassicAnswer.Left(List.of(ClassicError.NONE)));
        assertUndisturbed();
    }

    @Test
    void shouldLetAHeartbeatMemberJoinAndCommitAndKeepItWhenJoinsAreRefused() {
        log.leaveFree(220);
        HeartbeatAnswer joined = Objects.requireNonNull(heartbeat(HeartbeatRequest.JOIN).result);
        Response<HeartbeatError> commit =
                coordinator.call(reply -> groups.heartbeats().commit(OTHER, MEMBER, joined.epoch(), OFFSETS, reply));

        log.leaveFree(140);

        assertThat(joined.assigned()).hasSize(6);
        assertThat(commit.result).isEqualTo(HeartbeatError.NONE);
        assertThat(heartbeat(joined.epoch()).outcome).isEqualTo("ok");
        assertThat(heartbeat(HeartbeatRequest.LEAVE).result)
                .extracting(HeartbeatAnswer::error)
                .isEqualTo(HeartbeatError.NONE);
        assertUndisturbed();
    }

    @Test
    void shouldDeleteOffsetsAndGroups() {
        coordinator.<Boolean>call(reply -> groups.reset(OTHER, OFFSETS, null, reply));
        log.leaveFree(170);
        assertThat(deleteOffsets()).isEqualTo("ok");

        log.leaveFree(1_000);
        coordinator.<Boolean>call(reply -> groups.reset(OTHER, OFFSETS, null, reply));
        log.leaveFree(170);
        assertThat(delete()).isEqualTo("ok");
        assertUndisturbed();
    }

    @Test
    void shouldLeaveSpaceForJoinsWhenCommitsAreRefused() {
        log.leaveFree(191);

        assertThat(commit(BILLING, billing)).contains("DiskFull");
        assertThat(join(OTHER, new MemberConnection(2)).assigned).hasSize(6);
        assertUndisturbed();
    }

    @ParameterizedTest
    @ValueSource(longs = {159, 127})
    void shouldRefuseJoinsAndDeletionsBeforeDecidingThem(long freeMebibytes) {
        coordinator.<Boolean>call(reply -> groups.reset(OTHER, OFFSETS, null, reply));
        log.leaveFree(freeMebibytes);
        long written = log.committedBytes();

        List<String> outcomes = List.of(
                join(OTHER, new MemberConnection(2)).outcome,
                joinClassic().outcome,
                heartbeat(HeartbeatRequest.JOIN).outcome,
                coordinator.<Boolean>call(reply -> groups.removeMember(BILLING, MEMBER, null, reply)).outcome,
                deleteOffsets(),
                delete());

        assertThat(outcomes).allSatisfy(outcome -> assertThat(outcome).contains("DiskFull"));
        assertThat(log.committedBytes()).isEqualTo(written);
        assertUndisturbed();
    }

    @Test
    void shouldEndSessionsFromTheReserve() {
        log.leaveFree(140);

        coordinator.pass(50);

        assertThat(billing.outcome).contains("the session ended");
        assertThat(shards()).isSameAs(term);
    }

    @Test
    void shouldServeAgainFromTheReserveAfterAFailedAppend() {
        groups.commit(BILLING, MEMBER, billing.memberEpoch, 0, OFFSETS, new Response<>());
        log.leaveFree(140);

        log.refuse(new Rejection.NotEnoughReplicas(2, 1));
        coordinator.pass(1);

        assertThat(describe()).isEqualTo("ok");
    }

    @Test
    void shouldPostponeTimeoutsAndTopicChangesWithoutAReserve() {
        ClassicIdentity member = classicMember();
        log.leaveFree(100);

        coordinator.expandOrders(8);
        coordinator.pass(50);

        assertThat(coordinator.<Boolean>call(reply -> groups.leave(BILLING, MEMBER, STREAM, reply)).outcome)
                .contains("DiskFull");
        assertThat(coordinator.<ClassicAnswer>call(reply -> groups.classic().heartbeat(OTHER, member, 1, reply)).result)
                .isEqualTo(new ClassicAnswer.Plain(ClassicError.NONE));
        assertUndisturbed();
        log.leaveFree(1_000);
        coordinator.pass(1);
        assertThat(billing.assigned).hasSize(8);
    }

    @Test
    void shouldKeepTheSessionsOfATermThatBeganWithoutAReserve() {
        HeartbeatAnswer joined = Objects.requireNonNull(heartbeat(HeartbeatRequest.JOIN).result);
        log.leaveFree(100);
        coordinator.restart();
        coordinator.pass(50);
        assertThat(heartbeat(joined.epoch()).outcome).contains("DiskFull");

        log.leaveFree(1_000);
        coordinator.pass(1);

        assertThat(heartbeat(joined.epoch()).result)
                .extracting(HeartbeatAnswer::error)
                .isEqualTo(HeartbeatError.NONE);
    }

    private void assertUndisturbed() {
        assertThat(shards()).as("the term").isSameAs(term);
        assertThat(billing.outcome).as("the stream of billing").isEqualTo("ok");
        assertThat(describe()).isEqualTo("ok");
    }

    private @Nullable Drivers shards() {
        return coordinator.hosted.get(log.id.index()).shards();
    }

    private Response<Boolean> join(GroupId group, MemberConnection stream) {
        var request = new JoinRequest(group, "", "", ORIGIN, TopicSubscription.toTopics(List.of("orders")), MEMBER);
        return coordinator.call(reply -> groups.join(request, stream, reply));
    }

    private Response<ClassicAnswer> joinClassic() {
        var protocols = List.of(new MemberProfile.Protocol("range", OpaqueBytes.EMPTY));
        var profile = new MemberProfile("", "client", "host", 45_000, 60_000, protocols);
        var join = new ClassicJoin(OTHER, "", "consumer", profile, false, true, new UUID(4, 4));
        return coordinator.call(reply -> groups.classic().join(join, reply));
    }

    private ClassicIdentity classicMember() {
        Response<ClassicAnswer> join = joinClassic();
        coordinator.pass(1);
        assertThat(join.result).as(join.outcome).isInstanceOf(ClassicAnswer.Joined.class);
        var member = new ClassicIdentity(((ClassicAnswer.Joined) Objects.requireNonNull(join.result)).memberId(), "");
        var sync = new ClassicSync(OTHER, member, 1, "", "", Map.of());
        assertThat(coordinator.<ClassicAnswer>call(reply -> groups.classic().sync(sync, reply)).result)
                .isInstanceOf(ClassicAnswer.Synced.class);
        return member;
    }

    private Response<HeartbeatAnswer> heartbeat(long epoch) {
        var changes = new HeartbeatRequest.Changes(1_000, null, new TreeSet<>(Set.of("orders")), null, null);
        var request = new HeartbeatRequest(OTHER, MEMBER, epoch, "", ORIGIN, changes, Set.of());
        return coordinator.call(reply -> groups.heartbeats().heartbeat(request, reply));
    }

    private String commit(GroupId group, Response<Boolean> member) {
        return coordinator.<Boolean>call(reply -> groups.commit(group, MEMBER, member.memberEpoch, 0, OFFSETS, reply))
                .outcome;
    }

    private String deleteOffsets() {
        return coordinator.<Set<TopicId>>call(reply -> groups.deleteOffsets(OTHER, OFFSETS.keySet(), reply)).outcome;
    }

    private String delete() {
        return coordinator.<Boolean>call(reply -> groups.delete(OTHER, null, reply)).outcome;
    }

    private String describe() {
        return coordinator.<GroupDescription>call(reply -> groups.describe(BILLING, reply)).outcome;
    }
}
