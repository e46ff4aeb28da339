package io.thalweg.broker.storage.rocksdb;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads ranges of tables into the page cache, and reports a bad sector. Thread-safe.
 *
 * <p>A transfer to the null device copies nothing, so it is the cheapest way for a cached range. But Linux performs it
 * in steps of 64 KiB, which it takes for a sequential scan, and reads ahead. In a table of the journal, the following
 * bytes belong to other logs, most of which this broker does not lead. A single read of the whole range avoids that, at
 * the cost of a copy. Java cannot ask whether a range is cached, so the loader reads the next ranges of such a table
 * after a transfer was too slow for memory. A wrong guess costs only copies or read-ahead.
 */
final class RangeLoader implements AutoCloseable {
    /** The ranges that are read after a slow transfer. The next transfer shows whether the table is still uncached. */
    static final int READS_AFTER_MISS = 16;

    /** A transfer of cached pages takes less than this, plus the time for its bytes at the rate below. */
    private static final long MAX_CACHED_NANOS = 50_000;

    private static final int MIN_CACHED_BYTES_PER_NANO = 4;

    private static final int SLOTS = 256;
    private static final int SCRATCH_BYTES = 32 << 10;
    private static final int MAX_READ_BYTES = 1 << 20;

    /** The bytes are discarded, so a scattering read puts them all into the same small buffer. */
    private static final ThreadLocal<ByteBuffer> SCRATCH =
            ThreadLocal.withInitial(() -> ByteBuffer.allocateDirect(SCRATCH_BYTES));

    private static final Logger LOG = LoggerFactory.getLogger(RangeLoader.class);

    private final LongSupplier nanoClock;

    /** By the hash of a table's path. */
    private final AtomicIntegerArray readsLeft = new AtomicIntegerArray(SLOTS);

    private volatile @Nullable FileChannel nullDevice;

    RangeLoader(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
    }

    /** Loads a range of a run table, where read-ahead finds the next batches of the same log. */
    void loadSorted(FileChannel file, long from, int bytes) throws IOException {
        transfer(file, from, from + bytes);
    }

    /** Loads a range of a table of the journal. May change the position of the channel. */
    void loadInterleaved(Path table, FileChannel file, long from, int bytes) throws IOException {
        int slot = Math.floorMod(table.hashCode(), SLOTS);
        if (readsLeft.get(slot) > 0 && readsLeft.getAndDecrement(slot) > 0) {
            read(file, from, from + bytes);
            return;
        }
        long start = nanoClock.getAsLong();
        transfer(file, from, from + bytes);
        if (nanoClock.getAsLong() - start > MAX_CACHED_NANOS + bytes / MIN_CACHED_BYTES_PER_NANO) {
            readsLeft.set(slot, READS_AFTER_MISS);
        }
    }

    private static void read(FileChannel file, long from, long to) throws IOException {
        ByteBuffer scratch = SCRATCH.get();
        file.position(from);
        long at = from;
        while (at < to) {
            int bytes = (int) Math.min(MAX_READ_BYTES, to - at);
            ByteBuffer[] parts = new ByteBuffer[(bytes + SCRATCH_BYTES - 1) / SCRATCH_BYTES];
            for (int part = 0; part < parts.length; part++) {
                parts[part] = scratch.slice(0, Math.min(SCRATCH_BYTES, bytes - part * SCRATCH_BYTES));
            }
            at += requireProgress(file.read(parts));
        }
    }

    private void transfer(FileChannel file, long from, long to) throws IOException {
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
