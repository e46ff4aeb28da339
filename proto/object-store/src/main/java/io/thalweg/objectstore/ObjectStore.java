package io.thalweg.objectstore;

import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Byte strings by key. A key is a relative path with slashes. Thread-safe; failures are {@link ObjectStoreException}s,
 * and {@code toString} names the location.
 */
public interface ObjectStore {

    /**
     * All or nothing, and durable on return.
     *
     * @param md5 the digest of the content; other content is not stored
     * @param content may be opened several times, and on other threads, which are never interrupted
     */
    void put(String key, long length, byte[] md5, Supplier<InputStream> content);

    default void put(String key, byte[] content) {
        put(key, content.length, md5().digest(content), () -> new ByteArrayInputStream(content));
    }

    /** Null if there is no such object. */
    byte @Nullable [] get(String key);

    /** Null if there is no such object. Shorter than the positive {@code length} only if the object ends earlier. */
    byte @Nullable [] get(String key, long position, int length);

    /**
     * The first keys below a prefix, with their sizes. Fewer than {@code limit} only if there are no more.
     *
     * @param prefix empty, or ends with a slash
     * @param after only greater keys are returned; need not exist
     */
    SortedMap<String, Long> list(String prefix, String after, int limit);

    default SortedMap<String, Long> list(String prefix) {
        return list(prefix, "", Integer.MAX_VALUE);
    }

    /** Does nothing if there is no such object. */
    void delete(String key);

    /**
     * Deletes objects in any order, with few requests if the store can. After a failure, any of them may remain.
     *
     * @param onRequest runs before each request
     */
    default void deleteAll(List<String> keys, Runnable onRequest) {
        for (String key : keys) {
            onRequest.run();
            delete(key);
        }
    }

    /** A new digest of the kind that {@code put} takes. */
    static MessageDigest md5() {
        try {
            return MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java runtime has no MD5, which the S3 protocol needs", e);
        }
    }
}
