package io.thalweg.broker.storage.table;

import io.thalweg.codec.varint.Varints;
import java.io.EOFException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Finds out where the blocks of a table lie, from the index that {@link TableEnd} has written. It reads the parts of
 * that index when they are needed, and keeps about 64 KiB of them. Thread-safe.
 */
public final class TableIndex {
    private static final int MOST_INDEX_BYTES = 1 << 20;
    private static final int KEPT_PARTS = 64;
    private static final Comparator<Entry> BY_POSITION = Comparator.comparingLong(Entry::position);

    private final FileChannel table;
    private final long size;
    /** By their last positions. Empty if the table is not of the kind that {@link TableEnd} ends. */
    private final List<Entry> parts;

    private final AtomicReferenceArray<@Nullable BatchBlocks> kept = new AtomicReferenceArray<>(KEPT_PARTS);

    /** An entry of an index: the last position in a block, and where that block lies. */
    public record Entry(long position, long place, long length) {}

    /** Reads the top level of the index. The channel must stay open. */
    public TableIndex(FileChannel table) throws IOException {
        this.table = table;
        this.size = table.size();
        this.parts = readParts();
    }

    private List<Entry> readParts() throws IOException {
        if (size < TableEnd.FOOTER_BYTES) {
            return List.of();
        }
        ByteBuffer footer = bytes(size - TableEnd.FOOTER_BYTES, TableEnd.FOOTER_BYTES);
        if (footer.getLong(TableEnd.FOOTER_BYTES - Long.BYTES) != Long.reverseBytes(TableEnd.MAGIC)
                || footer.getInt(TableEnd.FORMAT_AT) != Integer.reverseBytes(TableEnd.FORMAT)) {
            return List.of();
        }
        footer.position(1);
        try {
            Varints.read(footer);
            Varints.read(footer);
            return entries(new Entry(0, Varints.read(footer), Varints.read(footer)));
        } catch (IllegalArgumentException e) {
            return List.of();
        }
    }

    /** Returns blocks that include the one of a position; null if only RocksDB can find that. */
    public @Nullable BatchBlocks blocksAround(long position) throws IOException {
        int part = partOf(position);
        BatchBlocks blocks = keptAround(part, position);
        if (blocks == null && part < parts.size()) {
            blocks = blocksOf(entries(parts.get(part)));
            kept.set(part % KEPT_PARTS, blocks);
        }
        return blocks != null && blocks.has(position) ? blocks : null;
    }

    /** Returns the part that {@link #blocksAround} would read, or null. */
    public @Nullable Entry unreadPart(long position) {
        int part = partOf(position);
        return part < parts.size() && keptAround(part, position) == null ? parts.get(part) : null;
    }

    private @Nullable BatchBlocks keptAround(int part, long position) {
        BatchBlocks blocks = kept.get(part % KEPT_PARTS);
        return blocks != null && blocks.has(position) ? blocks : null;
    }

    private int partOf(long position) {
        int found = Collections.binarySearch(parts, new Entry(position, 0, 0), BY_POSITION);
        return found < 0 ? -found - 1 : found;
    }

    /** Returns nothing if the block is no index of {@link TableEnd}. */
    private List<Entry> entries(Entry block) throws IOException {
        if (block.length() < Integer.BYTES || block.length() > MOST_INDEX_BYTES || !isInFile(block)) {
            return List.of();
        }
        ByteBuffer index = bytes(block.place(), (int) block.length());
        long restarts = Integer.reverseBytes(index.getInt(index.limit() - Integer.BYTES)) & 0xffffffffL;
        long end = block.length() - (restarts + 1) * Integer.BYTES;
        List<Entry> entries = new ArrayList<>();
        try {
            while (index.position() < end) {
                // Not shared with the key before, a whole key, and a place.
                boolean whole = index.get() == 0 && index.get() == BatchBlock.KEY_BYTES && index.get() >= 0;
                long position = index.getLong();
                whole &= index.getLong() == BatchBlock.KEY_END;
                Entry entry = new Entry(position, Varints.read(index), Varints.read(index));
                if (!whole || !isInFile(entry)) {
                    return List.of();
                }
                entries.add(entry);
            }
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            return List.of();
        }
        return index.position() == end ? entries : List.of();
    }

    private boolean isInFile(Entry block) {
        return block.place() >= 0
                && block.length() >= 0
                && block.length() <= Math.min(size, Integer.MAX_VALUE) - block.place();
    }

    private static @Nullable BatchBlocks blocksOf(List<Entry> entries) {
        BatchBlocks blocks =
                new BatchBlocks(entries.isEmpty() ? 0 : entries.get(0).position());
        for (Entry entry : entries) {
            int valueBytes = BatchBlock.valueBytes(entry.length());
            if (entry.position() != blocks.next() || valueBytes < 0) {
                return null;
            }
            blocks.add((int) entry.place(), valueBytes);
        }
        return blocks;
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
