package io.thalweg.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ReadRightsTest {
    private static final GroupId GROUP = new GroupId("billing");
    private static final TopicShape WAGES = new TopicShape(new TopicId(new UUID(1, 1)), "wages", 4);
    private static final ReadRights ONLY_BOB = (user, roles, topic) -> user.equals("bob");

    @ParameterizedTest
    @EnumSource(GroupAssignor.class)
    void shouldGiveATopicToThoseWhoMayReadItAlsoAfterAFailover(GroupAssignor assignor) {
        // given
        GroupShard first = new GroupShard(ONLY_BOB);
        first.onCatalog(List.of(WAGES));
        List<Row> rows = new ArrayList<>();
        for (String user : List.of("alice", "bob", "")) {
            var everything = new TopicSubscription(new TreeSet<>(), ".*", assignor);
            var join = new JoinRequest(
                    GROUP,
                    "",
                    "",
                    new MemberOrigin("client", "host", 10_000, user),
                    everything,
                    new MemberId("of-" + user));
            rows.addAll(first.onJoin(join, new MemberConnection(rows.size()), 0).rows());
        }

        // when
        GroupShard second = new GroupShard(ONLY_BOB);
        rows.forEach(row -> second.restore(row.key(), Objects.requireNonNull(row.value()), 0));

        // then
        assertThat(second.onCatalog(List.of(WAGES)).rows()).isEmpty();
        assertThat(Objects.requireNonNull(second.describe(GROUP)).members())
                .map(member -> member.origin().user() + "=" + member.assigned().size())
                .containsExactly("=0", "alice=0", "bob=4");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldAssignByTheLatestRolesOfEachMemberAfterAFailover(boolean heartbeats) {
        ReadRights byRole = (user, roles, topic) -> roles.contains("pay");
        var subscription = TopicSubscription.toTopics(List.of("wages"));
        var terms = heartbeats ? new HeartbeatTerms(60_000, "rack", false) : null;
        GroupShard shard = new GroupShard(byRole);
        for (String role : List.of("pay", "ship")) {
            var origin = new MemberOrigin("client", "host", 10_000, "ann", Set.of("staff", role), terms);
            var member = GroupMember.joining(new MemberId(role), "", origin, subscription)
                    .withAssignment(GroupMember.sorted(Map.of()), Set.of());
            shard.restore(GroupRows.memberKey(GROUP, member.id()), GroupRows.encode(member), 0);
        }

        shard.onCatalog(List.of(WAGES));
        assertThat(assignedCounts(shard)).containsExactly(4, 0);

        var renewed = new MemberOrigin("client", "host", 10_000, "ann");
        var id = new MemberId("pay");
        if (heartbeats) {
            shard.onMemberHeartbeat(
                    new HeartbeatRequest(GROUP, id, 1, "", renewed, HeartbeatRequest.Changes.NONE, null), 1);
        } else {
            shard.onJoin(new JoinRequest(GROUP, "pay", "", renewed, subscription, id), new MemberConnection(1), 1);
        }
        assertThat(assignedCounts(shard)).containsExactly(0, 0);
    }

    private static List<Integer> assignedCounts(GroupShard shard) {
        return Objects.requireNonNull(shard.describe(GROUP)).members().stream()
                .map(member -> member.assigned().size())
                .toList();
    }
}
