package io.thalweg.broker.kafka;

/**
 * How this broker creates topics for Kafka clients.
 *
 * @param autoCreate whether a missing topic is created when a client requests it
 * @param defaultPartitions the number of partitions if the client names none
 */
public record NewTopics(boolean autoCreate, int defaultPartitions) {}
