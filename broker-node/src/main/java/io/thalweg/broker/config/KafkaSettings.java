package io.thalweg.broker.config;

/**
 * The port for Kafka's clients.
 *
 * @param listener where it listens
 * @param createsTopics whether a topic is created when a client asks for one that is missing
 * @param defaultPartitions the number of partitions of a new topic if the client names none
 */
public record KafkaSettings(ListenerSettings listener, boolean createsTopics, int defaultPartitions) {}
