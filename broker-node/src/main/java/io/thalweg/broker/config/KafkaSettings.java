package io.thalweg.broker.config;

import java.time.Duration;
import java.util.List;

/**
 * The ports for Kafka's clients.
 *
 * @param listeners at least one, sorted by name
 * @param createsTopics whether a topic is created when a client asks for one that is missing
 * @param defaultPartitions the number of partitions of a new topic if the client names none
 * @param consumerSessionTimeout for members with {@code group.protocol=consumer}
 * @param sendfile whether consumers that verify checksums may get batches that the broker has not verified
 */
public record KafkaSettings(
        List<KafkaListenerSettings> listeners,
        boolean createsTopics,
        int defaultPartitions,
        Duration consumerSessionTimeout,
        boolean sendfile) {}
