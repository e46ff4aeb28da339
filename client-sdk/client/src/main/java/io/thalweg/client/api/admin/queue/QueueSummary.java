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
 * @param problems why the queue does not make progress, or soon will not; each entry includes the remedy
 */
public record QueueSummary(
        String group,
        List<String> topics,
        int members,
        QueueFigures figures,
        int unknownPartitions,
        List<String> problems) {
    public QueueSummary {
        topics = List.copyOf(topics);
        problems = List.copyOf(problems);
    }

    /** Creates a summary without problems. */
    public QueueSummary(String group, List<String> topics, int members, QueueFigures figures, int unknownPartitions) {
        this(group, topics, members, figures, unknownPartitions, List.of());
    }
}
