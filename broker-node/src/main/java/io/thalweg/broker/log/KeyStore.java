package io.thalweg.broker.log;

import java.util.Map;

/**
 * The rows of a broker's key indexes. A row says that the record at an offset may have a key with some hash. Rows
 * belong to a <i>generation</i>, which also has an opaque state. Thread-safe; any method may wait for the disk.
 *
 * <p>After a crash, the store has a prefix of its changes that includes all before the last {@link #checkpoint}. Any
 * method may throw {@link KeyStoreFailure}, which affects nothing but the key indexes.
 */
public interface KeyStore extends AutoCloseable {

    /** The state of each generation that was written and not dropped. */
    Map<Long, byte[]> generations();

    /** Returns the id for a new generation, above those of all that exist. */
    long newGeneration();

    /**
     * Stores rows and the generation's state atomically.
     *
     * @param state not empty
     * @param rows the hash and the offset of each row, in turn
     */
    void write(long generation, byte[] state, long[] rows);

    /** The nearest offset with a hash, from an offset on, which is included; -1 if there is none. */
    long find(long generation, long hash, long fromOffset, boolean descending);

    /** Forgets a generation. Its space is freed after the next checkpoint. */
    void drop(long generation);

    /**
     * Makes all changes durable, and deletes the rows of dropped generations. For one thread at a time.
     *
     * @param erase whether to also rewrite the files that still contain such rows
     */
    void checkpoint(boolean erase);

    /** Keeps the changes if it can. Calls that follow fail. */
    @Override
    void close();
}
