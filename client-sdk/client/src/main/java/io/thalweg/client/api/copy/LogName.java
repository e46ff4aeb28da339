package io.thalweg.client.api.copy;

import io.thalweg.client.api.TopicPartition;
import java.util.UUID;

/**
 * Identifies a partition by topic id, which distinguishes a topic from a recreated topic with the same name.
 *
 * @param partition the topic name and partition number
 * @param topicId id of the topic
 */
public record LogName(TopicPartition partition, UUID topicId) {

    @Override
    public String toString() {
        return partition.toString();
    }
}
