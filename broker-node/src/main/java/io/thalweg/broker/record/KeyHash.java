package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The 64-bit FNV-1a hash of a record's key. Queues and key indexes store it, so it must never change. A collision costs
 * only time: two keys of a queue wait for each other, or a lookup reads another batch.
 */
public final class KeyHash {
    /** Stands for a record without a key. No key has this hash. */
    public static final long NONE = 0;

    private static final long OFFSET_BASIS = 0xcbf29ce484222325L;
    private static final long PRIME = 0x100000001b3L;

    private KeyHash() {}

    public static long of(@Nullable ByteBuffer key) {
        if (key == null) {
            return NONE;
        }
        long hash = OFFSET_BASIS;
        for (int i = key.position(); i < key.limit(); i++) {
            hash = (hash ^ (key.get(i) & 0xff)) * PRIME;
        }
        return hash == NONE ? 1 : hash;
    }
}
