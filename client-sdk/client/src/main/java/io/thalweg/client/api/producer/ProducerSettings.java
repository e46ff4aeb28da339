package io.thalweg.client.api.producer;

import io.thalweg.client.api.serde.Serializer;
import java.util.Objects;

/**
 * The settings of a producer. Internal, and not part of the API.
 *
 * @param keySerializer turns keys into bytes
 * @param valueSerializer turns values into bytes
 * @param partitioner chooses partitions
 * @param keyless how the producer places the records that the partitioner leaves to it
 * @param batching the batching settings
 * @param delivery the delivery guarantees
 */
public record ProducerSettings<K, V>(
        Serializer<? super K> keySerializer,
        Serializer<? super V> valueSerializer,
        Partitioner partitioner,
        Keyless keyless,
        BatchingSettings batching,
        DeliverySettings delivery) {
    public ProducerSettings {
        Objects.requireNonNull(keySerializer, "the key serializer must not be null");
        Objects.requireNonNull(valueSerializer, "the value serializer must not be null");
        Objects.requireNonNull(partitioner, "the partitioner must not be null");
    }

    /** Returns these settings with other serializers. */
    public <A, B> ProducerSettings<A, B> using(Serializer<? super A> keys, Serializer<? super B> values) {
        return new ProducerSettings<>(keys, values, partitioner, keyless, batching, delivery);
    }
}
