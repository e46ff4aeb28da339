package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS_0;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.SplitGate.Fence;
import io.thalweg.broker.coordinator.SplitGate.Hold;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.FenceQuestion.Answer;
import io.thalweg.broker.group.HeldGroups;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.ReadingHabits;
import io.thalweg.broker.group.classic.AnyMembers.Protocol;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SplitHoldsTest {
    private static final PartitionId CHILD = new PartitionId(ORDERS.id(), 1);
    private static final Split FIRST = new Split(1, 2, List.of(10L), false, false);
    private static final TopicShape GROWN = GrowthWalk.shape(2, List.of(FIRST));

    private final Coordinator coordinator = new Coordinator();

    @ParameterizedTest
    @EnumSource
    void shouldKeepEachKeysOrderAndReleaseEveryChild(Protocol protocol) {
        for (long seed = 0; seed < 40; seed++) {
            var walk = new GrowthWalk(seed, protocol, true);
            assertThat(walk.run()).as("reordered with seed %d", seed).isZero();
            assertThat(walk.unhandled()).as("unhandled with seed %d", seed).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void shouldReorderWhenTheOrderIsWaived(Protocol protocol) {
        assertThat(LongStream.range(0, 5)
                        .map(seed -> new GrowthWalk(seed, protocol, false).run())
                        .sum())
                .isPositive();
    }

    @ParameterizedTest
    @EnumSource
    void shouldHoldTheChildOfAnEmptyParentForTheGrandparent(Protocol protocol) {
        var second = new Split(2, 4, List.of(20L, 0L), false, false);
        AnyMembers members = start(protocol, GrowthWalk.shape(4, List.of(FIRST, second)));

        assertThat(pass(members, 4, 5)).containsOnly(0);
        assertThat(coordinator.group().holds().holds())
                .contains(new Hold(new PartitionId(ORDERS.id(), 3), new Fence(ORDERS_0, 10)));
        members.commit(0, 10);
        assertThat(pass(members, 4, 5)).containsOnly(0, 1, 3);
    }

    @ParameterizedTest
    @EnumSource
    void shouldReleaseAGroupThatNeverCommitsAfterAMinuteAndForGood(Protocol protocol) {
        AnyMembers members = start(protocol, GROWN);

        assertThat(pass(members, 2, 55)).containsOnly(0);
        assertThat(pass(members, 2, 10)).containsOnly(0, 1);
        coordinator.failOver(GROWN);
        members.join();
        assertThat(pass(members, 2, 1)).containsOnly(0, 1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldReportButKeepAHoldBehindACommitThatDoesNotMove(Protocol protocol) {
        AnyMembers members = start(protocol, GROWN);
        members.commit(0, 9);

        pass(members, 2, 55);
        assertThat(coordinator.group().holds().stalled()).isZero();
        assertThat(pass(members, 2, 100)).containsOnly(0);
        assertThat(coordinator.group().holds().stalled()).isOne();
    }

    @ParameterizedTest
    @EnumSource
    void shouldHoldAgainAfterAReset(Protocol protocol) {
        AnyMembers members = start(protocol, GROWN);
        members.commit(0, 10);
        assertThat(pass(members, 2, 5)).containsOnly(0, 1);
        members.join();
        members.settle(2);

        members.leave();
        members.leave();
        coordinator.keep(coordinator.shard().shard().onReset(GROUP, Map.of(ORDERS_0, new CommittedOffset(3, -1, ""))));
        members.join();

        assertThat(pass(members, 2, 5)).containsOnly(0);
    }

    @ParameterizedTest
    @EnumSource
    void shouldLeaveTheStartInAnOldChildToTheResetPolicyAfterAFailover(Protocol protocol) {
        start(protocol, GROWN);

        coordinator.failOver(GROWN);

        assertThat(coordinator.shard().shard().offset(GROUP, CHILD)).isNull();
    }

    @ParameterizedTest
    @EnumSource(names = {"HEARTBEAT", "CLASSIC"})
    void shouldWaitAndReportWhileAKafkaClientIsBusyBelowTheFence(Protocol protocol) {
        AnyMembers members = start(protocol, GROWN);

        for (int second = 0; second < 170; second++) {
            coordinator.tickHoldsAnswering(_ -> new Answer(false, true, 0, 20));
            assertThat(members.settle(2)).containsOnlyKeys(0);
        }

        assertThat(coordinator.group().holds().stalled()).isOne();
        assertThat(pass(members, 2, 45)).containsOnly(0);
        assertThat(pass(members, 2, 20)).containsOnly(0, 1);
        assertThat(coordinator.shard().shard().offset(GROUP, CHILD)).isNull();
    }

    @ParameterizedTest
    @EnumSource
    void shouldWaitAndReportWhileTheParentHasNoLeader(Protocol protocol) {
        AnyMembers members = start(protocol, GROWN);

        for (int second = 0; second < 200; second++) {
            coordinator.tickHoldsUnanswered();
            assertThat(members.settle(2)).containsOnlyKeys(0);
        }

        assertThat(coordinator.group().holds().stalled()).isOne();
        assertThat(pass(members, 2, 45)).containsOnly(0);
        assertThat(pass(members, 2, 30)).containsOnly(0, 1);
    }

    @ParameterizedTest
    @EnumSource
    void shouldKeepTheFirstEndOfAChildAcrossAFailoverUntilItHasAPosition(Protocol protocol) {
        start(protocol, GROWN);
        var position = new CommittedOffset(2, -1, "");

        assertThat(store(CommittedOffset.firstEnd(7)).firstEnd()).hasValue(7);
        coordinator.failOver(GROWN);
        assertThat(store(CommittedOffset.firstEnd(9)).firstEnd()).hasValue(7);
        assertThat(coordinator.group().offsets()).isEmpty();
        assertThat(store(position)).isEqualTo(position);
        assertThat(store(CommittedOffset.firstEnd(9))).isEqualTo(position);
        assertThat(store(new CommittedOffset(0, -1, ""))).isEqualTo(position);
    }

    @Test
    void shouldWaitForTheFirstCommitOfAMemberThatPromisesIt() {
        AnyMembers members = start(Protocol.NATIVE, GROWN, new ReadingHabits(false, true));

        assertThat(pass(members, 2, 200)).containsOnly(0);
    }

    @Test
    void shouldNotHoldAMemberThatBeginsAtTheEnd() {
        AnyMembers members = start(Protocol.NATIVE, GROWN, new ReadingHabits(true, true));

        assertThat(members.settle(2)).containsOnlyKeys(0, 1);
    }

    @Test
    void shouldSkipNothingOfAChildThatOpensAfterTheMemberBeganAtTheEnd() {
        TopicShape switching = GrowthWalk.shape(2, List.of(Split.begun(1, 2, false)));
        AnyMembers members = start(Protocol.NATIVE, switching, new ReadingHabits(true, true));

        assertThat(pass(members, 2, 100)).containsOnly(0);
        assertThat(coordinator.shard().shard().offset(GROUP, CHILD)).isEqualTo(new CommittedOffset(0, -1, ""));
    }

    @Test
    void shouldLeaveTheAssignmentsOfKafkaStreamsAlone() {
        coordinator.failOver(GROWN);
        var members = new AnyMembers(coordinator, Protocol.CLASSIC);
        members.classicProtocol = ClassicDescription.STREAMS;
        members.join();

        assertThat(members.settle(2)).containsOnlyKeys(0, 1);
    }

    @Test
    void shouldKeepTheOtherBytesOfAShortenedAssignment() {
        var gone = new TopicPartition("a", 1);
        var kept = new TopicPartition("b", 0);
        ByteBuffer data = Coordinator.bytes("sticky").view();
        ByteBuffer written = org.apache.kafka.clients.consumer.internals.ConsumerProtocol.serializeAssignment(
                new Assignment(List.of(gone, new TopicPartition("b", 1), kept), data.duplicate()));
        byte[] bytes = new byte[written.remaining()];
        written.get(bytes);

        OpaqueBytes shortened = ConsumerProtocol.without(OpaqueBytes.wrap(bytes), (_, index) -> index == 1);

        Assignment read =
                org.apache.kafka.clients.consumer.internals.ConsumerProtocol.deserializeAssignment(shortened.view());
        assertThat(read.partitions()).containsExactly(kept);
        assertThat(read.userData()).isEqualTo(data);
        OpaqueBytes foreign = Coordinator.bytes("no assignment");
        assertThat(ConsumerProtocol.without(foreign, (_, _) -> true)).isEqualTo(foreign);
    }

    private CommittedOffset store(CommittedOffset start) {
        coordinator.keep(new HeldGroups(coordinator.shard().shard()).onStarts(GROUP, Map.of(CHILD, start)));
        return requireNonNull(coordinator.shard().shard().offset(GROUP, CHILD));
    }

    private AnyMembers start(Protocol protocol, TopicShape topic) {
        return start(protocol, topic, ReadingHabits.UNKNOWN);
    }

    private AnyMembers start(Protocol protocol, TopicShape topic, ReadingHabits habits) {
        coordinator.failOver(topic);
        var members = new AnyMembers(coordinator, protocol);
        members.habits = habits;
        members.join();
        members.settle(topic.partitions());
        return members;
    }

    /** Returns the assigned partitions after that time, in which every parent has records left. */
    private Set<Integer> pass(AnyMembers members, int count, int seconds) {
        for (int second = 0; second < seconds; second++) {
            members.settle(count);
            coordinator.tickHolds(_ -> false);
        }
        return members.settle(count).keySet();
    }
}
