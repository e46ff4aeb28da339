package io.thalweg.broker.storage.table;

import io.thalweg.broker.record.SumOfParts;
import java.nio.ByteBuffer;

/**
 * What every block of a table ends with, and the checksum in it. RocksDB's numbers are little-endian, while buffers
 * here are big-endian like everything else that is stored.
 */
final class Block {
    /** How RocksDB calls the checksum: CRC-32C of the block and the byte behind it, masked. */
    static final byte CHECKSUM = 1;

    private static final int MASK = 0xa282ead8;
    private static final int MASK_SHIFT = 15;

    /** Not compressed, and the checksum. The length of a block in an index is without these. */
    static final int TRAILER_BYTES = 1 + Integer.BYTES;

    private Block() {}

    /**
     * Ends the block that goes up to the position of a buffer.
     *
     * @param from where what the sum lacks of the block begins
     * @param sum of what is before that; afterwards of everything up to the checksum
     */
    static void end(ByteBuffer target, int from, SumOfParts sum) {
        target.put((byte) 0);
        sum.add(target, from, target.position());
        int masked = Integer.rotateRight(sum.value(), MASK_SHIFT) + MASK;
        target.putInt(Integer.reverseBytes(masked));
    }
}
