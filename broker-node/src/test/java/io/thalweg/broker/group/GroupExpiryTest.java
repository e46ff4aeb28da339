package io.thalweg.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class GroupExpiryTest {
    private static final GroupId GROUP = new GroupId("anonymous.7f3a");
    private static final TopicShape ORDERS = new TopicShape(new TopicId(new UUID(1, 1)), "orders", 1);
    private static final Map<PartitionId, CommittedOffset> AT_7 =
            Map.of(new PartitionId(ORDERS.id(), 0), new CommittedOffset(7, -1, ""));
    private static final MemberId MEMBER = new MemberId("m1");
    private static final int RETENTION_SECONDS = 80;

    private final CommittedTable table = new CommittedTable();
    private GroupShard shard = table.restore(0);
    private GroupExpiry expiry = new GroupExpiry(shard);
    private long servedMillis;
    private long retentionMillis = RETENTION_SECONDS * 1_000;
    private long holdMillis = GroupExpiry.NEVER;
    private long recoveryEpoch;

    /** The group is two seconds from its expiry, and most of that time is stored. */
    @BeforeEach
    void leaveAGroupUnused() {
        shard.onCatalog(List.of(ORDERS));
        table.keep(shard.onReset(GROUP, AT_7));
        pass(RETENTION_SECONDS - 1);
    }

    @Test
    void shouldDeleteEveryRowOfAGroupAtTheRetentionAndSaySo() {
        pass(1);
        assertThat(shard.hasOffsets(GROUP)).isTrue();

        assertThat(tick().notes()).singleElement().asString().contains("anonymous.7f3a", "after 80 s");
        assertThat(shard.describe(GROUP)).isNull();
        assertThat(table.isEmpty()).isTrue();
    }

    @Test
    void shouldContinueTheCountAfterAFailover() {
        failOver();

        assertThat(secondsLeft()).isBetween(2, RETENTION_SECONDS / 8 + 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountAgainAfterACommitOfTheSameOffset(boolean failsOver) {
        table.keep(shard.onCommit(GROUP, null, 0, AT_7));

        assertWholeRetentionIsLeft(failsOver);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3 * RETENTION_SECONDS})
    void shouldCountFromTheLeaveOfAMemberThatNeverCommits(int seconds) {
        var origin = new MemberOrigin("client", "host", 10_000, "");
        var join = new JoinRequest(GROUP, "", "", origin, TopicSubscription.toTopics(List.of("orders")), MEMBER);
        table.keep(shard.onJoin(join, new MemberConnection(1), 0));
        pass(seconds);
        table.keep(shard.onLeave(GROUP, MEMBER, new MemberConnection(1)));

        assertWholeRetentionIsLeft(true);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 3 * RETENTION_SECONDS})
    void shouldCountFromTheEndOfATransactionThatAborts(int seconds) {
        table.keep(shard.pendingOffsets().add(new PendingOffsets.Owner(5, 1), GROUP, AT_7));
        failOver();
        pass(seconds);
        table.keep(shard.onMarker(new TransactionMarker(5, 1, false)));

        assertWholeRetentionIsLeft(true);
    }

    @Test
    void shouldForgetTheCountWhileTheRetentionIsOff() {
        retentionMillis = GroupExpiry.NEVER;
        pass(3 * RETENTION_SECONDS);
        retentionMillis = RETENTION_SECONDS * 1_000;

        assertWholeRetentionIsLeft(true);
    }

    @Test
    void shouldEndTheHoldOfAnUnusedGroupForGoodAndKeepItsOffsets() {
        retentionMillis = GroupExpiry.NEVER;
        holdMillis = 2 * RETENTION_SECONDS * 1_000L;
        pass(RETENTION_SECONDS);
        assertThat(expiry.holdsRecords(GROUP, holdMillis)).isTrue();

        pass(RETENTION_SECONDS);
        failOver();

        assertThat(expiry.holdsRecords(GROUP, holdMillis)).isFalse();
        assertThat(shard.hasOffsets(GROUP)).isTrue();
        for (int second = 0; second < RETENTION_SECONDS; second++) {
            assertThat(tick().rows()).isEmpty();
        }
        table.keep(shard.onCommit(GROUP, null, 0, AT_7));
        assertThat(expiry.holdsRecords(GROUP, holdMillis)).isTrue();
        assertThat(expiry.holdsRecords(new GroupId("thalweg-copy-restore-1"), holdMillis))
                .isFalse();
    }

    @Test
    void shouldCountAgainAfterARecoveryThatMayHaveLostACommit() {
        recoveryEpoch = 9;

        assertWholeRetentionIsLeft(true);
    }

    @Test
    void shouldNotPassTheCountToALaterGroupOfTheName() {
        table.keep(shard.onDelete(GROUP));
        assertThat(table.isEmpty()).isTrue();

        table.keep(shard.onReset(GROUP, AT_7));
        pass(RETENTION_SECONDS - 1);
        table.keep(shard.onTopicsDeleted(Set.of(ORDERS.id())));
        assertThat(table.isEmpty()).isTrue();
    }

    @Test
    void shouldNotTakeTheOffsetsOfAddedPartitionsForAUse() {
        table.keep(shard.onCatalog(List.of(new TopicShape(ORDERS.id(), "orders", 3))));

        assertThat(shard.offsets(GROUP, Set.of())).hasSize(3);
        assertThat(secondsLeft()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"thalweg-copy-restore-1", "orders.dead.resolved"})
    void shouldKeepTheGroupsOfCopiesAndDeadLetters(String name) {
        table.keep(shard.onReset(new GroupId(name), AT_7));

        pass(3 * RETENTION_SECONDS);

        assertThat(shard.hasOffsets(new GroupId(name))).isTrue();
    }

    @Test
    void shouldDeleteTheResolvedLettersOfATopicOnlyWithThatTopic() {
        var resolved = new GroupId(ORDERS.name() + ".resolved");
        table.keep(shard.onReset(resolved, AT_7));

        table.keep(shard.onDelete(resolved));
        table.keep(shard.onDeleteOffsets(resolved, AT_7.keySet()));

        assertThat(shard.offsets(resolved, Set.of())).hasSameSizeAs(AT_7);
    }

    @Test
    void shouldSpreadTheVisitsAndDeletionsOfManyGroupsOverTicks() {
        for (int index = 0; index < 3 * GroupExpiry.MAX_GROUPS_PER_TICK; index++) {
            table.keep(shard.onReset(new GroupId("request-" + index), AT_7));
        }

        tick();
        assertThat(shard.groups().values().stream()
                        .filter(group -> group.idle() != null)
                        .count())
                .isEqualTo(GroupExpiry.MAX_GROUPS_PER_TICK);
        for (int second = 0; second < 2 * RETENTION_SECONDS; second++) {
            assertThat(tick().rows().size()).isLessThanOrEqualTo(GroupExpiry.MAX_ROWS_PER_TICK + 1);
        }
        assertThat(table.isEmpty()).isTrue();
    }

    private void assertWholeRetentionIsLeft(boolean failsOver) {
        if (failsOver) {
            failOver();
        }
        assertThat(secondsLeft()).isBetween(RETENTION_SECONDS + 1, RETENTION_SECONDS + 2);
    }

    private int secondsLeft() {
        int seconds = 0;
        for (; shard.hasOffsets(GROUP) && seconds < 3 * RETENTION_SECONDS; seconds++) {
            tick();
        }
        return seconds;
    }

    private void failOver() {
        shard = table.restore(0);
        table.keep(shard.onCatalog(List.of(ORDERS)));
        expiry = new GroupExpiry(shard);
        servedMillis = 0;
    }

    private void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            tick();
        }
    }

    private GroupDecision tick() {
        servedMillis += 1_000;
        return table.keep(expiry.onTick(servedMillis, retentionMillis, holdMillis, recoveryEpoch));
    }
}
