package io.thalweg.broker.storage.rocksdb;

import java.io.EOFException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes sure that ranges of tables are in the page cache, and reports a bad sector. A transfer to the null device
 * copies nothing, so it is cheap for ranges that are expected to be cached. Thread-safe.
 */
final class RangeLoader implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RangeLoader.class);

    private volatile @Nullable FileChannel nullDevice;

    void load(FileChannel file, long from, long to) throws IOException {
        FileChannel sink = nullDevice;
        if (sink == null || !sink.isOpen()) {
            sink = openNullDevice();
        }
        long at = from;
        while (at < to) {
            at += requireProgress(file.transferTo(at, to - at, sink));
        }
    }

    private static long requireProgress(long bytes) throws EOFException {
        if (bytes <= 0) {
            throw new EOFException("the file ends inside a batch");
        }
        return bytes;
    }

    /** An interrupted reader closes the channel for all. */
    private synchronized FileChannel openNullDevice() throws IOException {
        FileChannel sink = nullDevice;
        if (sink == null || !sink.isOpen()) {
            sink = FileChannel.open(Path.of("/dev/null"), StandardOpenOption.WRITE);
            nullDevice = sink;
        }
        return sink;
    }

    @Override
    public synchronized void close() {
        FileChannel sink = nullDevice;
        try {
            if (sink != null) {
                sink.close();
            }
        } catch (IOException e) {
            LOG.warn("Cannot close the null device", e);
        }
    }
}
