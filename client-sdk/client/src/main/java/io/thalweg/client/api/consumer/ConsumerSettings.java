package io.thalweg.client.api.consumer;

import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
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
    /** The value is {@code TOPIC/GROUP}, so the header has no effect if it is copied to another topic. */
    public static final String REDELIVERY = "thalweg.redelivery";

    public ConsumerSettings {
        Objects.requireNonNull(keyDeserializer, "the key deserializer must not be null");
        Objects.requireNonNull(valueDeserializer, "the value deserializer must not be null");
    }

    /** Returns whether the record is a redelivered dead letter that this consumer must not get. */
    public boolean skips(String topic, Headers headers) {
        return !fetch.allRedeliveries() && isForOtherGroup(topic, headers, group == null ? "" : group.group());
    }

    /** Returns whether a record of this topic is a redelivered dead letter of another group. */
    public static boolean isForOtherGroup(String topic, Headers headers, String group) {
        Header mark = headers.last(REDELIVERY);
        return mark != null
                && mark.lenientText().startsWith(topic + "/")
                && !mark.lenientText().equals(topic + "/" + group);
    }
}
