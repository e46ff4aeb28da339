package io.thalweg.broker.storage.table;

import io.thalweg.broker.record.SumOfParts;
import io.thalweg.codec.varint.Varints;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/**
 * What makes a table of a file that holds the blocks of batches and whatever else between them: an index in parts that
 * names each block, an index of the parts, properties, and a footer.
 *
 * <p>RocksDB addresses blocks by offset and length, so it ignores the frame data between them. Numbers are
 * little-endian. A key is the position (8, big-endian), then sequence number 0 and type 1 (8).
 *
 * <ul>
 *   <li><b>Batch block</b>: varint 0, varint 16, batch length (varint), key, batch, entry offset 0 (4), entry count 1
 *       (4), trailer.
 *   <li><b>Trailer</b>: compression 0 (1), masked CRC-32C of the block and the compression byte (4).
 *   <li><b>Index partition</b>, for 128 blocks: each entry has varint 0, varint 16, value length (varint), last key,
 *       and the block's offset and length without trailer (varints). The entry offsets (4 each), the entry count and a
 *       trailer follow. The top-level index lists the partitions in the same way.
 *   <li><b>Properties and metaindex</b>, as RocksDB writes them: comparator, external file version 2, two-level index,
 *       counts.
 *   <li><b>Footer</b>, 53 bytes: checksum type 1, locations of metaindex and index, format 5, magic.
 * </ul>
 *
 * <p>{@code TableEndTest} checks this format with RocksDB's own reader.
 */
public final class TableEnd {
    static final long MAGIC = 0x88e241b785f4cff7L;
    static final int FORMAT = 5;
    static final int FOOTER_BYTES = 53;
    static final int FORMAT_AT = 41;

    /** Two levels, so that a reader loads a small part of the index. */
    private static final int INDEX_TYPE = 2;

    /** Entries of a part of the index: about 4 KiB, as in the other tables. */
    private static final int PART = 128;

    /** An entry is no longer than this with its restart: three lengths, the key, a handle. */
    private static final int MOST_ENTRY_BYTES = 3 + BatchBlock.KEY_BYTES + 2 * 10 + Integer.BYTES;

    private static final int PROPERTIES_BYTES = 2_000;

    /** The batches whose index {@link #append} writes at once, about 700 KB. A multiple of {@link #PART}. */
    private static final int BATCHES_PER_WRITE = 128 * PART;

    private final SumOfParts sum = new SumOfParts();
    private final BatchBlocks blocks;
    private final LongUnaryOperator keys;
    private final long place;
    private final ByteBuffer end;
    private final List<Handle> parts = new ArrayList<>();
    /** The bytes that have left the buffer. */
    private long flushed;

    /** Where a block lies, and how long it is without its trailer. */
    private record Handle(long place, long length) {
        int bytes() {
            return Varints.size(place) + Varints.size(length);
        }

        void put(ByteBuffer target) {
            Varints.write(target, place);
            Varints.write(target, length);
        }
    }

    private TableEnd(BatchBlocks blocks, LongUnaryOperator keys, long place, long maxBuffered) {
        this.blocks = blocks;
        this.keys = keys;
        this.place = place;
        long count = blocks.next() - blocks.first();
        end = ByteBuffer.allocate(Math.toIntExact((Math.min(count, maxBuffered) + count / PART + 1) * MOST_ENTRY_BYTES
                + (count / PART + 2) * (Integer.BYTES + Block.TRAILER_BYTES)
                + PROPERTIES_BYTES));
    }

    /**
     * The bytes that follow the last byte of a file.
     *
     * @param blocks of the file, at least one
     * @param place where the file ends
     */
    public static ByteBuffer of(BatchBlocks blocks, long place) {
        return of(blocks, LongUnaryOperator.identity(), place);
    }

    /** @param keys maps the number of each block to its key */
    static ByteBuffer of(BatchBlocks blocks, LongUnaryOperator keys, long place) {
        TableEnd table = new TableEnd(blocks, keys, place, Long.MAX_VALUE);
        table.addParts(blocks.first(), blocks.next());
        return table.complete().flip();
    }

    /**
     * Writes the bytes of {@link #of} in order, with a bounded buffer: tiny batches make an index of 10 MB.
     *
     * @return the size of the table
     */
    public static long append(FileChannel file, BatchBlocks blocks, long place) throws IOException {
        TableEnd table = new TableEnd(blocks, LongUnaryOperator.identity(), place, BATCHES_PER_WRITE);
        for (long from = blocks.first(); from < blocks.next(); from += BATCHES_PER_WRITE) {
            table.flush(file);
            table.addParts(from, Math.min(blocks.next(), from + BATCHES_PER_WRITE));
        }
        table.complete();
        table.flush(file);
        return place + table.flushed;
    }

