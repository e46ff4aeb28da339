package io.thalweg.broker.storage.table;

import io.thalweg.broker.record.SumOfParts;
import io.thalweg.broker.record.SummedEnd;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Writes a RocksDB table whose values are runs of batches. The position of a byte is the base position of the table
 * plus the byte's place in the file, and the key of a run is the position of its first byte. Not thread-safe.
 */
public final class RunFile implements AutoCloseable {
    private static final int WRITE_BYTES = 1 << 18;

    /** A sync of the journal may have to wait for all unsynced bytes of this file. */
    private static final int MAX_UNSYNCED_BYTES = 1 << 20;

    private final FileChannel channel;
    private final long base;
    private final BatchBlocks blocks = new BatchBlocks(0);
    private final SumOfParts sum = new SumOfParts();
    private ByteBuffer block = ByteBuffer.allocate(0);
    private int bytes;
    private int syncedBytes;

    /** Creates the file, which must not exist. */
    public RunFile(Path path, long base) throws IOException {
        this.channel = FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        this.base = base;
    }

    /** Appends the bytes between position and limit as one run, and returns the position of the first. */
    public long append(ByteBuffer run) throws IOException {
        int blockBytes = Math.toIntExact(BatchBlock.bytes(run.remaining()));
        if (block.capacity() < blockBytes) {
            block = ByteBuffer.allocate(blockBytes);
        }
        blocks.add(bytes, run.remaining());
        long position = keyOf(blocks.next() - 1);
        BatchBlock.put(block.clear(), position, run, SummedEnd.NONE, sum);
        write(block.flip());

        return position;
    }

    private long keyOf(long number) {
        return base + blocks.place(number) + BatchBlock.valueAt(blocks.valueBytes(number));
    }

    private void write(ByteBuffer source) throws IOException {
        int end = source.limit();
        while (source.position() < end) {
            bytes += channel.write(source.limit(Math.min(end, source.position() + WRITE_BYTES)));
            if (bytes - syncedBytes >= MAX_UNSYNCED_BYTES) {
                channel.force(false);
                syncedBytes = bytes;
            }
        }
    }

    /** Returns the size of the file so far. */
    public int bytes() {
        return bytes;
    }

    /** Completes the table, which must have a run, and makes its content durable. */
    public void finish() throws IOException {
        write(TableEnd.of(blocks, this::keyOf, bytes));
        channel.force(true);
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
