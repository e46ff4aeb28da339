package io.thalweg.broker.storage.table;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;

/** Where the blocks of a file lie: one for each position from a first one on. One thread adds, any number look up. */
public final class BatchBlocks {
    private static final int RESERVED = 64;

    private static final int READ_BYTES = 1 << 18;

    private final long first;

    /** Place in the file and length of the value, in one number. */
    private volatile long[] blocks = new long[RESERVED];

    private volatile int count;

    /** @param first position of the block to come */
    public BatchBlocks(long first) {
        this.first = first;
    }

    /** Adds the block of the next position. */
    public void add(int place, int valueBytes) {
        int at = count;
        long[] all = blocks;
        if (at == all.length) {
            all = Arrays.copyOf(all, 2 * at);
            blocks = all;
        }
        all[at] = (long) place << Integer.SIZE | valueBytes;
        count = at + 1;
    }

    /** Position of the first block, there or to come. */
    public long first() {
        return first;
    }

    /** Position of the next block. */
    public long next() {
        return first + count;
    }

    public boolean isEmpty() {
        return count == 0;
    }

    public boolean has(long position) {
        return position >= first && position < next();
    }

    /** Where the block of a position begins, which is there. */
    public int place(long position) {
        return (int) (block(position) >>> Integer.SIZE);
    }

    /** Where its value begins. */
    public long valuePlace(long position) {
        return place(position) + (long) BatchBlock.valueAt(valueBytes(position));
    }

    /** How long its value is. */
    public int valueBytes(long position) {
        return (int) block(position);
    }

    /**
     * Reads the value of a position, which is there, into a buffer, as much of it as that has room for.
     *
     * @return its length
     */
    public int read(FileChannel file, long position, ByteBuffer target) throws IOException {
        int length = valueBytes(position);
        readAt(file, valuePlace(position), Math.min(length, target.remaining()), target);
        return length;
    }

    /** Reads so many bytes from a place of a file into a buffer. */
    public static void readAt(FileChannel file, long place, int bytes, ByteBuffer target) throws IOException {
        int limit = target.limit();
        int begin = target.position();
        int end = begin + bytes;
        try {
            while (target.position() < end) {
                // A heap buffer is filled through a direct one of the same size, which the JVM keeps for the thread.
                target.limit(target.isDirect() ? end : Math.min(end, target.position() + READ_BYTES));
                if (file.read(target, place + target.position() - begin) < 0) {
                    throw new EOFException("the file ends inside a batch");
                }
            }
        } finally {
            target.limit(limit);
        }
    }

    private long block(long position) {
        return blocks[(int) (position - first)];
    }
}
