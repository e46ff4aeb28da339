package io.thalweg.broker.config;

import java.time.Duration;

/**
 * The port for Kafka's clients.
 *
 * @param listener where it listens
 * @param createsTopics whether a topic is created when a client asks for one that is missing
 * @param defaultPartitions the number of partitions of a new topic if the client names none
 * @param consumerSessionTimeout for members with {@code group.protocol=consumer}
 */
public record KafkaSettings(
        ListenerSettings listener, boolean createsTopics, int defaultPartitions, Duration consumerSessionTimeout) {}
