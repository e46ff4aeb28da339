package io.thalweg.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.HeartbeatRequest.Changes;
import io.thalweg.harness.Slow;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class HeartbeatProtocolTest {
    private static final GroupId GROUP = new GroupId("billing");
    private static final int SESSION_MILLIS = 45_000;
    private static final int REBALANCE_MILLIS = 20_000;
    private static final MemberOrigin ORIGIN = new MemberOrigin("client", "127.0.0.1", SESSION_MILLIS, "");
    private static final TopicShape ORDERS = new TopicShape(new TopicId(new UUID(1, 1)), "orders", 2);
    private static final TopicShape CLICKS = new TopicShape(new TopicId(new UUID(1, 2)), "clicks", 1);
    private static final Set<PartitionId> BOTH = ORDERS.partitionIds().collect(Collectors.toSet());
    private static final Changes ALL =
            new Changes(REBALANCE_MILLIS, "rack", new TreeSet<>(Set.of("orders")), null, null);

    private final CommittedTable table = new CommittedTable();
    private GroupShard shard = new GroupShard(ReadRights.ALL);
    private long now = 1;

    @BeforeEach
    void tellTopics() {
        table.keep(shard.onCatalog(List.of(ORDERS, CLICKS)));
    }

    @Test
    void shouldTellAnAssignmentUntilTheMemberShowsItsEpoch() {
        join("a", "");
        join("b", "");

        HeartbeatAnswer lost = beat("a", 1, null);
        HeartbeatAnswer again = beat("a", 1, null);

        assertThat(again).isEqualTo(lost);
        assertThat(again.assigned()).hasSize(1);
        assertThat(beat("a", again.epoch(), null).assigned()).isNull();
    }

    @Test
    void shouldNotRenewASessionWithACommit() {
        join("a", "");
        now += SESSION_MILLIS - 1;
        assertThat(commit("a", 1, BOTH)).isEqualTo(HeartbeatError.NONE);

        assertThat(shard.onTick(now + 1).removedMembers()).hasSize(1);
    }

    @Test
    void shouldWriteNoRowForAHeartbeatThatChangesNothing() {
        join("a", "");

        assertThat(shard.onMemberHeartbeat(request("a", 1, "", ALL, BOTH), now)
                        .decision()
                        .rows())
                .isEmpty();
    }

    @Test
    void shouldPassAPartitionOnOnlyWhenItsOwnerReportsWithoutIt() {
        join("a", "");
        join("b", "");
        HeartbeatAnswer smaller = beat("a", 1, BOTH);

        beat("a", smaller.epoch(), null);
        beat("a", smaller.epoch(), BOTH);
        assertThat(member("b").assigned()).isEmpty();

        beat("a", smaller.epoch(), owned(smaller));
        assertThat(member("b").assigned()).hasSize(1);
    }

    /** A member reports what it has finished taking, and may be taking more. */
    @Test
    void shouldNotBelieveAReportUnderAnEpochThatHadThePartition() {
        join("a", "");
        join("b", "");

        beat("a", 1, Set.of());

        assertThat(member("b").assigned()).isEmpty();
    }

    @Test
    void shouldFreeAPartitionOfWhichTheMemberNeverHeard() {
        join("a", "");
        join("b", "");
        beat("a", HeartbeatRequest.LEAVE, null);
        join("c", "");

        beat("b", 1, null);

        assertThat(member("c").assigned()).hasSize(1);
    }

    @Test
    void shouldKnowAfterAFailoverUnderWhichEpochsTheMemberHadAPartition() {
        join("a", "");
        join("b", "");
        failOver();

        HeartbeatAnswer smaller = send(request("a", 1, "", ALL, Set.of()));
        assertThat(member("b").assigned()).isEmpty();

        beat("a", smaller.epoch(), owned(smaller));
        assertThat(member("b").assigned()).hasSize(1);
    }

    @Test
    void shouldFreeAtOnceWhatTheNextProcessOfAStaticMemberDoesNotWant() {
        join("a", "pod-0");
        send(request("a", HeartbeatRequest.GO_AWAY, "pod-0", Changes.NONE, null));
        var clicks = new Changes(REBALANCE_MILLIS, null, new TreeSet<>(Set.of("clicks")), null, null);

        send(request("next", HeartbeatRequest.JOIN, "pod-0", clicks, Set.of()));

        assertThat(join("b", "").assigned()).hasSize(2);
    }

    @Test
    void shouldFenceEpochsThatAreAheadOrOvertaken() {
        join("a", "");
        join("b", "");
        beat("a", beat("a", 1, null).epoch(), null);

        assertThat(beat("a", 9, null).error()).isEqualTo(HeartbeatError.FENCED_MEMBER_EPOCH);
        assertThat(beat("a", 1, Set.of()).error()).isEqualTo(HeartbeatError.FENCED_MEMBER_EPOCH);
        assertThat(beat("nobody", 1, null).error()).isEqualTo(HeartbeatError.UNKNOWN_MEMBER_ID);
    }

    @Test
    void shouldDismissAMemberThatKeepsAPartitionBeyondItsRebalanceTimeout() {
        join("a", "");
        join("b", "");
        long epoch = beat("a", 1, BOTH).epoch();

        now += REBALANCE_MILLIS - 1;
        assertThat(beat("a", epoch, null).error()).isEqualTo(HeartbeatError.NONE);
        now++;
        assertThat(beat("a", epoch, null).error()).isEqualTo(HeartbeatError.FENCED_MEMBER_EPOCH);

        assertThat(member("b").assigned().keySet()).isEqualTo(BOTH);
    }

    @Test
    void shouldEndTheSessionOfASilentMemberOnly() {
        join("a", "");
        join("b", "");
        now += SESSION_MILLIS - 1;
        beat("b", 1, null);

        table.keep(shard.onTick(++now));

        assertThat(members()).containsExactly(member("b"));
        assertThat(member("b").assigned().keySet()).isEqualTo(BOTH);
    }

    @Test
    void shouldKeepThePartitionsOfAStaticMemberForItsNextProcessOverAFailover() {
        join("a", "pod-0");
        join("b", "");
        HeartbeatAnswer before = beat("a", 1, BOTH);
        assertThat(join("copy", "pod-0").error()).isEqualTo(HeartbeatError.UNRELEASED_INSTANCE_ID);

        send(request("a", HeartbeatRequest.GO_AWAY, "pod-0", Changes.NONE, null));
        failOver();

        assertThat(member("b").assigned()).hasSize(1);
        assertThat(beat("a", before.epoch(), null).error()).isEqualTo(HeartbeatError.FENCED_MEMBER_EPOCH);
        assertThat(commit("a", before.epoch(), owned(before))).isEqualTo(HeartbeatError.STALE_MEMBER_EPOCH);
        assertThat(join("next", "pod-0").assigned()).isEqualTo(before.assigned());
        assertThat(send(request("a", before.epoch(), "pod-0", Changes.NONE, null))
                        .error())
                .isEqualTo(HeartbeatError.FENCED_INSTANCE_ID);
    }

    @Test
    void shouldTakeARepeatedJoinAsTheSameMember() {
        HeartbeatAnswer lost = join("a", "pod-0");

        assertThat(join("a", "pod-0")).isEqualTo(lost);
        assertThat(members()).hasSize(1);
    }

    @Test
    void shouldSubscribeByNamesAndByPatternAtOnceOrToNothing() {
        join("a", "");

        HeartbeatAnswer more = send(request("a", 1, "", new Changes(null, null, null, "cl.*", null), null));
        failOver();
        var nothing = new Changes(null, null, new TreeSet<>(), "", null);

        assertThat(more.assigned()).hasSize(3);
        assertThat(send(request("a", more.epoch(), "", nothing, null)).assigned())
                .isEmpty();
    }

    @Test
    void shouldLetOnlyAMemberWithItsLastEpochCommitWhatItDoesNotHold() {
        join("a", "");
        join("b", "");
        HeartbeatAnswer smaller = beat("a", 1, BOTH);
        assertThat(commit("a", 1, BOTH)).isEqualTo(HeartbeatError.NONE);

        beat("a", smaller.epoch(), owned(smaller));

        assertThat(commit("a", 1, owned(smaller))).isEqualTo(HeartbeatError.NONE);
        Set<PartitionId> free = Set.of(new PartitionId(CLICKS.id(), 0));
        assertThat(commit("a", 1, free)).isEqualTo(HeartbeatError.STALE_MEMBER_EPOCH);
        assertThat(commit("a", smaller.epoch() + 1, free)).isEqualTo(HeartbeatError.STALE_MEMBER_EPOCH);
        assertThat(commit("a", smaller.epoch(), BOTH)).isEqualTo(HeartbeatError.STALE_MEMBER_EPOCH);
        assertThat(commit("a", smaller.epoch(), free)).isEqualTo(HeartbeatError.NONE);
        failOver();
        assertThat(shard.offsets(GROUP, Set.of()).values()).hasSize(3).allMatch(CommittedOffset::fromKafka);
    }

    @Test
    void shouldKeepHeartbeatsAwayFromAMemberWithAStream() {
        var subscription = TopicSubscription.toTopics(List.of("orders"));
        shard.onJoin(
                new JoinRequest(GROUP, "", "", ORIGIN, subscription, new MemberId("own")),
                new MemberConnection(1),
                now);
        join("a", "");

        assertThat(commit("a", 1, BOTH)).isEqualTo(HeartbeatError.STALE_MEMBER_EPOCH);
        assertThat(beat("own", HeartbeatRequest.LEAVE, null).error()).isEqualTo(HeartbeatError.UNKNOWN_MEMBER_ID);
        assertThat(join("own", "").error()).isEqualTo(HeartbeatError.INVALID_REQUEST);
    }

    @Test
    void shouldLetNoNewMemberIntoAFullGroup() {
        join("a", "");
        byte[] row = GroupRows.encode(member("a").withTopics(Set.of()).withRevoked());
        for (int other = 1; other < HeartbeatProtocol.MAX_MEMBERS; other++) {
            shard.restore(GroupRows.memberKey(GROUP, new MemberId("m" + other)), row, now);
        }

        assertThat(join("b", "").error()).isEqualTo(HeartbeatError.GROUP_MAX_SIZE_REACHED);
        assertThat(join("a", "").error()).isEqualTo(HeartbeatError.NONE);
    }

    @Test
    void shouldNotLetACommitOfAMembersFormerLifeMoveThePartitionOfAnother() {
        long former = join("a", "").epoch();
        join("b", "");
        beat("a", HeartbeatRequest.LEAVE, null);
        assertThat(join("a", "").epoch()).isEqualTo(former);

        assertThat(commit("a", former, BOTH)).isEqualTo(HeartbeatError.STALE_MEMBER_EPOCH);
        assertThat(commit("a", former, Set.of(new PartitionId(CLICKS.id(), 0)))).isEqualTo(HeartbeatError.NONE);
    }

    @Slow
    @Test
    void shouldBoundTheSubscriptionsOfAGroupAndOfAShardButLeaveRoomForThoseThatAreThere() {
        var topics = new TreeSet<String>();
        LongStream.range(1_000, 2_000).forEach(topic -> topics.add("t".repeat(245) + topic));
        var large = new Changes(REBALANCE_MILLIS, "", topics, null, null);
        join("small", "");
        List<Long> taken = Stream.of("billing", "b", "c", "d", "e")
                .map(group -> LongStream.range(0, 35)
                        .mapToObj(member -> new HeartbeatRequest(
                                new GroupId(group), new MemberId("m" + member), 0, "", ORIGIN, large, Set.of()))
                        .takeWhile(request ->
                                shard.onMemberHeartbeat(request, now).answer().error() == HeartbeatError.NONE)
                        .count())
                .toList();

        assertThat(taken).containsExactly(33L, 33L, 33L, 33L, 1L);
        assertThat(send(request("new", 0, "", large, Set.of())).error())
                .isEqualTo(HeartbeatError.GROUP_MAX_SIZE_REACHED);
        beat("m0", HeartbeatRequest.LEAVE, null);
        assertThat(send(request("new", 0, "", large, Set.of())).error()).isEqualTo(HeartbeatError.NONE);
        assertThat(send(request("small", 1, "", large, null)).error()).isEqualTo(HeartbeatError.NONE);
    }

    @Test
    void shouldKeepTheTypeOfAnEmptyGroupThroughAFailoverUntilItIsDeleted() {
        join("a", "");
        commit("a", 1, BOTH);
        beat("a", HeartbeatRequest.LEAVE, null);

        failOver();
        table.keep(shard.onTick(now));
        table.keep(shard.onTick(now + ConsumerGroup.UNUSED_MILLIS));

        assertThat(Objects.requireNonNull(shard.describe(GROUP)).consumerType()).isTrue();
        table.keep(shard.onDelete(GROUP));
        assertThat(table.isEmpty()).isTrue();
    }

    @Test
    void shouldRemoveATypedGroupThatHasLongHadNoMembersOrOffsets() {
        join("a", "");
        beat("a", HeartbeatRequest.LEAVE, null);
        beat("a", 1, null);
        table.keep(shard.onTick(now));

        table.keep(shard.onTick(now + ConsumerGroup.UNUSED_MILLIS - 1));
        assertThat(shard.describe(GROUP)).isNotNull();
        table.keep(shard.onTick(now + ConsumerGroup.UNUSED_MILLIS));

        assertThat(shard.describe(GROUP)).isNull();
        assertThat(table.isEmpty()).isTrue();
    }

    /** What throws on the coordinator's loop ends the shard of all its groups. */
    @Test
    void shouldRefuseAWrongRequestBeforeItReachesTheShard() {
        assertThatIllegalArgumentException().isThrownBy(() -> request("a", 0, "", Changes.NONE, Set.of()));
        assertThatIllegalArgumentException().isThrownBy(() -> request("a", 0, "", ALL, BOTH));
        assertThatIllegalArgumentException().isThrownBy(() -> request("a", -2, "", ALL, null));
        assertThatIllegalArgumentException().isThrownBy(() -> request("a", -3, "pod-0", ALL, null));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> request("a", 1, "", new Changes(null, "\n", null, null, null), null));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> request("a", 1, "", new Changes(null, null, null, "(", null), null));
    }

    @Test
    void shouldNeverLetTwoMembersWorkOnOnePartitionAndAlwaysComeToRest() {
        LongStream.range(0, 600).forEach(seed -> new HeartbeatWalk(seed).run(50));
    }

    private HeartbeatAnswer join(String member, String staticId) {
        return send(request(member, HeartbeatRequest.JOIN, staticId, ALL, Set.of()));
    }

    private HeartbeatAnswer beat(String member, long epoch, @Nullable Set<PartitionId> owned) {
        return send(request(member, epoch, "", Changes.NONE, owned));
    }

    private HeartbeatAnswer send(HeartbeatRequest request) {
        Answered<HeartbeatAnswer> answered = shard.onMemberHeartbeat(request, now);
        table.keep(answered.decision());
        return answered.answer();
    }

    private HeartbeatError commit(String member, long epoch, Set<PartitionId> partitions) {
        var offsets =
                partitions.stream().collect(Collectors.toMap(id -> id, id -> new CommittedOffset(5, -1, "", true)));
        Answered<HeartbeatError> answered = shard.onHeartbeatCommit(GROUP, new MemberId(member), epoch, offsets);
        table.keep(answered.decision());
        return answered.answer();
    }

    private static HeartbeatRequest request(
            String member, long epoch, String staticId, Changes changes, @Nullable Set<PartitionId> owned) {
        return new HeartbeatRequest(GROUP, new MemberId(member), epoch, staticId, ORIGIN, changes, owned);
    }

    private static Set<PartitionId> owned(HeartbeatAnswer answer) {
        return Set.copyOf(Objects.requireNonNull(answer.assigned()));
    }

    private void failOver() {
        shard = table.restore(now);
        tellTopics();
    }

    private List<GroupMember> members() {
        return Objects.requireNonNull(shard.describe(GROUP)).members();
    }

    private GroupMember member(String id) {
        return members().stream()
                .filter(member -> member.id().value().equals(id))
                .findFirst()
                .orElseThrow();
    }
}
