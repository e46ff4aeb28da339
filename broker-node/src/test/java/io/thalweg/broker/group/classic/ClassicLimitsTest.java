package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.ClassicError.GROUP_MAX_SIZE_REACHED;
import static io.thalweg.broker.group.classic.ClassicError.INVALID_SESSION_TIMEOUT;
import static io.thalweg.broker.group.classic.ClassicError.MESSAGE_TOO_LARGE;
import static io.thalweg.broker.group.classic.ClassicError.NONE;
import static io.thalweg.broker.group.classic.ClassicError.UNKNOWN_MEMBER_ID;
import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.classic.ClassicAnswer.IdRequired;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What fits into a classic group, and what a client hears of the rest. */
final class ClassicLimitsTest {
    private static final int MIB = 1 << 20;
    private static final OpaqueBytes ALMOST_TWO_MIB = OpaqueBytes.wrap(new byte[2 * MIB - 4_096]);

    private final Coordinator coordinator = new Coordinator();
    private final Client ann = coordinator.client("ann");

    @Test
    void shouldTakeSessionsFromASecondToHalfAnHour() {
        for (int refused : List.of(-1, 999, 1_800_001)) {
            ann.sessionMillis = refused;
            assertThat(ann.join().error()).isEqualTo(INVALID_SESSION_TIMEOUT);
        }
        assertThat(coordinator.table.kinds()).isEmpty();
        for (int taken : List.of(1_000, 1_800_000)) {
            ann.sessionMillis = taken;
            assertThat(ann.join().waits()).isTrue();
        }
    }

    @Test
    void shouldStoreAnyClientId() {
        Client odd = coordinator.client("line\nbreak" + "\u20ac".repeat(5_000));

        coordinator.stable(List.of(odd));
        coordinator.failOver();

        assertThat(odd.heartbeat()).isEqualTo(NONE);
        assertThat(coordinator.members().get(0)).startsWith("line?break\u20ac");
    }

    @Test
    void shouldBoundTheMetadataOfAMemberAndOfAGroup() {
        assertThat(ann.saying(OpaqueBytes.wrap(new byte[2 * MIB])).join().error())
                .isEqualTo(MESSAGE_TOO_LARGE);

        List<Client> three = large(GROUP);
        coordinator.stable(three);

        assertThat(ann.saying(ALMOST_TWO_MIB).join().error()).isEqualTo(GROUP_MAX_SIZE_REACHED);
        assertThat(three.get(0).join().waits())
                .as("a member is not counted twice")
                .isTrue();
    }

    @Test
    void shouldKeepLargeAssignmentsAndRefuseLargerOnes() {
        ann.join();
        coordinator.pass(500);
        ann.joined();

        assertThat(ann.sync(Map.of(ann.id, OpaqueBytes.wrap(new byte[6 * MIB + 1])))
                        .error())
                .isEqualTo(MESSAGE_TOO_LARGE);

        ann.join().joined();
        ann.sync(Map.of(ann.id, OpaqueBytes.wrap(new byte[6 * MIB])));
        coordinator.failOver();

        assertThat(ann.sync().assigned().size()).isEqualTo(6 * MIB);
    }

    @Test
    void shouldBoundAllGroupsOfAShardTogether() {
        for (int group = 0; group < 5; group++) {
            assertThat(large(new GroupId("full " + group)))
                    .allMatch(client -> client.join().waits());
        }
        assertThat(ann.saying(ALMOST_TWO_MIB).join().waits()).isTrue();

        assertThat(large(GROUP).get(0).join().error()).isEqualTo(GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void shouldBoundTheMembersOfAGroup() {
        for (int member = 0; member < ClassicLimits.MAX_MEMBERS; member++) {
            assertThat(ann.join().waits()).isTrue();
        }

        assertThat(ann.join().error()).isEqualTo(GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void shouldDropTheOldestOfTooManyGivenIds() {
        ann.asksForId = true;
        String oldest = ((IdRequired) ann.join().answer()).memberId();
        for (int more = 0; more < ClassicLimits.MAX_OFFERED_IDS; more++) {
            ann.join();
        }

        ann.id = oldest;

        assertThat(ann.join().error()).isEqualTo(UNKNOWN_MEMBER_ID);
    }

    @Test
    void shouldKeepRoomInAFullShardForMembersThatAreThere() {
        List<Client> running = new ArrayList<>();
        for (int group = 0; group < 3; group++) {
            Client member = coordinator.client("running");
            member.group = new GroupId("running " + group);
            running.addAll(coordinator.stable(List.of(member)));
        }
        coordinator.stable(List.of(ann));
        for (int group = 0; group < 6; group++) {
            large(new GroupId("full " + group)).forEach(Client::join);
        }
        var six = OpaqueBytes.wrap(new byte[6 * MIB]);

        for (Client member : running.subList(0, 2)) {
            member.saying(ALMOST_TWO_MIB).join().joined();
            assertThat(member.sync(Map.of(member.id, six)).error()).isEqualTo(NONE);
        }

        // When that is used up too, they hear an error after which clients try again.
        assertThat(ann.saying(ALMOST_TWO_MIB).join().error()).isEqualTo(ClassicError.COORDINATOR_NOT_AVAILABLE);
        Client last = running.get(2);
        last.join().joined();
        assertThat(last.sync(Map.of(last.id, six)).error()).isEqualTo(ClassicError.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void shouldForgetEmptyGroupsButNotTheirOffsetsToMakeRoom() {
        coordinator.stable(List.of(ann));
        ann.commit(Coordinator.ORDERS_0, 5);
        coordinator.leave(ann.identity());
        var empty = new ClassicRows.Head(ClassicState.EMPTY, 2, "consumer", "", "", 0);
        IntStream.range(0, 100)
                .forEach(at -> coordinator.table.apply(List.of(ClassicRows.group(new GroupId("old " + at), empty))));
        coordinator.failOver();
        for (int group = 0; group < 5; group++) {
            large(new GroupId("full " + group)).forEach(Client::join);
        }

        assertThat(large(new GroupId("last")).get(0).join().waits()).isTrue();

        coordinator.failOver();
        assertThat(coordinator.group().classic()).isNull();
        assertThat(coordinator.group().offsets()).hasSize(1);
    }

    private List<Client> large(GroupId group) {
        List<Client> clients = Stream.of("a", "b", "c")
                .map(name -> coordinator.client(name).saying(ALMOST_TWO_MIB))
                .toList();
        clients.forEach(client -> client.group = group);
        return clients;
    }
}
