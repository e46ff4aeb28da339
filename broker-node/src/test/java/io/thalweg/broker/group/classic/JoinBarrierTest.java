package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.ClassicError.ILLEGAL_GENERATION;
import static io.thalweg.broker.group.classic.ClassicError.INCONSISTENT_GROUP_PROTOCOL;
import static io.thalweg.broker.group.classic.ClassicError.NONE;
import static io.thalweg.broker.group.classic.ClassicError.REBALANCE_IN_PROGRESS;
import static io.thalweg.broker.group.classic.ClassicError.UNKNOWN_MEMBER_ID;
import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static io.thalweg.broker.group.classic.Coordinator.REBALANCE_MILLIS;
import static io.thalweg.broker.group.classic.Coordinator.SESSION_MILLIS;
import static io.thalweg.broker.group.classic.Coordinator.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.classic.ClassicAnswer.IdRequired;
import io.thalweg.broker.group.classic.ClassicAnswer.Peer;
import io.thalweg.broker.group.classic.ClassicAnswer.Synced;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** How members come to a generation and to their assignments. */
final class JoinBarrierTest {
    private final Coordinator coordinator = new Coordinator();
    private final Client ann = coordinator.client("ann");
    private final Client bob = coordinator.client("bob");
    private final Client eve = coordinator.client("eve");

    @Test
    void shouldPutMembersThatStartTogetherIntoOneGeneration() {
        bob.join();
        coordinator.pass(400);
        ann.saying(bytes("of ann")).join();
        coordinator.pass(400);

        assertThat(bob.waits()).isTrue();
        assertThat(coordinator.shard().needsNextTick()).isTrue();

        coordinator.pass(100);

        assertThat(ann.joined().members()).isEmpty();
        assertThat(bob.joined().leader()).isEqualTo(bob.id).startsWith("bob-");
        assertThat(bob.joined().members())
                .containsExactly(new Peer(ann.id, "", bytes("of ann")), new Peer(bob.id, "", bob.metadata));
        assertThat(List.of(ann.generation, bob.generation)).containsOnly(1);
        assertThat(coordinator.shard().needsNextTick()).isFalse();
    }

    @Test
    void shouldEndTheInitialDelayThoughMembersKeepComing() {
        ann.join();
        for (int more = 0; more < 10; more++) {
            assertThat(ann.waits()).isTrue();
            coordinator.client("more").join();
            coordinator.pass(300);
        }

        assertThat(ann.joined().members()).hasSize(11);
    }

    @Test
    void shouldTakeANewMemberOnlyWithTheIdThatItWasGiven() {
        ann.asksForId = true;
        String given = ((IdRequired) ann.join().answer()).memberId();

        assertThat(coordinator.shard().shard().describe(GROUP)).isNull();
        ann.id = "made-up";
        assertThat(ann.join().error()).isEqualTo(UNKNOWN_MEMBER_ID);

        ann.id = given;
        ann.join();
        coordinator.pass(500);

        assertThat(ann.joined().memberId()).isEqualTo(given);
    }

    @Test
    void shouldForgetAGivenIdAfterASessionOrALeave() {
        for (Client client : List.of(ann, bob)) {
            client.asksForId = true;
            client.id = ((IdRequired) client.join().answer()).memberId();
        }

        assertThat(coordinator.leave(ann.identity())).containsExactly(NONE);
        assertThat(ann.join().error()).isEqualTo(UNKNOWN_MEMBER_ID);

        coordinator.pass(SESSION_MILLIS);

        assertThat(bob.join().error()).isEqualTo(UNKNOWN_MEMBER_ID);
    }

