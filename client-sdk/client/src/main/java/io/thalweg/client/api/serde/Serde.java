package io.thalweg.client.api.serde;

import java.nio.ByteBuffer;

/** A serializer and a deserializer for the same format. */
public interface Serde<T> extends Serializer<T>, Deserializer<T> {
    /** Combines a serializer and a deserializer. */
    static <T> Serde<T> of(Serializer<T> serializer, Deserializer<T> deserializer) {
        return new Serde<>() {
            @Override
            public byte[] serialize(String topic, T value) {
                return serializer.serialize(topic, value);
            }

            @Override
            public byte[] serializeKey(String topic, T key) {
                return serializer.serializeKey(topic, key);
            }

            @Override
            public T deserialize(String topic, ByteBuffer data) {
                return deserializer.deserialize(topic, data);
            }

            @Override
            public T deserializeWithSchemaHeader(String topic, ByteBuffer data, byte[] header) {
                return deserializer.deserializeWithSchemaHeader(topic, data, header);
            }
        };
    }
}