    private void flush(FileChannel file) throws IOException {
        end.flip();
        while (end.hasRemaining()) {
            flushed += file.write(end, place + flushed);
        }
        end.clear();
    }

    private void addParts(long first, long next) {
        for (long from = first; from < next; from += PART) {
            parts.add(part(from, Math.min(next, from + PART)));
        }
    }

    private ByteBuffer complete() {
        Handle index = indexOfParts();
        Handle properties = named(properties(index));
        Handle names = named(Map.of("rocksdb.properties", bytes(properties)));
        int footer = end.position();
        end.put(Block.CHECKSUM);
        names.put(end);
        index.put(end);
        while (end.position() < footer + FORMAT_AT) {
            end.put((byte) 0);
        }
        return end.putInt(Integer.reverseBytes(FORMAT))
                .putLong(Long.reverseBytes(MAGIC))
                .position(footer + FOOTER_BYTES);
    }

    private Handle part(long from, long to) {
        int begin = end.position();
        int[] restarts = new int[(int) (to - from)];
        for (long position = from; position < to; position++) {
            restarts[(int) (position - from)] = end.position() - begin;
            int valueBytes = blocks.valueBytes(position);
            putEntry(position, new Handle(blocks.place(position), BatchBlock.bytes(valueBytes) - Block.TRAILER_BYTES));
        }
        return finish(begin, restarts);
    }

    private Handle indexOfParts() {
        int begin = end.position();
        int[] restarts = new int[parts.size()];
        for (int i = 0; i < restarts.length; i++) {
            restarts[i] = end.position() - begin;
            putEntry(Math.min(blocks.next(), blocks.first() + (i + 1L) * PART) - 1, parts.get(i));
        }
        return finish(begin, restarts);
    }

    /** An entry of an index: the last key of what the handle names. */
    private void putEntry(long position, Handle handle) {
        end.put((byte) 0).put((byte) BatchBlock.KEY_BYTES).put((byte) handle.bytes());
        end.putLong(keys.applyAsLong(position)).putLong(BatchBlock.KEY_END);
        handle.put(end);
    }

    private Handle named(Map<String, byte[]> entries) {
        int begin = end.position();
        int[] restarts = new int[entries.size()];
        int entry = 0;
        for (Map.Entry<String, byte[]> each : new TreeMap<>(entries).entrySet()) {
            restarts[entry++] = end.position() - begin;
            byte[] name = each.getKey().getBytes(StandardCharsets.US_ASCII);
            Varints.write(end, 0);
            Varints.write(end, name.length);
            Varints.write(end, each.getValue().length);
            end.put(name).put(each.getValue());
        }
        return finish(begin, restarts);
    }

    /** Every entry is one that a search may begin with. */
    private Handle finish(int begin, int[] restarts) {
        for (int restart : restarts) {
            end.putInt(Integer.reverseBytes(restart));
        }
        end.putInt(Integer.reverseBytes(restarts.length));
        Handle handle = new Handle(place + flushed + begin, end.position() - begin);
        sum.clear();
        Block.end(end, begin, sum);
        return handle;
    }

    private Map<String, byte[]> properties(Handle index) {
        long count = blocks.next() - blocks.first();
        long valueBytes = 0;
        for (long position = blocks.first(); position < blocks.next(); position++) {
            valueBytes += blocks.valueBytes(position);
        }
        Map<String, byte[]> properties = new TreeMap<>();
        properties.put("rocksdb.block.based.table.index.type", fixed32(INDEX_TYPE));
        properties.put("rocksdb.comparator", "leveldb.BytewiseComparator".getBytes(StandardCharsets.US_ASCII));
        properties.put("rocksdb.data.size", varint(place));
        properties.put("rocksdb.external_sst_file.global_seqno", new byte[Long.BYTES]);
        properties.put("rocksdb.external_sst_file.version", fixed32(2));
        properties.put("rocksdb.index.partitions", varint(parts.size()));
        properties.put("rocksdb.index.size", varint(index.place() + index.length() - place));
        properties.put("rocksdb.num.data.blocks", varint(count));
        properties.put("rocksdb.num.entries", varint(count));
        properties.put("rocksdb.raw.key.size", varint(count * BatchBlock.KEY_BYTES));
        properties.put("rocksdb.raw.value.size", varint(valueBytes));
        properties.put("rocksdb.top-level.index.size", varint(index.length()));
        return properties;
    }

    private static byte[] bytes(Handle handle) {
        ByteBuffer bytes = ByteBuffer.allocate(handle.bytes());
        handle.put(bytes);
        return bytes.array();
    }

    private static byte[] varint(long value) {
        return Varints.write(ByteBuffer.allocate(Varints.size(value)), value).array();
    }

    private static byte[] fixed32(int value) {
        return ByteBuffer.allocate(Integer.BYTES)
                .putInt(Integer.reverseBytes(value))
                .array();
    }
}
