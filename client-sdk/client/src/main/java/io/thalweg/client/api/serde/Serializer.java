package io.thalweg.client.api.serde;

/**
 * Converts keys or values to bytes. It runs on the sending thread, so it must be thread-safe if threads share the
 * producer. It is never called for a null key or value. If it throws, the send fails with a
 * {@link io.thalweg.client.api.DataException}, unless the schema registry caused the exception.
 */
@FunctionalInterface
public interface Serializer<T> {
    /** Serializes a value. The client keeps no reference to the returned array. */
    byte[] serialize(String topic, T value);

    /**
     * Serializes a key. Keys are partitioned and compared by their bytes, so a format omits here whatever does not
     * identify the key. A class that wraps a serializer must forward the call.
     */
    default byte[] serializeKey(String topic, T key) {
        return serialize(topic, key);
    }
}
