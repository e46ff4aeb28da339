package io.thalweg.client.internal.runtime.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.proto.v1.QueueOffset;
import io.thalweg.proto.v1.ResetQueueRequest;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PlanOriginsTest {
    private static final TopicPartition A = new TopicPartition("a", 0);
    private static final TopicPartition B = new TopicPartition("b", 0);
    private static final Instant TIME = Instant.ofEpochMilli(7);
    private static final Map<TopicPartition, Long> ENDS = Map.of(A, 10L, B, 20L);
    private static final OffsetPlan OFFSETS = new OffsetPlan("mail", Map.of(), Map.of(A, 0L, B, 0L));

    private final OffsetPlan plan = PlanOrigins.remember(OFFSETS, TIME, ENDS);
    private final Map<TopicPartition, Long> copy = new HashMap<>(plan.to());

    @Test
    void shouldKeepTheTimeInAFilteredPlan() {
        copy.remove(B);

        assertThat(PlanOrigins.endsByTime(new OffsetPlan("mail", Map.of(), copy)))
                .isEqualTo(PlanOrigins.endsByTime(new OffsetPlan(plan.group(), Map.of(), Map.of(A, 0L))))
                .isEqualTo(Map.of(TIME, Map.of(A, 10L)));
    }

    @Test
    void shouldSkipNothingInAnEqualPlanOfAnotherOrigin() {
        OffsetPlan earliest = PlanOrigins.remember(OFFSETS, null, Map.of());

        assertThat(PlanOrigins.endsByTime(OFFSETS)).isEmpty();
        assertThat(PlanOrigins.endsByTime(new OffsetPlan(plan.group(), Map.of(), earliest.to())))
                .isEmpty();
    }

    @Test
    void shouldSkipNothingInAnEditedPartition() throws Exception {
        copy.put(B, 3L);

        assertThat(apply("timestamp", 4))
                .hasSize(1)
                .flatExtracting(ResetQueueRequest::getOffsetsList)
                .extracting(QueueOffset::getEndOffset)
                .containsExactlyInAnyOrder(10L, 0L);
    }

    @Test
    void shouldApplyEachTimeOfAMergedPlan() throws Exception {
        copy.remove(B);
        PlanOrigins.remember(OFFSETS, TIME.plusMillis(1), ENDS).to().forEach(copy::putIfAbsent);

        assertThat(apply("timestamp", 4))
                .allMatch(reset -> reset.getOffsetsCount() == 1)
                .extracting(reset -> reset.getOffsets(0).getTopic() + reset.getDueSinceMillis())
                .containsExactlyInAnyOrder("a7", "b8");
    }

    @ParameterizedTest
    @CsvSource({"timestamp, 4, true", "timestamp, 3, false", "none, 4, false"})
    void shouldSendTheTimeOnlyFromLevel4(String schedule, int level, boolean sent) throws Exception {
        assertThat(apply(schedule, level))
                .extracting(ResetQueueRequest::hasDueSinceMillis)
                .containsExactly(sent);
    }

    private List<ResetQueueRequest> apply(String schedule, int featureLevel) throws Exception {
        try (FakeCluster cluster = FakeCluster.start(1);
                ThalwegClient client = cluster.client().connect()) {
            cluster.queues().settings(Map.of("schedule", schedule));
            cluster.queues().featureLevel(featureLevel);
            client.admin()
                    .queues()
                    .applyReset(new OffsetPlan("mail", Map.of(), copy), false)
                    .join();
            return cluster.queues().resets();
        }
    }
}
