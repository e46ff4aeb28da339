package io.thalweg.client.api.consumer;

import io.thalweg.client.api.TopicPartition;

/**
 * The attributes that all records of a batch share.
 *
 * @param topicPartition the partition
 * @param leaderEpoch epoch of the leader that appended the batch
 * @param appendTimestamp when the leader appended it, in milliseconds since the epoch, by the leader's clock
 */
public record RecordOrigin(TopicPartition topicPartition, long leaderEpoch, long appendTimestamp) {}
