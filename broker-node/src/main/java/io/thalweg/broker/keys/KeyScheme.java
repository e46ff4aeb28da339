package io.thalweg.broker.keys;

import io.thalweg.broker.record.KeyHash;
import io.thalweg.codec.hash.Murmur2;
import java.nio.ByteBuffer;
import java.util.function.LongToIntFunction;
import java.util.function.ToLongFunction;

/**
 * Which keys belong to a partition, and how its index hashes them.
 *
 * @param partitions of the topic; for an index, when the partition began
 * @param countAt the partition count by which the key at an offset was placed
 */
public record KeyScheme(int partition, int partitions, ToLongFunction<ByteBuffer> hasher, LongToIntFunction countAt) {
    private static final ToLongFunction<ByteBuffer> STORED_HASH = KeyHash::of;

    public KeyScheme(int partition, int partitions, ToLongFunction<ByteBuffer> hasher) {
        this(partition, partitions, hasher, _ -> partitions);
    }

    /** For a partition that may hand keys to children. Its index stays valid when it does. */
    public KeyScheme growing(LongToIntFunction counts) {
        return new KeyScheme(partition, partitions, hasher, counts);
    }

    /** The scheme of the batch at an offset. */
    KeyScheme at(long offset) {
        int count = countAt.applyAsInt(offset);
        return count == partitions ? this : new KeyScheme(partition, count, hasher);
    }

    public static KeyScheme of(int partition, int partitions) {
        return new KeyScheme(partition, partitions, STORED_HASH);
    }

    /** The partition that the clients' default partitioner chooses. */
    public static int partitionOf(ByteBuffer key, int partitions) {
        if (partitions == 1) {
            return 0;
        }
        byte[] bytes = new byte[key.remaining()];
        key.get(key.position(), bytes);
        return Murmur2.partition(bytes, partitions);
    }

    public boolean owns(ByteBuffer key) {
        return partitionOf(key, partitions) == partition;
    }

    public long hash(ByteBuffer key) {
        return hasher.applyAsLong(key);
    }
}
