package io.thalweg.client.api.serde;

import java.nio.ByteBuffer;

/**
 * Converts bytes to keys or values. A consumer calls it on the polling thread, and a listener on its worker threads. It
 * is never called for a null key or value. If it throws, {@code poll} throws a
 * {@link io.thalweg.client.api.RecordDeserializationException}. An exception with the reason
 * {@code REGISTRY_UNAVAILABLE} does not count against the record: {@code poll} rethrows it, and a listener waits.
 */
@FunctionalInterface
public interface Deserializer<T> {
    /**
     * Deserializes the bytes between the buffer's position and limit. The buffer belongs to the client and is valid
     * only during the call. Do not modify its content, and copy any bytes that you need later.
     */
    T deserialize(String topic, ByteBuffer data);

    /**
     * Replaces {@link #deserialize} if the record names the schema in the header {@code __key_schema_id} or
     * {@code __value_schema_id}, as Confluent's serializers can. A deserializer that wraps another should forward it.
     *
     * @param header the value of that header; do not modify it
     */
    default T deserializeWithSchemaHeader(String topic, ByteBuffer data, byte[] header) {
        return deserialize(topic, data);
    }
}
