package io.thalweg.client.api.consumer;

import io.thalweg.client.api.serde.Deserializer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a consumer. Internal, and not part of the API.
 *
 * @param keyDeserializer the deserializer for keys
 * @param valueDeserializer the deserializer for values
 * @param fetch the fetch settings
 * @param isolation which records of transactions the consumer reads
 * @param group the group settings, or null if the consumer has no group
 */
public record ConsumerSettings<K, V>(
        Deserializer<? extends K> keyDeserializer,
        Deserializer<? extends V> valueDeserializer,
        FetchSettings fetch,
        Isolation isolation,
        @Nullable GroupSettings group) {
    public ConsumerSettings {
        Objects.requireNonNull(keyDeserializer, "the key deserializer must not be null");
        Objects.requireNonNull(valueDeserializer, "the value deserializer must not be null");
    }
}
