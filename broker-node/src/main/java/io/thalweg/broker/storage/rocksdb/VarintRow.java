package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.StorageFault;
import io.thalweg.codec.varint.Varints;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Builds a row value of variable-length numbers: seven bits in each byte, the lowest first. Not thread-safe. */
final class VarintRow {
    private ByteBuffer bytes = ByteBuffer.allocate(64);

    /** Adds a number that is usually small and not negative. */
    void unsigned(long value) {
        reserve();
        Varints.write(bytes, value);
    }

    /** Adds a number that is usually close to zero. */
    void signed(long value) {
        unsigned(Varints.zigzag(value));
    }

    /** Adds eight bytes. */
    void fixed(long value) {
        reserve();
        bytes.putLong(value);
    }

    private void reserve() {
        if (bytes.remaining() < Varints.MAX_BYTES) {
            bytes = ByteBuffer.allocate(2 * bytes.capacity()).put(bytes.flip());
        }
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes.array(), bytes.position());
    }

    /** @throws StorageFault if the row has no such number */
    static long readUnsigned(ByteBuffer row) {
        return Varints.read(row, _ -> malformed());
    }

    static long readSigned(ByteBuffer row) {
        return Varints.unzigzag(readUnsigned(row));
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
