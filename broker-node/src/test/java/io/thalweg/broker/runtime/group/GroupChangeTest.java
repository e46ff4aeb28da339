package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.broker.runtime.coordinator.DiskUse;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.UserAttempt;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class GroupChangeTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
    private static final GroupId GROUP = new GroupId("g");

    private final ScriptedPartition log = new ScriptedPartition(PARTITION);
    private CoordinatorPartition<Drivers> coordinator = failOver();

    @Test
    void shouldNotRepeatAResetWhoseResponseWasLostInAFailover() {
        begin(attempt(1, 1, 1), reset(5));
        log.commitUnheard();
        coordinator = failOver();
        assertThat(call(attempt(1, 2, 1), reset(9))).isTrue();

        assertThat(call(attempt(1, 1, 2), reset(5))).isTrue();
        assertThat(offset()).isEqualTo(9);
    }

    @Test
    void shouldRepeatAResetThatWasLostInAFailover() {
        begin(attempt(1, 1, 1), reset(5));
        assertThat(begin(attempt(1, 1, 2), reset(5))).isEmpty();
        log.loseUncommitted();
        coordinator = failOver();

        assertThat(call(attempt(1, 1, 3), reset(5))).isTrue();
        assertThat(offset()).isEqualTo(5);
    }

    @Test
    void shouldFenceADeletionWithARejectedRetry() {
        assertThat(call(attempt(1, 1, 2), GroupChange::delete)).isFalse();
        call(attempt(1, 2, 1), reset(9));
        coordinator = failOver();

        assertThat(call(attempt(1, 1, 1), GroupChange::delete)).isFalse();
        assertThat(offset()).isEqualTo(9);
    }

    @Test
    void shouldNotRemoveAMemberAgainThatRejoinedUnderItsId() {
        var member = new MemberId("m");
        join(member);
        begin(attempt(1, 1, 1), change -> change.removeMember(member));
        log.commitUnheard();
        coordinator = failOver();
        assertThat(call(attempt(1, 2, 1), change -> change.removeMember(member)))
                .isFalse();
        join(member);

        assertThat(call(attempt(1, 1, 2), change -> change.removeMember(member)))
                .isTrue();
        assertThat(Objects.requireNonNull(coordinator.shards()).groups.shard().size(GROUP))
                .isOne();
    }

    private void join(MemberId member) {
        var origin = new MemberOrigin("client", "host", 10_000, "");
        var request = new JoinRequest(GROUP, "", "", origin, TopicSubscription.toTopics(List.of("orders")), member);
        GroupDriver groups = Objects.requireNonNull(coordinator.shards()).groups;
        Consumer<GroupChange> join = change ->
                groups.respond(change.reply(), groups.shard().onJoin(request, new MemberConnection(1), 0), true);
        assertThat(call(attempt(3, 9, 1), join)).isTrue();
    }

    @Test
    void shouldBoundTheRowsAndKeepThoseOfOtherUsers() {
        call(attempt(2, 1, 1), reset(0));
        for (int at = 1; at <= 600; at++) {
            call(attempt(1, -at, 1), reset(at));
            assertThat(log.table.keySet().stream()
                            .filter(key -> key[0] == RowKind.CALL_RESULT.code)
                            .count())
                    .isLessThanOrEqualTo(256);
            coordinator = at % 100 == 0 ? failOver() : coordinator;
        }

        assertThat(call(attempt(2, 1, 2), reset(0))).isTrue();
        assertThat(call(attempt(1, -499, 2), reset(499))).isTrue();
        assertThat(offset()).isEqualTo(600);
    }

    private CoordinatorPartition<Drivers> failOver() {
        var next = DirectRequests.open(log, () -> 0, () -> 0, () -> {});
        log.appliedBy(next);
        next.onLeading(5);
        log.commitAll();
        return next;
    }

    private List<Boolean> begin(UserAttempt attempt, Consumer<GroupChange> change) {
        List<Boolean> outcome = new ArrayList<>();
        GroupListener<Boolean> listener = GroupListener.of(outcome::add, refusal -> outcome.add(false));
        GroupChange.request(
                DirectRequests.route(coordinator), GROUP, DiskUse.SHARES_RESERVE, attempt, listener, change);
        return outcome;
    }

    private boolean call(UserAttempt attempt, Consumer<GroupChange> change) {
        List<Boolean> outcome = begin(attempt, change);
        log.commitAll();
        return outcome.get(0);
    }

    private long offset() {
        GroupShard shard = Objects.requireNonNull(coordinator.shards()).groups.shard();
        return Objects.requireNonNull(shard.offset(GROUP, PARTITION)).offset();
    }

    private static Consumer<GroupChange> reset(long offset) {
        return change -> change.reset(Map.of(PARTITION, new CommittedOffset(offset, -1, "")));
    }

    private static UserAttempt attempt(int user, int call, int number) {
        return new UserAttempt(user, new UUID(0, call), number);
    }
}
