package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.storage.cache.FileRange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Reads tiny batches that lie close together with one system call, for a thread that visits them in file order. The
 * caller checks the bytes, and reads a batch by itself if the window does not supply it. Keeps one file open.
 */
final class ReadWindow implements AutoCloseable {
    static final int MAX_BATCH_BYTES = 1 << 10;

    private static final int WINDOW_BYTES = 16 << 10;

    /** A batch farther from its predecessor is unlikely to have neighbors that repay a window. */
    private static final int MAX_GAP_BYTES = WINDOW_BYTES / 4;

    private final ByteBuffer window = ByteBuffer.allocate(WINDOW_BYTES).limit(0);
    private @Nullable Path file;
    private @Nullable FileChannel channel;
    private long windowStart;
    private long previousEnd;

    /** Fills the buffer with the range and returns true, or leaves the buffer unchanged. */
    boolean read(FileRange range, ByteBuffer target) {
        if (!range.file().equals(file)) {
            close();
            file = range.file();
        }
        long gap = range.from() - previousEnd;
        previousEnd = range.to();
        if (!has(range) && gap >= 0 && gap <= MAX_GAP_BYTES) {
            fill(range);
        }
        // The range of a batch in a table that RocksDB wrote is a longer estimate.
        boolean found = has(range) && range.to() - range.from() == target.remaining();
        if (found) {
            target.put(window.array(), (int) (range.from() - windowStart), target.remaining());
        }
        return found;
    }

    private boolean has(FileRange range) {
        return windowStart <= range.from() && range.to() <= windowStart + window.limit();
    }

    private void fill(FileRange first) {
        windowStart = first.from();
        try {
            channel = channel == null ? FileChannel.open(first.file(), StandardOpenOption.READ) : channel;
            window.limit(Math.max(0, channel.read(window.clear(), windowStart)));
        } catch (IOException e) {
            // The caller's own read shows whether the error affects this batch.
            window.limit(0);
        }
    }

    @Override
    public void close() {
        FileChannel open = channel;
        channel = null;
        window.limit(0);
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
