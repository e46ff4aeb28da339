package io.thalweg.client.api.admin.queue;

import java.util.List;

/**
 * A queue in a list.
 *
 * @param group the name of the share group
 * @param topics the topics that the queue has read, and that the user may describe
 * @param members the number of Kafka's share consumers; native workers are not members
 * @param figures the total of the partitions whose leaders responded
 * @param unknownPartitions the number of partitions that are missing from the figures
 */
public record QueueSummary(
        String group, List<String> topics, int members, QueueFigures figures, int unknownPartitions) {
    public QueueSummary {
        topics = List.copyOf(topics);
    }
}
