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
 * @param dueSince null unless the plan resets a scheduled queue to a time. That queue also skips the existing records
 *     that were due earlier
 */
public record OffsetPlan(
        String group,
        Map<TopicPartition, Long> from,
        Map<TopicPartition, Long> to,
        @Nullable Instant dueSince) {
    public OffsetPlan {
        from = Map.copyOf(from);
        to = Map.copyOf(to);
    }

    /** Creates a plan that consists only of offsets. */
    public OffsetPlan(String group, Map<TopicPartition, Long> from, Map<TopicPartition, Long> to) {
        this(group, from, to, null);
    }
}
