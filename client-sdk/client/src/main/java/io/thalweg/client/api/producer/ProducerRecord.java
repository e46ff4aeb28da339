package io.thalweg.client.api.producer;

import io.thalweg.client.api.Headers;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A record to send.
 *
 * @param topic name of the topic
 * @param partition the partition, or {@link #ANY_PARTITION} to let the partitioner choose
 * @param key the key, or null for none
 * @param value the value, or null for a tombstone
 * @param headers the headers
 * @param timestamp create time in milliseconds since the epoch, or {@link #NOW}
 */
public record ProducerRecord<K, V>(
        String topic,
        int partition,
        @Nullable K key,
        @Nullable V value,
        Headers headers,
        long timestamp) {
    /** Lets the partitioner choose. */
    public static final int ANY_PARTITION = -1;
    /** Uses the time of the {@code send} call as the create time. */
    public static final long NOW = -1;

    public ProducerRecord {
        Objects.requireNonNull(topic, "the topic of a record must not be null");
        Objects.requireNonNull(headers, "the headers of a record must not be null; use Headers.empty()");
        if (topic.isEmpty()) {
            throw new IllegalArgumentException("the topic of a record must not be empty");
        }
        if (partition < ANY_PARTITION) {
            throw new IllegalArgumentException("partition must not be negative, but is " + partition);
        }
    }

    /** Creates a record without a key. */
    public static <K, V> ProducerRecord<K, V> of(String topic, @Nullable V value) {
        return new ProducerRecord<>(topic, ANY_PARTITION, null, value, Headers.empty(), NOW);
    }

    /** Creates a record whose partition is determined by its key. */
    public static <K, V> ProducerRecord<K, V> of(String topic, @Nullable K key, @Nullable V value) {
        return new ProducerRecord<>(topic, ANY_PARTITION, key, value, Headers.empty(), NOW);
    }

    /** Returns a copy that is sent to this partition. */
    public ProducerRecord<K, V> toPartition(int index) {
        return new ProducerRecord<>(topic, index, key, value, headers, timestamp);
    }

    /** Returns a copy with this header appended. The value is encoded as UTF-8. */
    public ProducerRecord<K, V> header(String name, String text) {
        return new ProducerRecord<>(topic, partition, key, value, headers.with(name, text), timestamp);
    }

    /** Returns a copy whose headers are replaced by these. */
    public ProducerRecord<K, V> headers(Headers others) {
        return new ProducerRecord<>(topic, partition, key, value, others, timestamp);
    }

    /** Returns a copy with this create time. */
    public ProducerRecord<K, V> createdAt(Instant time) {
        return new ProducerRecord<>(topic, partition, key, value, headers, time.toEpochMilli());
    }
}
