package io.thalweg.broker.storage.table;

import io.thalweg.broker.record.SumOfParts;
import io.thalweg.broker.record.SummedEnd;
import io.thalweg.codec.varint.Varints;
import java.nio.ByteBuffer;

/** A row whose key is a position and whose value is a batch, as a data block of its own. */
public final class BatchBlock {
    /** What RocksDB keeps behind a key: that this is a value, and no sequence number. */
    static final long KEY_END = 1L << 56;

    static final int KEY_BYTES = 2 * Long.BYTES;

    /** The block's only entry begins where the block does. */
    private static final long RESTARTS = 1L << 24;

    private BatchBlock() {}

    /** Bytes of the block for a value of a length, with its trailer. */
    public static long bytes(int valueBytes) {
        return valueAt(valueBytes) + (long) valueBytes + Long.BYTES + Block.TRAILER_BYTES;
    }

    /** How long the value is in a block of so many bytes without its trailer; -1 if there is no such block. */
    static int valueBytes(long blockBytes) {
        for (int digits = 1; digits <= Integer.BYTES + 1; digits++) {
            long value = blockBytes - 2 - digits - KEY_BYTES - Long.BYTES;
            if (value >= 0 && value <= Integer.MAX_VALUE && Varints.size(value) == digits) {
                return (int) value;
            }
        }
        return -1;
    }

    /** Where the key begins in such a block. */
    public static int keyAt(int valueBytes) {
        return 2 + Varints.size(valueBytes);
    }

    /** Where the value begins in such a block. */
    public static int valueAt(int valueBytes) {
        return keyAt(valueBytes) + KEY_BYTES;
    }

    /**
     * Writes a block; the value is what lies between position and limit, which stay as they are.
     *
     * @param summed what is known of the end of the value, which is not summed again
     * @param sum is afterwards that of the block without its last four bytes, where its checksum is
     */
    public static void put(ByteBuffer target, long position, ByteBuffer value, SummedEnd summed, SumOfParts sum) {
        int from = target.position();
        int length = value.remaining();
        target.put((byte) 0).put((byte) KEY_BYTES);
        Varints.write(target, length);
        target.putLong(position).putLong(KEY_END);
        int at = target.position();
        target.put(at, value, value.position(), length).position(at + length);
        int end = target.position();
        sum.clear();
        sum.add(target, from, end - summed.bytes());
        sum.add(target, end - summed.bytes(), end, summed.sum());
        target.putLong(RESTARTS);
        Block.end(target, end, sum);
    }
}
