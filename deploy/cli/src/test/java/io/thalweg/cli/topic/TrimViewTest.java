package io.thalweg.cli.topic;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.admin.group.GroupState;
import io.thalweg.client.api.admin.statistics.GroupLag;
import io.thalweg.client.api.admin.statistics.LagReport;
import io.thalweg.client.api.admin.statistics.PartitionLag;
import io.thalweg.client.api.admin.statistics.TopicLag;
import io.thalweg.client.api.admin.trim.PartitionTrim;
import io.thalweg.client.api.admin.trim.TrimPlan;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class TrimViewTest {

    private static final TrimPlan PLAN = new TrimPlan(
            "t", new UUID(1, 1), List.of(new PartitionTrim(0, 0, 50, 100), new PartitionTrim(1, 30, 30, 100)));

    private static GroupLag group(String name, int partition, long committed, long lag) {
        PartitionLag position = new PartitionLag(partition, committed, 0, 100, lag);
        return new GroupLag(name, GroupState.EMPTY, 0, lag, 0, List.of(new TopicLag("t", lag, 0, List.of(position))));
    }

    @Test
    void shouldNameOnlyTheGroupsThatLoseRecords() {
        List<GroupLag> groups = List.of(
                group("behind", 0, 49, 51),
                group("there", 0, 50, 50),
                group("before-control-records", 0, 48, 0),
                group("nothing-goes", 1, 10, 70),
                group("elsewhere", 2, 0, 100));

        assertThat(TrimView.unread(PLAN, new LagReport(groups, true)))
                .containsExactly("Group behind has not read all of these records, in partition 0.");
    }

    @Test
    void shouldSayWhenGroupsMayBeMissing() {
        assertThat(TrimView.unread(PLAN, new LagReport(List.of(), false))).containsExactly(TrimView.GROUPS_UNKNOWN);
    }
}
