package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.ClassicError.NONE;
import static io.thalweg.broker.group.classic.ClassicError.REBALANCE_IN_PROGRESS;
import static io.thalweg.broker.group.classic.ClassicError.UNKNOWN_MEMBER_ID;
import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS_0;
import static io.thalweg.broker.group.classic.Coordinator.REBALANCE_MILLIS;
import static io.thalweg.broker.group.classic.Coordinator.SESSION_MILLIS;
import static io.thalweg.broker.group.classic.Coordinator.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What the next coordinator makes of the rows of each state. */
final class ClassicFailoverTest {
    private final Coordinator coordinator = new Coordinator();
    private final Client ann = coordinator.client("ann");
    private final Client bob = coordinator.client("bob");
    private final Client eve = coordinator.client("eve");

    @Test
    void shouldKeepAStableGroupAsItIs() {
        coordinator.stable(List.of(ann.offering("range", "sticky"), bob.offering("range", "sticky")));
        GroupDescription before = coordinator.group();

        coordinator.failOver();
        coordinator.pass(2L * REBALANCE_MILLIS, ann, bob);

        assertThat(coordinator.group()).isEqualTo(before);
        assertThat(ann.commit(ORDERS_0, 5)).isEqualTo(NONE);
        assertThat(bob.sync().assigned()).isEqualTo(bytes("bob"));
        assertThat(eve.offering("sticky").join().waits())
                .as("all protocols are stored")
                .isTrue();
    }

    @Test
    void shouldGiveEveryMemberOneSessionToComeBack() {
        coordinator.stable(List.of(ann, bob));
        coordinator.pass(SESSION_MILLIS - 100);

        coordinator.failOver();
        coordinator.pass(SESSION_MILLIS - 100, ann);
        assertThat(coordinator.members()).containsExactly("ann", "bob");
        coordinator.pass(100, ann);

        assertThat(coordinator.members()).containsExactly("ann");
    }

    @Test
    void shouldGoOnWithARebalanceThatWasBeingPrepared() {
        coordinator.stable(List.of(ann, bob));
        coordinator.leave(bob.identity());

        coordinator.failOver();

        assertThat(bob.heartbeat()).isEqualTo(UNKNOWN_MEMBER_ID);
        assertThat(ann.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(ann.join().joined().generation()).isEqualTo(2);
    }

    @Test
    void shouldNotWaitForAMemberThatNeverLearnedItsId() {
        coordinator.stable(List.of(ann));
        eve.join();

        coordinator.failOver();

        assertThat(ann.join().joined().members()).hasSize(1);
    }

    @Test
    void shouldBeEmptyIfOnlyNewMembersWereWaiting() {
        ann.join();

        coordinator.failOver();

        assertThat(coordinator.classic().state()).isEqualTo(ClassicState.EMPTY);
        assertThat(coordinator.stable(List.of(ann)).get(0).generation).isEqualTo(1);
    }

    @Test
    void shouldTakeTheAssignmentForAGenerationThatTheLastCoordinatorBegan() {
        List.of(ann, bob).forEach(Client::join);
        coordinator.pass(500);
        List.of(ann, bob).forEach(Client::joined);

        coordinator.failOver();

        assertThat(bob.join().joined().generation()).isEqualTo(1);
        bob.sync();
        ann.assign(List.of(ann, bob));
        assertThat(bob.assigned()).isEqualTo(bytes("bob"));
    }

    @Test
    void shouldNotWaitForEverForTheAssignmentAfterAFailover() {
        List.of(ann, bob).forEach(Client::join);
        coordinator.pass(500);
        List.of(ann, bob).forEach(Client::joined);

        coordinator.failOver();
        bob.sync();
        coordinator.pass(REBALANCE_MILLIS, ann);

        assertThat(bob.error()).isEqualTo(REBALANCE_IN_PROGRESS);
    }

    @Test
    void shouldStartARecreatedGroupAtOneAndRejectItsFormerMembers() {
        coordinator.stable(List.of(ann));
        coordinator.leave(ann.identity());
        coordinator.keep(coordinator.shard().shard().onDelete(GROUP));

        coordinator.failOver();

        assertThat(coordinator.shard().shard().describe(GROUP)).isNull();
        assertThat(coordinator.stable(List.of(bob)).get(0).generation).isEqualTo(1);
        assertThat(ann.generation).isEqualTo(1);
        assertThat(ann.commit(ORDERS_0, 5)).isEqualTo(ClassicError.UNKNOWN_MEMBER_ID);
    }

    @Test
    void shouldIgnoreTheGenerationFloorOfAnEarlierRelease() {
        coordinator.table.apply(List.of(ClassicRowsFuzzTest.FLOOR));
        coordinator.failOver();

        assertThat(coordinator.stable(List.of(ann)).get(0).generation).isEqualTo(1);
    }

    @Test
    void shouldForgetAGroupWithoutMembersOnlyIfItHasNoOffsets() {
        bob.group = new GroupId("console");
        coordinator.stable(List.of(ann));
        ann.commit(ORDERS_0, 5);
        coordinator.stable(List.of(bob));

        coordinator.pass(ClassicLimits.EMPTY_GROUP_MILLIS);
        assertThat(coordinator.shard().shard().describeAll(group -> true, 10)).hasSize(2);
        coordinator.pass(SESSION_MILLIS);

        assertThat(coordinator.shard().shard().describeAll(group -> true, 10)).containsExactly(coordinator.group());
        assertThat(coordinator.table.kinds()).as("offset, group").containsExactly(2, 3);
    }

    @Test
    void shouldBeginAgainAtOneAfterTheHighestGeneration() {
        var head = new ClassicRows.Head(ClassicState.EMPTY, Integer.MAX_VALUE, "consumer", "", "", 0);
        coordinator.table.apply(List.of(ClassicRows.group(GROUP, head)));
        coordinator.failOver();

        assertThat(coordinator.stable(List.of(ann)).get(0).generation).isEqualTo(1);
    }
}
