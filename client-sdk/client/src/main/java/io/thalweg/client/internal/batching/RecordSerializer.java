package io.thalweg.client.internal.batching;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns the records of one producer into bytes, on the thread that sends. Fails with {@code SERIALIZATION}. */
public final class RecordSerializer<K, V> {
    private final ProducerSettings<K, V> settings;
    private final InstantSource clock;

    public RecordSerializer(ProducerSettings<K, V> settings, InstantSource clock) {
        this.settings = settings;
        this.clock = clock;
    }

    /** Returns a serializer for records of other types. */
    public <A, B> RecordSerializer<A, B> using(Serializer<A> keys, Serializer<B> values) {
        return new RecordSerializer<>(settings.using(keys, values), clock);
    }

    @SuppressWarnings("ReferenceEquality") // It detects a reused array.
    public RawRecord serialize(ProducerRecord<K, V> record) {
        byte[] key = serializeKey(settings.keySerializer(), record.topic(), record.key());
        byte[] value = serialize(settings.valueSerializer(), record.topic(), record.value(), "value");
        if (key != null && key == value) {
            // Serializers may fill one buffer again and again: the value has overwritten the key.
            value = value.clone();
            key = serializeKey(settings.keySerializer(), record.topic(), record.key());
        }
        checkHeaders(record.topic(), record.headers());
        long time = record.timestamp() == ProducerRecord.NOW ? clock.millis() : record.timestamp();
        RawRecord raw = new RawRecord(key, value, record.headers(), time);
        return DeadLetter.isRedelivery(record) ? raw.asRedelivery() : raw;
    }

    public static void checkHeaders(String topic, Headers headers) {
        for (Header header : headers) {
            if (Objects.isNull(header) || Objects.isNull(header.value())) {
                throw unserializable(topic, "a header without a value: " + header, null);
            }
        }
    }

    static byte[] serializeName(Header header) {
        try {
            return Serdes.string().serialize("", header.name());
        } catch (IllegalArgumentException e) {
            throw ThalwegException.of(
                    ErrorReason.SERIALIZATION, "cannot serialize a header name: " + e.getMessage(), Map.of(), e);
        }
    }

    public static <T> byte @Nullable [] serializeKey(Serializer<? super T> serializer, String topic, @Nullable T key) {
        Serializer<T> asKey = (name, data) -> serializer.serializeKey(name, data);
        return serialize(asKey, topic, key, "key");
    }

    /** Serializers belong to the application: whatever they throw, checked or not, is told by the future. */
    public static <T> byte @Nullable [] serialize(
            Serializer<? super T> serializer, String topic, @Nullable T data, String what) {
        if (data == null) {
            return null;
        }
        byte[] bytes;
        try {
            bytes = serializer.serialize(topic, data);
        } catch (Throwable e) {
            RegistryFailures.throwIfOutageOrRejection(e);
            throw unserializable(topic, "cannot serialize the " + what + " of a record for " + topic + ": " + e, e);
        }
        if (Objects.isNull(bytes)) {
            throw unserializable(
                    topic,
                    "the serializer returned null for the " + what + " of a record for " + topic + ", a "
                            + data.getClass().getName() + "; to omit it, pass null to send",
                    null);
        }
        return bytes;
    }

    private static ThalwegException unserializable(String topic, String message, @Nullable Throwable cause) {
        return ThalwegException.of(ErrorReason.SERIALIZATION, message, Map.of("topic", topic), cause);
    }
}
