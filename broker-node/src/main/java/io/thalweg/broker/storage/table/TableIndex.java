package io.thalweg.broker.storage.table;

import java.io.EOFException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** Finds out where the blocks of a table lie, from the index that {@link TableEnd} has written. */
public final class TableIndex {

    private static final int MOST_INDEX_BYTES = 1 << 20;

    private final FileChannel table;
    private final long size;
    private final int maxBlocks;
    private @Nullable BatchBlocks blocks;
    private boolean foreign;

    private TableIndex(FileChannel table, int maxBlocks) throws IOException {
        this.maxBlocks = maxBlocks;
        this.table = table;
        this.size = table.size();
    }

    /**
     * Reads the index of a table.
     *
     * @param maxBlocks bounds the memory, which is 8 bytes for each block
     * @return where its blocks lie; null if there are too many, or if the table is not of the kind that
     *     {@link TableEnd} ends
     */
    public static @Nullable BatchBlocks read(FileChannel table, int maxBlocks) throws IOException {
        TableIndex index = new TableIndex(table, maxBlocks);
        try {
            index.read();
        } catch (BufferUnderflowException e) {
            return null;
        }
        return index.foreign ? null : index.blocks;
    }

    private void read() throws IOException {
        if (size < TableEnd.FOOTER_BYTES) {
            foreign = true;
            return;
        }
        ByteBuffer footer = bytes(size - TableEnd.FOOTER_BYTES, TableEnd.FOOTER_BYTES);
        if (footer.getLong(TableEnd.FOOTER_BYTES - Long.BYTES) != Long.reverseBytes(TableEnd.MAGIC)
                || footer.getInt(TableEnd.FORMAT_AT) != Integer.reverseBytes(TableEnd.FORMAT)) {
            foreign = true;
            return;
        }
        footer.position(1);
        Block.varint(footer);
        Block.varint(footer);
        entries(
                Block.varint(footer),
                Block.varint(footer),
                (position, place, length) -> entries(place, length, this::add));
    }

    /** What an entry of an index says. */
    @FunctionalInterface
    private interface Entry {
        void found(long position, long place, long length) throws IOException;
    }

    private void entries(long place, long length, Entry entry) throws IOException {
        if (length < Integer.BYTES || length > MOST_INDEX_BYTES || place < 0 || place + length > size) {
            foreign = true;
            return;
        }
        ByteBuffer index = bytes(place, (int) length);
        long restarts = Integer.reverseBytes(index.getInt(index.limit() - Integer.BYTES)) & 0xffffffffL;
        long end = length - (restarts + 1) * Integer.BYTES;
        while (!foreign && index.position() < end) {
            // Not shared with the key before, a whole key, and a place.
            if (index.get() != 0 || index.get() != BatchBlock.KEY_BYTES || index.get() < 0) {
                foreign = true;
                return;
            }
            long position = index.getLong();
            foreign |= index.getLong() != BatchBlock.KEY_END;
            entry.found(position, Block.varint(index), Block.varint(index));
        }
        foreign |= index.position() != end;
    }

    private void add(long position, long place, long length) {
        BatchBlocks known = blocks;
        if (known == null) {
            known = new BatchBlocks(position);
            blocks = known;
        }
        int valueBytes = BatchBlock.valueBytes(length);
        if (position != known.next()
                || position - known.first() >= maxBlocks
                || valueBytes < 0
                || place < 0
                || place + length > Math.min(size, Integer.MAX_VALUE)) {
            foreign = true;
        } else {
            known.add((int) place, valueBytes);
        }
    }

    private ByteBuffer bytes(long place, int length) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        while (bytes.hasRemaining()) {
            if (table.read(bytes, place + bytes.position()) < 0) {
                throw new EOFException("a table ends before " + (place + length));
            }
        }
        return bytes.flip();
    }
}
