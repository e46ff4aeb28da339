package io.thalweg.client.api.admin;

import java.util.UUID;

/**
 * An entry in a list of topics.
 *
 * @param name the topic name
 * @param topicId the topic id, which is never reused
 * @param internal whether the brokers maintain the topic for their own use
 * @param partitions the number of partitions
 * @param replicas the replication factor
 */
public record TopicSummary(String name, UUID topicId, boolean internal, int partitions, int replicas) {}
