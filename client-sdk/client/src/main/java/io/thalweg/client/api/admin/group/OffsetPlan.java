package io.thalweg.client.api.admin.group;

import io.thalweg.client.api.TopicPartition;
import java.time.Instant;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A planned change to a group's committed offsets, which can be reviewed before it is applied.
 *
 * @param group the group
 * @param from the current committed offsets; partitions without one are omitted
 * @param to the offsets that applying the plan commits
 * @param time the time to which a queue is reset; null if the plan consists of its offsets alone
 * @param ends with a time, the ends of the partitions when the plan was made; later records are never skipped
 */
public record OffsetPlan(
        String group,
        Map<TopicPartition, Long> from,
        Map<TopicPartition, Long> to,
        @Nullable Instant time,
        Map<TopicPartition, Long> ends) {
    public OffsetPlan {
        from = Map.copyOf(from);
        to = Map.copyOf(to);
        ends = Map.copyOf(ends);
    }

    /** Creates a plan that consists of its offsets alone. */
    public OffsetPlan(String group, Map<TopicPartition, Long> from, Map<TopicPartition, Long> to) {
        this(group, from, to, null, Map.of());
    }
}
