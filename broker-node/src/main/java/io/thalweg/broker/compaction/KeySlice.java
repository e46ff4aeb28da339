package io.thalweg.broker.compaction;

import java.nio.ByteBuffer;

/**
 * The keys whose hash lies in a range.
 *
 * @param seed unknown to producers, so that they cannot choose keys with equal hashes
 * @param from inclusive
 * @param to exclusive
 */
record KeySlice(long seed, long from, long to) {

    private static final long HASHES = 1L << 62;
    private static final long MULTIPLIER = 0xBF58476D1CE4E5B9L;

    /** The slice of all keys. */
    static KeySlice all(long seed) {
        return new KeySlice(seed, 0, HASHES);
    }

    boolean isLast() {
        return to == HASHES;
    }

    /** Whether the range is a single hash. */
    boolean isMinimal() {
        return to - from == 1;
    }

    /** The beginning of this slice; the factor is below 1. */
    KeySlice narrowed(double factor) {
        return new KeySlice(seed, from, from + scaled(factor));
    }

    /** The slice that follows this one and is wider by a factor. */
    KeySlice next(double factor) {
        return new KeySlice(seed, to, to + Math.min(HASHES - to, scaled(factor)));
    }

    private long scaled(double factor) {
        return Math.max(1, (long) ((to - from) * factor));
    }

    boolean contains(ByteBuffer key) {
        if (to - from == HASHES) {
            return true;
        }
        long hash = mix(seed + key.remaining());
        int index = key.position();
        for (; index + Long.BYTES <= key.limit(); index += Long.BYTES) {
            hash = mix(hash ^ key.getLong(index));
        }
        for (; index < key.limit(); index++) {
            hash = mix(hash ^ key.get(index));
        }
        hash >>>= 2;
        return hash >= from && hash < to;
    }

    private static long mix(long value) {
        long mixed = (value ^ (value >>> 32)) * MULTIPLIER;
        return (mixed ^ (mixed >>> 29)) * MULTIPLIER;
    }
}
