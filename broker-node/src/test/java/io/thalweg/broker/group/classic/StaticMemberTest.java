package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.ClassicError.FENCED_INSTANCE_ID;
import static io.thalweg.broker.group.classic.ClassicError.NONE;
import static io.thalweg.broker.group.classic.ClassicError.REBALANCE_IN_PROGRESS;
import static io.thalweg.broker.group.classic.ClassicError.UNKNOWN_MEMBER_ID;
import static io.thalweg.broker.group.classic.Coordinator.BILLS;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS_0;
import static io.thalweg.broker.group.classic.Coordinator.REBALANCE_MILLIS;
import static io.thalweg.broker.group.classic.Coordinator.bytes;
import static io.thalweg.broker.group.classic.Coordinator.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.classic.ClassicAnswer.Joined;
import io.thalweg.broker.group.classic.ClassicAnswer.Peer;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Members with an instance id, whose processes come and go. */
final class StaticMemberTest {
    private final Coordinator coordinator = new Coordinator();
    private final Client ann = coordinator.client("ann").instance("a");
    private final Client bob = coordinator.client("bob").instance("b");
    private final Client annAgain = coordinator.client("ann again").instance("a");
    private final Client bobAgain = coordinator.client("bob again").instance("b");

    @BeforeEach
    void beStable() {
        ann.asksForId = true;
        coordinator.stable(List.of(ann.offering("range", "sticky"), bob.offering("range", "sticky")));
    }

    @Test
    void shouldHandTheAssignmentToTheNextProcessWithoutARebalance() {
        Joined joined = bobAgain.join().joined();

        assertThat(joined.generation()).isEqualTo(1);
        assertThat(joined.skipAssignment()).isFalse();
        assertThat(bobAgain.id).startsWith("b-").isNotEqualTo(bob.id);
        assertThat(bobAgain.sync().assigned()).isEqualTo(bytes("bob"));
        assertThat(ann.heartbeat()).isEqualTo(NONE);
    }

    @Test
    void shouldFenceTheFormerProcessInEveryRequestAlsoAfterAFailover() {
        bobAgain.join().joined();
        coordinator.failOver();

        assertThat(bob.heartbeat()).isEqualTo(FENCED_INSTANCE_ID);
        assertThat(bob.commit(ORDERS_0, 1)).isEqualTo(FENCED_INSTANCE_ID);
        assertThat(bob.sync().error()).isEqualTo(FENCED_INSTANCE_ID);
        assertThat(bob.join().error()).isEqualTo(FENCED_INSTANCE_ID);
        assertThat(coordinator.leave(bob.identity())).containsExactly(FENCED_INSTANCE_ID);
        assertThat(bobAgain.sync().assigned()).isEqualTo(bytes("bob"));
    }

    @Test
    void shouldAskAMemberThatHasDroppedItsIdToJoinAgain() {
        bob.id = "";

        assertThat(bob.commit(ORDERS_0, 1)).isEqualTo(ClassicError.UNKNOWN_MEMBER_ID);
        assertThat(bob.heartbeat()).isEqualTo(ClassicError.UNKNOWN_MEMBER_ID);
        bob.join().joined();
        assertThat(bob.sync().assigned()).isEqualTo(bytes("bob"));
    }

    @Test
    void shouldFenceAFormerProcessThatWaitsAtTheBarrier() {
        ann.join();

        annAgain.join();

        assertThat(ann.error()).isEqualTo(FENCED_INSTANCE_ID);
        assertThat(bob.join().joined().leader()).isEqualTo(annAgain.joined().memberId());
    }

    @Test
    void shouldTellALeaderThatCameBackToSkipTheAssignment() {
        Joined joined = annAgain.join().joined();

        assertThat(joined.skipAssignment()).isTrue();
        assertThat(joined.leader()).isEqualTo(annAgain.id);
        assertThat(joined.members()).extracting(Peer::instanceId).containsExactly("a", "b");
        assertThat(annAgain.sync().assigned()).isEqualTo(bytes("ann"));

        coordinator.failOver();

        assertThat(bob.join().joined().leader()).isEqualTo(annAgain.id);
    }

    @Test
    void shouldNotTellAnOlderClientThatItLeads() {
        annAgain.canSkipAssignment = false;

        Joined joined = annAgain.join().joined();

        assertThat(joined.leader()).isEqualTo(ann.id);
        assertThat(joined.members()).isEmpty();
        assertThat(joined.skipAssignment()).isFalse();
    }

    @Test
    void shouldRebalanceIfTheNextProcessChangesTheProtocol() {
        bobAgain.offering("sticky").join();

        assertThat(ann.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(ann.join().joined().protocol()).isEqualTo("sticky");
    }

    @Test
    void shouldRebalanceIfTheNextProcessReadsOtherTopics() {
        bobAgain.saying(subscription(ORDERS.name(), BILLS.name())).join();

        assertThat(ann.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
    }

    @Test
    void shouldRebalanceIfTheLeaderIsAssigningToTheFormerId() {
        ann.join();
        bob.join();
        ann.joined();

        bobAgain.join();

        assertThat(ann.assign(List.of(ann, bob)).error()).isEqualTo(REBALANCE_IN_PROGRESS);
    }

    @Test
    void shouldKeepAStaticMemberThatMissesARebalanceWhileItsSessionLasts() {
        ann.join();

        coordinator.pass(REBALANCE_MILLIS, bob);

        assertThat(ann.joined().members()).extracting(Peer::memberId).containsExactly(ann.id, bob.id);
        ann.assign(List.of(ann, bob));
        assertThat(bobAgain.join().joined().generation()).isEqualTo(2);
        assertThat(bobAgain.sync().assigned()).isEqualTo(bytes("bob"));
    }

    @Test
    void shouldBeginNoGenerationThatNobodyHasJoined() {
        coordinator.leave(ann.identity());

        coordinator.pass(2L * REBALANCE_MILLIS, bob);

        assertThat(bob.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(bob.join().joined().generation()).isEqualTo(2);
    }

    @Test
    void shouldLetAnOperatorRemoveAMemberByItsInstanceId() {
        var outcomes = coordinator.leave(new ClassicIdentity("", "b"), new ClassicIdentity("", "c"));

        assertThat(outcomes).containsExactly(NONE, UNKNOWN_MEMBER_ID);
        assertThat(bob.heartbeat()).isEqualTo(UNKNOWN_MEMBER_ID);
        assertThat(ann.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
    }
}
