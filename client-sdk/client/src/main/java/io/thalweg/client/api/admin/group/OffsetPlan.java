package io.thalweg.client.api.admin.group;

import io.thalweg.client.api.TopicPartition;
import java.util.Map;

/**
 * A planned change to a group's committed offsets, which can be reviewed before it is applied.
 *
 * @param group the group
 * @param from the current committed offsets; partitions without one are omitted
 * @param to the offsets that applying the plan commits
 */
public record OffsetPlan(String group, Map<TopicPartition, Long> from, Map<TopicPartition, Long> to) {
    public OffsetPlan {
        from = Map.copyOf(from);
        to = Map.copyOf(to);
    }
}
