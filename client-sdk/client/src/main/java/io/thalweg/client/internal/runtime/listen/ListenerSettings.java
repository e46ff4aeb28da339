package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.GroupSettings;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.listener.ListenerBuilder;
import io.thalweg.client.api.listener.Ordering;
import io.thalweg.client.api.listener.RecordHandler;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.internal.batching.RecordPart;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What {@link ListenerBuilder} has collected.
 *
 * @param reset null if the application has chosen no policy
 * @param handlerTimeout null for no limit
 * @param queue null for a consumer group
 */
public record ListenerSettings<K, V>(
        Deserializer<? extends K> keys,
        Deserializer<? extends V> values,
        RecordHandler<K, V> handler,
        GroupSettings membership,
        Set<String> topics,
        @Nullable OffsetReset reset,
        Ordering ordering,
        int concurrency,
        int maxInFlight,
        Retry retry,
        @Nullable Duration handlerTimeout,
        @Nullable String deadLetters,
        Duration drain,
        Duration commitInterval,
        boolean exactlyOnce,
        @Nullable QueueSettings queue) {
    private static final int MOST_WORKERS = 10_000;
    private static final Pattern TOPIC = Pattern.compile("[A-Za-z0-9._-]{1,249}");

    public ListenerSettings {
        Objects.requireNonNull(keys, "the key deserializer must not be null");
        Objects.requireNonNull(values, "the value deserializer must not be null");
        Objects.requireNonNull(handler, "the handler must not be null");
        require(!topics.isEmpty(), "a listener needs a topic; call topics(names)");
        topics.forEach(ListenerSettings::requireTopic);
        require(
                concurrency >= 1 && concurrency <= MOST_WORKERS,
                "concurrency must be 1 to 10000, but is " + concurrency);
        require(maxInFlight >= 1, "maxInFlight must be positive, but is " + maxInFlight);
        require(
                handlerTimeout == null || handlerTimeout.compareTo(Duration.ZERO) > 0,
                "handlerTimeout must be positive, but is " + handlerTimeout);
        require(!drain.isNegative(), "drain must not be negative, but is " + drain);
        require(
                commitInterval.compareTo(Duration.ZERO) > 0,
                "commitInterval must be positive, but is " + commitInterval);
        if (deadLetters != null) {
            requireTopic(deadLetters);
            require(
                    !topics.contains(deadLetters),
                    "the listener would read its own dead letters in " + deadLetters + "; name another topic");
        }
    }

    public String group() {
        return membership.group();
    }

    /** Returns how many records the handler takes in one call. */
    public int batchSize() {
        return handler instanceof Batching<K, V> batching ? batching.maxRecords() : 1;
    }

    /** Returns the record as the handler sees it. */
    ConsumerRecord<K, V> deserialize(ConsumerRecord<byte[], byte[]> raw) {
        byte[] key = raw.key();
        byte[] value = raw.value();
        return new ConsumerRecord<>(
                raw.origin(),
                raw.offset(),
                raw.timestamp(),
                key == null ? null : RecordPart.KEY.read(keys, raw.topic(), raw.headers(), ByteBuffer.wrap(key)),
                value == null
                        ? null
                        : RecordPart.VALUE.read(values, raw.topic(), raw.headers(), ByteBuffer.wrap(value)),
                DeadLetter.withoutRedelivery(raw.headers()));
    }

    static boolean isTopicName(String name) {
        return TOPIC.matcher(name).matches();
    }

    private static void requireTopic(String name) {
        require(
                isTopicName(name),
                "'" + name + "' is not a valid topic name: use 1 to 249 letters, digits, dots, underscores and dashes");
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
