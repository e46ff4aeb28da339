package io.thalweg.benchmark.driver;

/** A transactional producer. Used by one thread. */
public interface LoadTransactions extends AutoCloseable {
    /** Writes one record in a transaction of its own, and waits for the commit. */
    void commit(String topic, byte[] value);

    @Override
    void close();
}
