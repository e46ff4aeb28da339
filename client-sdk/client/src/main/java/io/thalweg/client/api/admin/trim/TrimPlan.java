package io.thalweg.client.api.admin.trim;

import java.util.List;
import java.util.UUID;

/**
 * A planned deletion of a topic's oldest records, which can be reviewed before it is applied. The plan contains
 * offsets, so it does not affect records that are written later.
 *
 * @param topic the topic's name
 * @param topicId the topic id, which prevents applying the plan to a recreated topic with the same name
 * @param partitions the partitions, in ascending order
 */
public record TrimPlan(String topic, UUID topicId, List<PartitionTrim> partitions) {
    public TrimPlan {
        partitions = List.copyOf(partitions);
    }
}
