package io.thalweg.cli.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Backlog;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.admin.group.GroupDescription;
import io.thalweg.client.api.admin.group.GroupMember;
import io.thalweg.client.api.admin.group.GroupState;
import io.thalweg.client.api.admin.group.GroupStatus;
import io.thalweg.client.api.admin.group.MemberStall;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class GroupLagTest {
    private static final TopicPartition FIRST = new TopicPartition("orders", 0);
    private static final TopicPartition SECOND = new TopicPartition("orders", 1);
    private static final GroupDescription GROUP = new GroupDescription(
            "billing",
            GroupState.STABLE,
            2,
            List.of(new GroupMember("m-1", "", "thalweg-java", "127.0.0.1", 4, Set.of(SECOND))),
            Map.of(FIRST, CommittedOffset.of(70)));
    private static final List<TopicSummary> TOPICS = List.of(topic("orders", 2));

    private static TopicSummary topic(String name, int partitions) {
        return new TopicSummary(name, new UUID(1, name.hashCode()), false, partitions, 1);
    }

    /** The answer to where an offset is. */
    private static Backlog at(long offset, long logStart, long highWatermark) {
        return Backlog.of(new ListedOffset(offset, -1, logStart, highWatermark, highWatermark));
    }

    @Test
    void shouldAskForTheLagWhereTheGroupStands() {
        assertThat(GroupLag.positions(GROUP, TOPICS))
                .isEqualTo(Map.of(FIRST, Position.offset(70), SECOND, Position.offset(0)));
    }

    @Test
    void shouldIncludeTheUnreadPartitionsOfItsTopicsOnly() {
        var third = new TopicPartition("orders", 2);
        List<TopicSummary> topics = List.of(topic("orders", 3), topic("other", 1));

        assertThat(GroupLag.positions(GROUP, topics))
                .containsOnlyKeys(FIRST, SECOND, third)
                .containsEntry(third, Position.offset(0));
        assertThat(GroupLag.of(GROUP, topics, Map.of(third, at(0, 5, 25))))
                .endsWith(new GroupLag(third, null, 25L, 20L, null));
    }

    @Test
    void shouldShowNoLagWhereOnlyControlRecordsFollow() {
        List<GroupLag> lags = GroupLag.of(
                GROUP, TOPICS, Map.of(FIRST, Backlog.of(at(70, 0, 73).listed(), 0)));

        assertThat(lags.get(0)).isEqualTo(new GroupLag(FIRST, 70L, 73L, 0L, null));
    }

    @Test
    void shouldCountWhatWaitsFromTheCommittedOffset() {
        List<GroupLag> lags = GroupLag.of(GROUP, TOPICS, Map.of(FIRST, at(70, 0, 100), SECOND, at(0, 20, 50)));

        assertThat(lags)
                .containsExactly(
                        new GroupLag(FIRST, 70L, 100L, 30L, null), new GroupLag(SECOND, null, 50L, 30L, "m-1"));
    }

    @Test
    void shouldNotCountRecordsThatRetentionRemoved() {
        List<GroupLag> lags = GroupLag.of(GROUP, TOPICS, Map.of(FIRST, at(70, 90, 100)));

        assertThat(lags.get(0).lag()).isEqualTo(10);
    }

    @Test
    void shouldDescribeAGroupAsJson() {
        List<GroupLag> lags = GroupLag.of(GROUP, TOPICS, Map.of(FIRST, at(70, 0, 100)));

        assertThat(Json.text(GroupDescribe.json(GroupStatus.of(GROUP, Map.of()), lags)))
                .isEqualTo(
                        "{\"group\":\"billing\",\"state\":\"stable\",\"coordinator\":2,"
                                + "\"members\":[{\"memberId\":\"m-1\",\"staticId\":\"\",\"clientId\":\"thalweg-java\","
                                + "\"host\":\"127.0.0.1\",\"memberEpoch\":4,"
                                + "\"partitions\":[{\"topic\":\"orders\",\"partition\":1}],\"stall\":null}],"
                                + "\"partitions\":["
                                + "{\"topic\":\"orders\",\"partition\":0,\"committed\":70,\"highWatermark\":100,\"lag\":30,\"member\":null},"
                                + "{\"topic\":\"orders\",\"partition\":1,\"committed\":null,\"highWatermark\":null,\"lag\":null,\"member\":\"m-1\"}]}");
    }

    @Test
    void shouldShowAStallWithItsRemedy() {
        var stall = new MemberStall(MemberStall.Cause.HANDLER_RUNNING, Duration.ofSeconds(95), "orders-1 at offset 7");
        GroupStatus status = GroupStatus.of(GROUP, Map.of("m-1", stall));

        assertThat(GroupDescribe.text(status, List.of()))
                .contains("handler-running 95s", "(orders-1 at offset 7)", "`thalweg group remove-member billing m-1`");
        assertThat(Json.text(GroupDescribe.json(status, List.of())))
                .contains("\"stall\":{\"cause\":\"handler-running\",\"millis\":95000,"
                        + "\"detail\":\"orders-1 at offset 7\"}");
    }

    @Test
    void shouldShowAPlanOfAResetInOrder() {
        var plan = new OffsetPlan("billing", Map.of(FIRST, 70L), Map.of(SECOND, 20L, FIRST, 0L));

        assertThat(ResetView.table(plan)).isEqualTo("""
                        TOPIC   PARTITION  FROM  TO
                        orders          0    70   0
                        orders          1     -  20
                        """);
        assertThat(Json.text(ResetView.json(plan, false)))
                .isEqualTo("{\"group\":\"billing\",\"applied\":false,\"partitions\":["
                        + "{\"topic\":\"orders\",\"partition\":0,\"from\":70,\"to\":0},"
                        + "{\"topic\":\"orders\",\"partition\":1,\"from\":null,\"to\":20}]}");
    }
}
