package io.thalweg.client.api.producer;

import org.jspecify.annotations.Nullable;

/**
 * Chooses the partition for a record that does not specify one. It runs on the sending thread, or on a library thread
 * if the topic's metadata is not available yet. Implementations must be thread-safe and must not block.
 */
@FunctionalInterface
public interface Partitioner {
    /** A result that leaves the choice to the producer, which fills a batch for one partition at a time. */
    int STICKY = -1;

    /**
     * Returns the partition, from 0 to {@code partitions - 1}, or {@link #STICKY}.
     *
     * @param key the serialized key, or null
     * @param partitions the number of partitions of the topic
     */
    int partition(String topic, byte @Nullable [] key, int partitions);
}
