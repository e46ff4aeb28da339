package io.thalweg.benchmark.driver;

import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/** Reads and conditional appends by key, for one topic. Calls wait until they are done. Thread-safe. */
public interface LoadKeys extends AutoCloseable {
    /** The version of a key that has no record. */
    long ABSENT = -1;

    /** Returns the latest value of a key, which must have one. */
    byte[] latest(byte[] key);

    /** Returns the key's new version, or empty if it did not have the expected one. */
    OptionalLong append(byte[] key, long expectedVersion, byte[] value);

    /** Returns the latest values of distinct keys, in their order. */
    List<byte[]> latestAll(List<byte[]> keys);

    /** Like {@link #append}, without waiting. A conflict may also fail the future. */
    CompletableFuture<OptionalLong> appendAsync(byte[] key, long expectedVersion, byte[] value);

    /** Returns a producer whose records {@link #latest} finds. */
    LoadProducer producer(ProducerSpec spec);

    @Override
    void close();
}
