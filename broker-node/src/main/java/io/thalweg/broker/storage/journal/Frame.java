package io.thalweg.broker.storage.journal;

import io.thalweg.broker.record.SumOfParts;
import io.thalweg.broker.record.SummedEnd;
import io.thalweg.broker.storage.table.BatchBlock;
import io.thalweg.broker.storage.table.BatchBlocks;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.zip.CRC32C;

/** The rows of one write, in direct memory that is used again for the next. For one thread. */
public final class Frame {
    private static final int PAGE_BYTES = DirectWrites.PAGE_BYTES;
    private static final int LARGEST = 1 << 30;
    private static final int RESERVED_BATCHES = 16;

    private final byte[] packed = new byte[RowReader.PACKED_HEADER_BYTES + 2 * PackedBytes.MAX_PACKED_BYTES];
    private final CRC32C crc = new CRC32C();
    private final SumOfParts block = new SumOfParts();

    /** Of the payload, as far as {@link #summedUpTo}. */
    private final SumOfParts payload = new SumOfParts();

    private int summedUpTo;
    /** Begins at a page boundary, and has a page more than {@link #bytes}. */
    private ByteBuffer memory;

    /** Where the frame begins in {@link #memory}: at the same offset within a page as in its file. */
    private int skew;

    private ByteBuffer bytes;

    /** Of each batch in a block: where that begins in the frame, and the length of the batch. */
    private int[] batches = new int[2 * RESERVED_BATCHES];

    private int batchCount;
    private long firstPosition;

    /** The batches, by their number in the frame, that need not be in the page cache. */
    private final BitSet uncached = new BitSet();

    /** @param reservedBytes capacity at first; it grows with the largest write */
    public Frame(int reservedBytes) {
        memory = allocate(Math.max(reservedBytes, 2 * FrameHeader.BYTES));
        bytes = view();
        clear();
    }

    private static ByteBuffer allocate(int frameBytes) {
        return ByteBuffer.allocateDirect(frameBytes + 3 * PAGE_BYTES).alignedSlice(PAGE_BYTES);
    }

    private ByteBuffer view() {
        return memory.slice(skew, memory.capacity() - PAGE_BYTES);
    }

    /** Forgets the rows of the write before, and aligns the frame for direct writes at a place of a file. */
    public void clear(long place) {
        skew = (int) (place % PAGE_BYTES);
        bytes = view();
        clear();
    }

    /** Forgets the rows of the write before. */
    public void clear() {
        uncached.clear();
        bytes.clear().position(FrameHeader.BYTES);
        payload.clear();
        summedUpTo = FrameHeader.BYTES;
        batchCount = 0;
    }

    /** Sets a row. */
    public void put(int family, byte[] rowKey, byte[] rowValue) {
        begin(RowKind.PUT, family, rowKey.length, rowValue.length);
        bytes.put(rowKey).put(rowValue);
    }

    /** Sets a row, and stores it without its zeros if it is short. */
    public void putPacked(int family, byte[] rowKey, byte[] rowValue) {
        if (Math.max(rowKey.length, rowValue.length) > PackedBytes.MAX_PLAIN_BYTES) {
            put(family, rowKey, rowValue);
            return;
        }
        packed[0] = RowKind.PUT_PACKED.code();
        packed[1] = (byte) family;
        packed[2] = (byte) rowKey.length;
        packed[3] = (byte) rowValue.length;
        int keyEnd = PackedBytes.pack(rowKey, packed, RowReader.PACKED_HEADER_BYTES);
        int length = PackedBytes.pack(rowValue, packed, keyEnd);
        reserve(length);
        bytes.put(packed, 0, length);
    }

    /** Sets a row; what lies between position and limit is taken, and both are left as they are. */
    public void put(int family, ByteBuffer rowKey, ByteBuffer rowValue) {
        int at = begin(RowKind.PUT, family, rowKey.remaining(), rowValue.remaining());
        bytes.put(at, rowKey, rowKey.position(), rowKey.remaining());
        bytes.put(at + rowKey.remaining(), rowValue, rowValue.position(), rowValue.remaining());
        bytes.position(at + rowKey.remaining() + rowValue.remaining());
    }

