package io.thalweg.client.api.admin.queue;

import io.thalweg.client.api.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The settings and progress of a queue.
 *
 * @param group the name of the share group
 * @param settings the effective value of every setting
 * @param storedSettings the settings that the group has stored
 * @param members Kafka's share consumers; native workers are not members
 * @param partitions all partitions of the topics that the queue has read and that the user may describe, in order
 */
public record QueueDescription(
        String group,
        Map<String, String> settings,
        Map<String, String> storedSettings,
        List<QueueMember> members,
        List<QueuePartition> partitions) {
    public QueueDescription {
        settings = Map.copyOf(settings);
        storedSettings = Map.copyOf(storedSettings);
        members = List.copyOf(members);
        partitions = List.copyOf(partitions);
    }

    /** Returns the lowest unfinished offset of each partition that the queue has read. */
    public Map<TopicPartition, Long> startOffsets() {
        return partitions.stream()
                .filter(each -> each.startOffset() >= 0)
                .collect(Collectors.toUnmodifiableMap(QueuePartition::partition, QueuePartition::startOffset));
    }
}
