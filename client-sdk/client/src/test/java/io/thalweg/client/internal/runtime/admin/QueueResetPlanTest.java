package io.thalweg.client.internal.runtime.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.proto.v1.QueueOffset;
import io.thalweg.proto.v1.ResetQueueRequest;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class QueueResetPlanTest {
    private static final TopicPartition A = new TopicPartition("a", 0);
    private static final TopicPartition B = new TopicPartition("b", 0);
    private static final Instant TIME = Instant.ofEpochMilli(7);
    private static final Map<TopicPartition, Long> OFFSETS = Map.of(A, 0L, B, 0L);
    private static final OffsetPlan TIMED = new OffsetPlan("mail", Map.of(), OFFSETS, TIME, Map.of(A, 10L, B, 20L));

    @Test
    void shouldSendTheTimeAndThePlannedEndsToAScheduledQueue() throws Exception {
        ResetQueueRequest reset = apply(TIMED, "timestamp");

        assertThat(reset.getDueSinceMillis()).isEqualTo(7);
        assertThat(reset.getOffsetsList()).extracting(QueueOffset::getEndOffset).containsExactlyInAnyOrder(10L, 20L);
    }

    @Test
    void shouldSkipNothingInAPartitionWithoutAnEnd() throws Exception {
        var plan = new OffsetPlan("mail", Map.of(), OFFSETS, TIME, Map.of(A, 10L));

        assertThat(apply(plan, "timestamp").getOffsetsList())
                .extracting(QueueOffset::getEndOffset)
                .containsExactlyInAnyOrder(10L, 0L);
    }

    @Test
    void shouldSkipNothingInAPlanOfTheSameOffsets() throws Exception {
        assertThat(apply(new OffsetPlan(TIMED.group(), TIMED.from(), TIMED.to()), "timestamp")
                        .hasDueSinceMillis())
                .isFalse();
    }

    @Test
    void shouldSendNoTimeToAQueueWithoutASchedule() throws Exception {
        assertThat(apply(TIMED, "none").hasDueSinceMillis()).isFalse();
    }

    private static ResetQueueRequest apply(OffsetPlan plan, String schedule) throws Exception {
        try (FakeCluster cluster = FakeCluster.start(1);
                ThalwegClient client = cluster.client().connect()) {
            cluster.queues().settings(Map.of("schedule", schedule));
            client.admin().queues().applyReset(plan, false).join();
            assertThat(cluster.queues().resets()).hasSize(1);
            return cluster.queues().resets().getFirst();
        }
    }
}
