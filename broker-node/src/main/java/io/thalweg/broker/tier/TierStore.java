package io.thalweg.broker.tier;

import io.thalweg.metadata.model.TierLocation;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;

/**
 * The port to the bucket. Keys are relative to the tier's location. Thread-safe.
 *
 * <p>Every method blocks for a bounded time, and throws {@link TierFailure} if it fails. A write or a deletion that
 * has failed may still take effect, at any later time.
 */
public interface TierStore {

    /** Stores an object atomically. If reading the body throws an exception, nothing is stored. */
    void put(String key, Body body);

    /** Stores a small object atomically. */
    default void put(String key, byte[] content) {
        put(key, new ArrayBody(content));
    }

    /** Reads a whole object. */
    byte[] get(String key);

    /** Returns the length of an object. */
    default long size(String key) {
        return get(key).length;
    }

    /** Reads a range. If the object ends earlier, the result is shorter or the call fails as corrupt. */
    byte[] get(String key, long position, int length);

    /**
     * Lists the keys with a prefix, at any depth, in ascending order. The result may be stale.
     *
     * @param afterKey only greater keys are listed; empty to list from the first key
     * @return at most {@code limit} complete keys, and fewer only if there are no more
     */
    List<String> list(String prefix, String afterKey, int limit);

    /** Deletes an object, if it exists. */
    void delete(String key);

    /** Deletes objects in any order, with few requests if the store can. After a failure, any of them may remain. */
    default void deleteAll(List<String> keys) {
        keys.forEach(this::delete);
    }

    /** The store of another location, from which inherited segments are read. Does no I/O. */
    TierStore at(TierLocation location);

    /** The content of an object, which need not fit in memory. */
    interface Body {

        long length();

        /** The MD5 digest of the content, with which the server verifies the transfer. */
        byte[] md5();

        /** Reads the content from its start, again on each call. A heap buffer is valid until the next one. */
        Iterator<ByteBuffer> chunks();
    }
}
