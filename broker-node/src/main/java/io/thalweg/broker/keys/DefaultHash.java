package io.thalweg.broker.keys;

import io.thalweg.codec.hash.Murmur2;
import java.util.zip.CRC32;

/** The hashes by which the default partitioners of Kafka's clients place a key. Each takes it modulo the count. */
public enum DefaultHash {
    /** Thalweg's clients, Kafka's Java client and franz-go. */
    MURMUR2,
    /** The default of librdkafka. */
    CRC,
    /** Sarama's default, which takes the absolute value. */
    FNV1A,
    /** Sarama's reference partitioner, which clears the sign bit. */
    FNV1A_MASKED;

    private static final int FNV_BASIS = 0x811c9dc5;
    private static final int FNV_PRIME = 0x01000193;

    /** Returns a value that is not negative. */
    public long of(byte[] key) {
        return switch (this) {
            case MURMUR2 -> Murmur2.hash(key) & Integer.MAX_VALUE;
            case CRC -> {
                var crc = new CRC32();
                crc.update(key);
                yield crc.getValue();
            }
            case FNV1A -> Math.abs((long) fnv1a(key));
            case FNV1A_MASKED -> fnv1a(key) & Integer.MAX_VALUE;
        };
    }

    private static int fnv1a(byte[] key) {
        int hash = FNV_BASIS;
        for (byte each : key) {
            hash = (hash ^ Byte.toUnsignedInt(each)) * FNV_PRIME;
        }
        return hash;
    }
}
