package io.thalweg.client.api.producer;

import io.thalweg.codec.hash.Murmur2;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partition for a record that does not specify one. It runs on the sending thread, or on a library thread
 * if the topic's metadata is not available yet. Implementations must be thread-safe and must not block.
 */
@FunctionalInterface
public interface Partitioner {
    /** A result that leaves the choice to the producer, which follows its {@link Keyless} setting. */
    int STICKY = -1;

    /**
     * Returns the default partitioner, to which a custom one can delegate. It places a key by its murmur2 hash, like
     * Kafka's clients, and returns {@link #STICKY} for a record without a key.
     */
    static Partitioner murmur2() {
        return (topic, key, partitions) -> key == null ? STICKY : Murmur2.partition(key, partitions);
    }

    /**
     * Returns the partition, from 0 to {@code partitions - 1}, or {@link #STICKY}.
     *
     * @param key the serialized key, or null
     * @param partitions the number of partitions of the topic
     */
    int partition(String topic, byte @Nullable [] key, int partitions);
}
