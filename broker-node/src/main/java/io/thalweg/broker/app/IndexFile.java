package io.thalweg.broker.app;

import io.thalweg.broker.share.IndexSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an {@link IndexSpace} in a memory-mapped file that is deleted when the process ends. The first segment is on
 * the heap, so a broker with few scheduled records needs no file. Used only on the share thread.
 */
final class IndexFile implements IndexSpace.Segments {
    private static final Logger LOG = LoggerFactory.getLogger(IndexFile.class);
    private static final long SEGMENT_BYTES = (long) IndexSpace.MAX_SEGMENT_LONGS * Long.BYTES;

    /** The index leaves the last space of a disk to the logs. */
    private static final long MIN_FREE_BYTES = 256 << 20;

    private final Path directory;
    private @Nullable FileChannel file;
    private int segments;
    private boolean failed;

    IndexFile(Path directory) {
        this.directory = directory;
    }

    @Override
    public @Nullable LongBuffer push() {
        try {
            LongBuffer segment = segments == 0 ? LongBuffer.allocate(IndexSpace.MAX_SEGMENT_LONGS) : map();
            segments++;
            failed = false;
            return segment;
        } catch (IOException e) {
            if (!failed) {
                LOG.warn("Cannot extend the index of scheduled records in {}: {}", directory, e.toString());
            }
            failed = true;
            return null;
        }
    }

    private LongBuffer map() throws IOException {
        if (directory.toFile().getUsableSpace() < MIN_FREE_BYTES) {
            throw new IOException("the disk is almost full");
        }
        FileChannel channel = file != null
                ? file
                : FileChannel.open(
                        directory.resolve("queue-index.tmp"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.DELETE_ON_CLOSE);
        file = channel;
        long start = (segments - 1) * SEGMENT_BYTES;
        // Allocates the blocks now: a write to a mapped hole cannot report a full disk.
        ByteBuffer zeros = ByteBuffer.allocate(256 << 10);
        long written = 0;
        while (written < SEGMENT_BYTES) {
            written += channel.write(zeros.clear(), start + written);
        }
        return channel.map(FileChannel.MapMode.READ_WRITE, start, SEGMENT_BYTES)
                .order(ByteOrder.nativeOrder())
                .asLongBuffer();
    }

    @Override
    public void pop() {
        segments--;
        FileChannel channel = file;
        if (channel == null) {
            return;
        }
        try {
            channel.truncate((segments - 1) * SEGMENT_BYTES);
            if (segments == 1) {
                file = null;
                channel.close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot shrink the index of scheduled records in {}: {}", directory, e.toString());
        }
    }
}
