package io.thalweg.broker.storage.journal;

import java.nio.ByteBuffer;

/**
 * Stores bytes without their zeros, which make up about half of a row of fixed-width numbers. Each group of eight bytes
 * becomes a mask, whose bit {@code i} is set if byte {@code i} is not zero, followed by those bytes. The last group may
 * be shorter.
 */
final class PackedBytes {
    /** The longest key or value that is packed, so that its length takes one byte. */
    static final int MAX_PLAIN_BYTES = 255;

    static final int MAX_PACKED_BYTES = MAX_PLAIN_BYTES + MAX_PLAIN_BYTES / Byte.SIZE + 1;

    private PackedBytes() {}

    /** Packs an array into another one from an index on, and returns the index after the packed bytes. */
    static int pack(byte[] plain, byte[] target, int from) {
        int end = from;
        for (int group = 0; group < plain.length; group += Byte.SIZE) {
            int maskAt = end++;
            int mask = 0;
            for (int bit = 0; bit < Byte.SIZE && group + bit < plain.length; bit++) {
                byte next = plain[group + bit];
                // A branch would be mispredicted often.
                int kept = -(next & 0xff) >>> (Integer.SIZE - 1);
                target[end] = next;
                end += kept;
                mask |= kept << bit;
            }
            target[maskAt] = (byte) mask;
        }
        return end;
    }

    /** Fills an array of zeros from a buffer. Returns false if {@link #pack} cannot have written the bytes. */
    static boolean unpack(ByteBuffer packed, byte[] plain) {
        for (int group = 0; group < plain.length; group += Byte.SIZE) {
            if (!packed.hasRemaining()) {
                return false;
            }
            for (int mask = packed.get() & 0xff; mask != 0; mask &= mask - 1) {
                int index = group + Integer.numberOfTrailingZeros(mask);
                byte next = packed.hasRemaining() ? packed.get() : 0;
                if (index >= plain.length || next == 0) {
                    return false;
                }
                plain[index] = next;
            }
        }
        return true;
    }
}
