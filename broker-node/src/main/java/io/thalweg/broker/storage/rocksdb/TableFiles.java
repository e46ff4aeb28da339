package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.storage.journal.Journal;
import io.thalweg.broker.storage.table.BatchBlock;
import io.thalweg.broker.storage.table.BatchBlocks;
import io.thalweg.broker.storage.table.TableIndex;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDB;

/**
 * Reads batches from the files of the tables without RocksDB, which would copy each of them twice more. The reader
 * checks every batch, and so finds a damaged file. Thread-safe.
 */
final class TableFiles implements AutoCloseable {
    /** The batch must be read through RocksDB. */
    static final int UNKNOWN = Journal.TAKEN;

    static final int MAX_OPEN = 32;

    private final RocksDB rocks;
    private final int maxBlocks;
    private final Object listing = new Object();

    @GuardedBy("this")
    private final Map<Path, OpenTable> open = new LinkedHashMap<>(MAX_OPEN, 0.75f, true);

    /** Tables by their first position. */
    private volatile NavigableMap<Long, DataTable> tables = new TreeMap<>();

    /** @param blocks null for a run table, and for a table that only RocksDB reads */
    private record OpenTable(FileChannel channel, @Nullable BatchBlocks blocks) {}

    /** Where a batch starts. */
    record Place(Path file, long offset) {}

    /** Part of a table cannot be read, as with a bad sector. That is damage, not a fault of the store. */
    static final class Unreadable extends IOException {
        Unreadable(Path table, IOException cause) {
            super("cannot read " + table + ": " + cause.getMessage(), cause);
        }
    }

    /** @param maxBlocks tables of the journal with more batches are left to RocksDB, to bound the memory */
    TableFiles(RocksDB rocks, int maxBlocks) {
        this.rocks = rocks;
        this.maxBlocks = maxBlocks;
    }

    /**
     * Reads as much of a batch as a buffer has room for. In a run table the buffer is filled, so it can take several
     * adjoining batches.
     *
     * @return the length of the batch or the bytes read from a run; or {@link #UNKNOWN}, and the buffer is unchanged
     * @throws Unreadable if the file is open but its bytes cannot be read
     */
    int read(long position, ByteBuffer target) throws IOException {
        DataTable table = find(position);
        if (table == null) {
            return UNKNOWN;
        }
        int begin = target.position();
        try {
            return read(table, open(table), position, target);
        } catch (ClosedChannelException closed) {
            // The file was evicted, or a reader was interrupted, which closes it for all.
            target.position(begin);
            return UNKNOWN;
        } catch (NoSuchFileException deleted) {
            tables = new TreeMap<>();
            return UNKNOWN;
        }
    }

    private static int read(DataTable table, OpenTable file, long position, ByteBuffer target) throws IOException {
        BatchBlocks blocks = file.blocks();
        int bytes = target.remaining();
        try {
            if (table.hasRuns()) {
                BatchBlocks.readAt(file.channel(), position - table.first(), bytes, target);
                return bytes;
            }
            return blocks == null || !blocks.has(position) ? UNKNOWN : blocks.read(file.channel(), position, target);
        } catch (ClosedChannelException e) {
            throw e;
        } catch (IOException e) {
            throw new Unreadable(table.path(), e);
        }
    }

    /** Returns null for a batch that must be read through RocksDB. */
    @Nullable
    Place placeOf(long position) throws IOException {
        DataTable table = find(position);
        if (table == null) {
            return null;
        }
        if (table.hasRuns()) {
            return new Place(table.path(), position - table.first());
        }
        BatchBlocks blocks = open(table).blocks();
        return blocks == null || !blocks.has(position)
                ? null
                : new Place(
                        table.path(), blocks.place(position) + (long) BatchBlock.valueAt(blocks.valueBytes(position)));
    }

    private @Nullable DataTable find(long position) {
        DataTable known = find(tables, position);
        if (known != null) {
            return known;
        }
        // Listing takes long in a large store, so one reader does it for all.
        synchronized (listing) {
            NavigableMap<Long, DataTable> current = tables;
            if (find(current, position) == null) {
                current = new TreeMap<>();
                for (DataTable table : DataTable.list(rocks)) {
                    current.put(table.first(), table);
                }
                tables = current;
            }
            return find(current, position);
        }
    }

    private static @Nullable DataTable find(NavigableMap<Long, DataTable> tables, long position) {
        Map.Entry<Long, DataTable> floor = tables.floorEntry(position);
        return floor == null || !floor.getValue().contains(position) ? null : floor.getValue();
    }

    private synchronized OpenTable open(DataTable table) throws IOException {
        OpenTable known = open.get(table.path());
        if (known != null && known.channel().isOpen()) {
            return known;
        }
        FileChannel channel = FileChannel.open(table.path(), StandardOpenOption.READ);
        OpenTable file;
        try {
            boolean indexed = !table.hasRuns() && table.last() - table.first() < maxBlocks;
            file = new OpenTable(channel, indexed ? TableIndex.read(channel, maxBlocks) : null);
        } catch (ClosedChannelException | RuntimeException e) {
            channel.close();
            throw e;
        } catch (IOException e) {
            channel.close();
            throw new Unreadable(table.path(), e);
        }
        open.put(table.path(), file);
        if (open.size() > MAX_OPEN) {
            Path eldest = open.keySet().iterator().next();
            close(open.remove(eldest));
        }
        return file;
    }

    private static void close(@Nullable OpenTable file) {
        if (file != null) {
            try {
                file.channel().close();
            } catch (IOException e) {
                throw new IllegalStateException("a file that was only read cannot be closed", e);
            }
        }
    }

    /** Closes all files; those that are read afterwards are opened again. */
    @Override
    public synchronized void close() {
        open.values().forEach(TableFiles::close);
        open.clear();
        tables = new TreeMap<>();
    }
}