    /**
     * Sets a row whose value is a batch, and whose key is its position: one more than that of the batch before it, here
     * or in an earlier frame. What lies between position and limit is taken, and both are left as they are.
     *
     * @param summed what is known of the end of the batch
     */
    public void putBatch(int family, long position, ByteBuffer batch, SummedEnd summed) {
        int length = batch.remaining();
        if (batchCount == 0) {
            firstPosition = position;
        } else if (position != firstPosition + batchCount) {
            throw new IllegalArgumentException(
                    "a batch at " + position + " behind " + batchCount + " from " + firstPosition);
        }
        reserve(RowReader.HEADER_BYTES + BatchBlock.bytes(length));
        beginRow(RowKind.PUT_BATCH, family, Long.BYTES, length);
        if (2 * batchCount == batches.length) {
            batches = Arrays.copyOf(batches, 2 * batches.length);
        }
        batches[2 * batchCount] = bytes.position();
        batches[2 * batchCount + 1] = length;
        batchCount++;
        int at = bytes.position();
        BatchBlock.put(bytes, position, batch, summed, block);
        sumBlock(at, bytes.position() - Integer.BYTES);
    }

    /** Allows the last batch to bypass the page cache. */
    public void markUncached() {
        uncached.set(batchCount - 1);
    }

    /** A range of the frame's bytes. */
    record Range(int from, int to) {}

    /**
     * Returns the ranges that are worth a direct write if the frame is stored at a place of a file: the whole pages of
     * each long run of uncached batches.
     */
    List<Range> uncachedPages(long place) {
        if (uncached.isEmpty() || place % PAGE_BYTES != skew) {
            return List.of();
        }
        List<Range> ranges = new ArrayList<>();
        for (int first = uncached.nextSetBit(0); first >= 0; ) {
            int last = uncached.nextClearBit(first) - 1;
            int from = batches[2 * first] + Math.floorMod(-(skew + batches[2 * first]), PAGE_BYTES);
            int end = batches[2 * last] + batches[2 * last + 1];
            int to = end - (skew + end) % PAGE_BYTES;
            if (to - from >= DirectWrites.MIN_BYTES) {
                ranges.add(new Range(from, to));
            }
            first = uncached.nextSetBit(last + 1);
        }
        return ranges;
    }

    /** The block has a checksum of its own, so its bytes are not summed again for the one of the frame. */
    private void sumBlock(int from, int to) {
        payload.add(bytes, summedUpTo, from);
        payload.add(bytes, from, to, block.value());
        summedUpTo = to;
    }

    /** Removes a row. */
    public void delete(int family, byte[] rowKey) {
        begin(RowKind.DELETE, family, rowKey.length, 0);
        bytes.put(rowKey);
    }

    /** Removes the rows of a range of keys. */
    public void deleteRange(int family, byte[] from, byte[] toExclusive) {
        begin(RowKind.DELETE_RANGE, family, from.length, toExclusive.length);
        bytes.put(from).put(toExclusive);
    }

    /** Bytes of the whole frame so far. */
    public int bytes() {
        return bytes.position();
    }

    /** Whether there are batches, of which the first is not at this position. */
    boolean leavesOut(long position) {
        return batchCount > 0 && firstPosition != position;
    }

    /** Notes where the batches lie in a file that has the frame at a place. */
    void addTo(BatchBlocks blocks, int place) {
        for (int i = 0; i < batchCount; i++) {
            blocks.add(place + batches[2 * i], batches[2 * i + 1]);
        }
    }

    /** The frame as it is stored, from position to limit; more rows would make it another one. */
    ByteBuffer seal(long sequence, long durable, long place) {
        bytes.flip();
        payload.add(bytes, summedUpTo, bytes.limit());
        summedUpTo = bytes.limit();
        // With a wrong sum a replay would take the frame for a damaged one, so every test that writes makes sure.
        assert payload.value() == FrameHeader.crc(bytes, crc, FrameHeader.BYTES, summedUpTo) : "the sum of the payload";
        FrameHeader.seal(bytes, crc, payload.value(), sequence, durable, place);
        return bytes;
    }

    /** Makes room for a row, writes what it begins with, and tells where its key goes. */
    private int begin(RowKind kind, int family, int keyBytes, int valueBytes) {
        reserve((long) RowReader.HEADER_BYTES + keyBytes + valueBytes);
        beginRow(kind, family, keyBytes, valueBytes);
        return bytes.position();
    }

    private void beginRow(RowKind kind, int family, int keyBytes, int valueBytes) {
        bytes.put(kind.code()).put((byte) family).putInt(keyBytes).putInt(valueBytes);
    }

    private void reserve(long more) {
        long needed = bytes.position() + more;
        if (needed <= bytes.capacity()) {
            return;
        }
        if (needed > LARGEST) {
            throw new IllegalStateException("one write of more than " + LARGEST + " bytes");
        }
        memory = allocate((int) Math.min(LARGEST, Math.max(needed, 2L * bytes.capacity())));
        bytes = view().put(bytes.flip());
    }
}
