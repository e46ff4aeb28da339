package io.thalweg.broker.keys;

import io.thalweg.broker.record.KeyHash;
import io.thalweg.codec.hash.Murmur2;
import java.nio.ByteBuffer;
import java.util.function.ToLongFunction;

/**
 * Which keys belong to a partition, and how its index hashes them.
 *
 * @param partitions of the topic
 */
public record KeyScheme(int partition, int partitions, ToLongFunction<ByteBuffer> hasher) {
    private static final ToLongFunction<ByteBuffer> STORED_HASH = KeyHash::of;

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
