package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.StorageFault;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Builds a row value of variable-length numbers: seven bits in each byte, the lowest first. Not thread-safe. */
final class VarintRow {
    private static final int MAX_NUMBER_BYTES = 10;

    private ByteBuffer bytes = ByteBuffer.allocate(64);

    /** Adds a number that is usually small and not negative. */
    void unsigned(long value) {
        reserve();
        long rest = value;
        while ((rest & ~0x7fL) != 0) {
            bytes.put((byte) (rest | 0x80));
            rest >>>= 7;
        }
        bytes.put((byte) rest);
    }

    /** Adds a number that is usually close to zero. */
    void signed(long value) {
        unsigned((value << 1) ^ (value >> (Long.SIZE - 1)));
    }

    /** Adds eight bytes. */
    void fixed(long value) {
        reserve();
        bytes.putLong(value);
    }

    private void reserve() {
        if (bytes.remaining() < MAX_NUMBER_BYTES) {
            bytes = ByteBuffer.allocate(2 * bytes.capacity()).put(bytes.flip());
        }
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /** @throws StorageFault if the row has no such number */
    static long readUnsigned(ByteBuffer row) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && row.hasRemaining(); shift += 7) {
            byte next = row.get();
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw malformed();
    }

    static long readSigned(ByteBuffer row) {
        long value = readUnsigned(row);
        return (value >>> 1) ^ -(value & 1);
    }

    static long readFixed(ByteBuffer row) {
        if (row.remaining() < Long.BYTES) {
            throw malformed();
        }
        return row.getLong();
    }

    private static StorageFault malformed() {
        return new StorageFault("a stored row ends inside a number");
    }
}