    @Test
    void shouldHoldFollowersUntilTheLeaderAssigns() {
        List.of(ann, bob, eve).forEach(Client::join);
        coordinator.pass(500);
        List.of(ann, bob, eve).forEach(Client::joined);

        assertThat(bob.sync(Map.of(bob.id, bytes("all mine"))).waits()).isTrue();
        assertThat(eve.heartbeat()).isEqualTo(NONE);

        ann.assign(List.of(ann, bob));

        assertThat(ann.assigned()).isEqualTo(bytes("ann"));
        assertThat(bob.assigned()).isEqualTo(bytes("bob"));
        assertThat(eve.sync().assigned()).isEqualTo(OpaqueBytes.EMPTY);
        assertThat(coordinator.classic().state()).isEqualTo(ClassicState.STABLE);
    }

    @Test
    void shouldOpenTheBarrierWhenTheLastMemberHasJoined() {
        coordinator.stable(List.of(ann, bob));

        eve.join();
        bob.join();

        assertThat(ann.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(ann.sync().error()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(eve.waits()).isTrue();

        ann.join();

        assertThat(eve.joined().generation()).isEqualTo(2);
        assertThat(eve.joined().leader()).isEqualTo(ann.id);
        assertThat(bob.heartbeat()).isEqualTo(ILLEGAL_GENERATION);
    }

    @Test
    void shouldSendWaitingFollowersBackWhenAnotherMemberComes() {
        List.of(ann, bob).forEach(Client::join);
        coordinator.pass(500);
        bob.joined();
        bob.sync();

        eve.join();

        assertThat(bob.error()).isEqualTo(REBALANCE_IN_PROGRESS);
    }

    @Test
    void shouldRepeatItsAnswerToAFollowerThatBringsNothingNew() {
        coordinator.stable(List.of(ann, bob));

        assertThat(bob.join().joined().generation()).isEqualTo(1);
        assertThat(ann.heartbeat()).isEqualTo(NONE);
    }

    /** So the second round of a cooperative rebalance begins. */
    @Test
    void shouldRebalanceWhenAFollowerHasOtherMetadata() {
        coordinator.stable(List.of(ann, bob));

        bob.saying(bytes("owns less")).join();

        assertThat(ann.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(ann.join().joined().members()).contains(new Peer(bob.id, "", bytes("owns less")));
    }

    @Test
    void shouldRebalanceWhenTheLeaderOfAStableGroupAsks() {
        coordinator.stable(List.of(ann, bob));

        ann.join();

        assertThat(bob.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
    }

    @Test
    void shouldAnswerAJoinThatItsClientHasRepeated() {
        coordinator.stable(List.of(ann, bob));
        Ticket first = ann.join().ticket();

        ann.join();
        bob.join();

        assertThat(coordinator.answer(first)).isEqualTo(new ClassicAnswer.Plain(REBALANCE_IN_PROGRESS));
        assertThat(ann.joined().generation()).isEqualTo(2);
    }

    @Test
    void shouldChooseTheProtocolThatMostPreferAmongThoseThatAllHave() {
        ann.offering("sticky", "range", "robin");
        bob.offering("sticky", "robin", "range");
        eve.offering("robin", "range");

        coordinator.stable(List.of(ann, bob, eve));

        assertThat(coordinator.classic().protocol()).isEqualTo("robin");
    }

    @Test
    void shouldRefuseAMemberThatCannotWorkWithTheOthers() {
        coordinator.stable(List.of(ann.offering("range", "sticky"), bob));
        Client worker = coordinator.client("worker");
        worker.type = "connect";

        assertThat(eve.offering("sticky").join().error()).isEqualTo(INCONSISTENT_GROUP_PROTOCOL);
        assertThat(eve.offering().join().error()).isEqualTo(INCONSISTENT_GROUP_PROTOCOL);
        assertThat(worker.join().error()).isEqualTo(INCONSISTENT_GROUP_PROTOCOL);
        ann.type = "connect";
        assertThat(ann.sync().error()).isEqualTo(INCONSISTENT_GROUP_PROTOCOL);
        assertThat(bob.heartbeat()).isEqualTo(NONE);
        assertThat(coordinator.notes).anyMatch(note -> note.contains("protocol type is consumer, not connect"));
    }

    @Test
    void shouldTakeAnyProtocolTypeIntoAnEmptyGroup() {
        coordinator.stable(List.of(ann));
        coordinator.leave(ann.identity());
        bob.type = "connect";

        coordinator.stable(List.of(bob.offering("sessioned")));

        assertThat(bob.answer()).isEqualTo(new Synced("connect", "sessioned", bytes("bob")));
    }

    @Test
    void shouldRebalanceOnceForAllThatLeaveTogether() {
        coordinator.stable(List.of(ann, bob, eve));

        var outcomes = coordinator.leave(ann.identity(), new ClassicIdentity("nobody", ""), bob.identity());

        assertThat(outcomes).containsExactly(NONE, UNKNOWN_MEMBER_ID, NONE);
        assertThat(eve.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(eve.join().joined().leader()).isEqualTo(eve.id);
        assertThat(eve.generation).isEqualTo(2);
    }

    @Test
    void shouldNotRebalanceForALeaveOfNobody() {
        coordinator.stable(List.of(ann));

        assertThat(coordinator.leave(new ClassicIdentity("", ""))).containsExactly(UNKNOWN_MEMBER_ID);
        assertThat(ann.heartbeat()).isEqualTo(NONE);
    }

    @Test
    void shouldEndTheSessionOfASilentMember() {
        coordinator.stable(List.of(ann, bob));

        coordinator.pass(SESSION_MILLIS - 100, ann);
        assertThat(coordinator.members()).containsExactly("ann", "bob");
        coordinator.pass(100, ann);

        assertThat(ann.heartbeat()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(bob.heartbeat()).isEqualTo(UNKNOWN_MEMBER_ID);
    }

    @Test
    void shouldNotCountItsOwnStandstillAsSilence() {
        coordinator.stable(List.of(ann, bob));

        coordinator.standStill(10L * SESSION_MILLIS);
        coordinator.pass(SESSION_MILLIS / 2, ann);
        assertThat(coordinator.members()).containsExactly("ann", "bob");
        coordinator.pass(SESSION_MILLIS / 2, ann);

        assertThat(coordinator.members()).containsExactly("ann");
    }

    @Test
    void shouldGoOnWithoutAMemberThatBeatsButDoesNotJoin() {
        coordinator.stable(List.of(ann, bob));
        eve.join();
        bob.join();

        coordinator.pass(REBALANCE_MILLIS - 100, ann);
        assertThat(bob.waits()).as("waiting is no silence").isTrue();
        coordinator.pass(100, ann);

        assertThat(bob.joined().leader()).isEqualTo(eve.joined().memberId());
        assertThat(ann.heartbeat()).isEqualTo(UNKNOWN_MEMBER_ID);
        coordinator.pass(SESSION_MILLIS - 100);
        assertThat(coordinator.members()).containsExactly("bob", "eve");
    }

    @Test
    void shouldGoOnWithoutALeaderThatBeatsButDoesNotAssign() {
        List.of(ann, bob).forEach(Client::join);
        coordinator.pass(500);
        List.of(ann, bob).forEach(Client::joined);
        bob.sync();

        coordinator.pass(REBALANCE_MILLIS, ann);

        assertThat(bob.error()).isEqualTo(REBALANCE_IN_PROGRESS);
        assertThat(coordinator.members()).containsExactly("bob");
    }

    @Test
    void shouldGoOnWithoutAFollowerThatNeverAsksForItsAssignment() {
        List.of(ann, bob).forEach(Client::join);
        coordinator.pass(500);
        List.of(ann, bob).forEach(Client::joined);
        ann.assign(List.of(ann, bob));

        coordinator.pass(REBALANCE_MILLIS, ann, bob);

        assertThat(coordinator.members()).containsExactly("ann");
    }
}
