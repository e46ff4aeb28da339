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
}
