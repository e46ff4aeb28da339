package io.thalweg.codec.varint;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Function;

/**
 * Variable-length integers as in protobuf, Kafka and RocksDB: seven bits in each byte, the lowest first. No method
 * allocates unless it fails.
 */
public final class Varints {
    /** The size of a negative number. */
    public static final int MAX_BYTES = 10;

    private Varints() {}

    /** Returns how many bytes the number takes. */
    public static int size(long value) {
        return (Long.SIZE - Long.numberOfLeadingZeros(value | 1) + 6) / 7;
    }

    /** Maps 0, -1, 1, -2 to 0, 1, 2, 3, so that a number close to zero takes few bytes. */
    public static long zigzag(long value) {
        return value << 1 ^ value >> 63;
    }

    /** The inverse of {@link #zigzag}. */
    public static long unzigzag(long value) {
        return value >>> 1 ^ -(value & 1);
    }

    /** Writes the number at a position, and returns the position after it. */
    public static int write(byte[] target, int position, long value) {
        int at = position;
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            target[at++] = (byte) (rest | 0x80);
        }
        target[at] = (byte) rest;
        return at + 1;
    }

    /** Writes the number, and returns the buffer. */
    public static ByteBuffer write(ByteBuffer target, long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            target.put((byte) (rest | 0x80));
        }
        return target.put((byte) rest);
    }

    public static void write(ByteArrayOutputStream target, long value) {
        long rest = value;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            target.write((int) rest | 0x80);
        }
        target.write((int) rest);
    }

    /** @throws IllegalArgumentException if the number is truncated, or longer than {@link #MAX_BYTES} */
    public static long read(ByteBuffer source) {
        return read(source, IllegalArgumentException::new);
    }

    /** @param malformed creates the exception for a number that is truncated or too long, from a description */
    public static <X extends Exception> long read(ByteBuffer source, Function<String, X> malformed) throws X {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (!source.hasRemaining()) {
                throw malformed.apply("a number is truncated");
            }
            byte next = source.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw malformed.apply("a number is too long");
    }
}
