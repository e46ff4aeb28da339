package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.storage.cache.PageCache;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps recently read tables open between responses, each with a probe of the page cache. Thread-safe.
 *
 * <p>A handle has one borrower at a time, and concurrent readers of a table get separate handles. An interrupt, which
 * closes a channel, therefore affects no other reader, and no mapping is removed while it is queried. The handle of a
 * deleted table is closed at once if it is idle, and otherwise when it is returned.
 */
final class TableHandles implements AutoCloseable {
    /** Counts idle and borrowed handles. Each has one file descriptor and at most one mapping. */
    static final int MAX_HANDLES = 64;

    private static final Logger LOG = LoggerFactory.getLogger(TableHandles.class);

    private final TableList tables;
    private final BiFunction<Path, FileChannel, PageCache.Probe> probes;

    /** The most recently used first. */
    @GuardedBy("this")
    private final Deque<Handle> idle = new ArrayDeque<>();

    @GuardedBy("this")
    private int borrowed;

    @GuardedBy("this")
    private boolean closed;

    /** An open table. */
    record Handle(DataTable table, FileChannel channel, PageCache.Probe probe) {}

    TableHandles(TableList tables, BiFunction<Path, FileChannel, PageCache.Probe> probes) {
        this.tables = tables;
        this.probes = probes;
    }

    /**
     * Returns a handle that the caller must {@link #release} once.
     *
     * @throws IOException if the table is deleted or cannot be opened, or if all handles are borrowed
     */
    Handle borrow(DataTable table) throws IOException {
        Handle evicted;
        synchronized (this) {
            if (closed || tables.isDeleted(table)) {
                throw new NoSuchFileException(table.path().toString());
            }
            if (borrowed == MAX_HANDLES) {
                throw new IOException("too many files wait to be sent");
            }
            borrowed++;
            Handle known = takeIdle(table);
            if (known != null) {
                return known;
            }
            evicted = borrowed + idle.size() > MAX_HANDLES ? idle.removeLast() : null;
        }
        Handle opened = null;
        try {
            if (evicted != null) {
                close(evicted);
            }
            opened = open(table);
            return opened;
        } finally {
            if (opened == null) {
                countReturned();
            }
        }
    }

    @GuardedBy("this")
    private @Nullable Handle takeIdle(DataTable table) {
        for (Iterator<Handle> handles = idle.iterator(); handles.hasNext(); ) {
            Handle handle = handles.next();
            if (handle.table().equals(table)) {
                handles.remove();
                return handle;
            }
        }
        return null;
    }

    private Handle open(DataTable table) throws IOException {
        Path file = table.path();
        FileChannel channel = FileChannel.open(file, StandardOpenOption.READ);
        return new Handle(table, channel, probes.apply(file, channel));
    }

    /** May wait for the disk, because it frees the space of a deleted table. */
    void release(Handle handle) {
        synchronized (this) {
            if (!closed && handle.channel().isOpen() && !tables.isDeleted(handle.table())) {
                borrowed--;
                idle.addFirst(handle);
                return;
            }
        }
        close(handle);
        countReturned();
    }

    private synchronized void countReturned() {
        borrowed--;
    }

    /** Closes the idle handles of deleted tables, which frees their space. */
    void closeDeleted() {
        closeIdle(tables::isDeleted);
    }

    void closeIdle() {
        closeIdle(table -> true);
    }

    /** Holds no lock while it closes, so that readers do not wait for the disk. */
    private void closeIdle(Predicate<DataTable> unwanted) {
        List<Handle> removed = new ArrayList<>();
        synchronized (this) {
            idle.removeIf(handle -> unwanted.test(handle.table()) && removed.add(handle));
        }
        removed.forEach(TableHandles::close);
    }

    private static void close(Handle handle) {
        handle.probe().close();
        try {
            handle.channel().close();
        } catch (IOException e) {
            LOG.warn("Cannot close {} after reading it", handle.table().path(), e);
        }
    }

    /** Borrowed handles stay usable until they are returned. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        closeIdle();
    }
}
