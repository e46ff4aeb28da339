package io.thalweg.client.api.producer;

import io.thalweg.client.api.TopicPartition;
import java.time.Instant;

/**
 * The metadata of an acknowledged record.
 *
 * @param topicPartition the partition
 * @param offset the offset, or -1 if the batch was a duplicate whose original offset the broker no longer knows
 * @param timestamp create time of the record in milliseconds since the epoch, or its append time if the topic has
 *     {@code message.timestamp.type=LogAppendTime}
 */
public record RecordMetadata(TopicPartition topicPartition, long offset, long timestamp) {
    /** Creates metadata for tests, with a timestamp of 0. */
    public static RecordMetadata of(String topic, int partition, long offset) {
        return new RecordMetadata(new TopicPartition(topic, partition), offset, 0);
    }

    /** Returns {@link #timestamp()} as an instant. */
    public Instant createdAt() {
        return Instant.ofEpochMilli(timestamp);
    }

    public String topic() {
        return topicPartition.topic();
    }

    public int partition() {
        return topicPartition.partition();
    }

    public boolean hasOffset() {
        return offset >= 0;
    }
}
