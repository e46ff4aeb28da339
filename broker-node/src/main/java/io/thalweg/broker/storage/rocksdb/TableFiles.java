package io.thalweg.broker.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.thalweg.broker.storage.cache.FileRange;
import io.thalweg.broker.storage.journal.Journal;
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
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Reads batches from the files of the tables without RocksDB, which would copy each of them twice more. The reader
 * checks every batch, and so finds a damaged file. Thread-safe.
 */
final class TableFiles implements AutoCloseable {
    /** The batch must be read through RocksDB. */
    static final int UNKNOWN = Journal.TAKEN;

    static final int MAX_OPEN = 32;

    /** Holds the footer, the properties and, unless the batches are tiny, the top level of the index. */
    private static final int END_BYTES = 4 << 10;

    private final RocksDB rocks;
    private final TableFamilies families;
    private final TableList tables;

    @GuardedBy("this")
    private final Map<DataTable, OpenTable> open = new LinkedHashMap<>(MAX_OPEN, 0.75f, true);

    private static final class OpenTable {
        private final FileChannel channel;
        private volatile @Nullable TableIndex index;

        OpenTable(FileChannel channel) {
            this.channel = channel;
        }

        /** Takes no lock, so that a reader of cached batches never waits for the disk behind another one. */
        TableIndex index() throws IOException {
            TableIndex known = index;
            if (known == null) {
                known = new TableIndex(channel);
                index = known;
            }
            return known;
        }
    }

    /** Where a batch starts. */
    record Place(DataTable table, long offset) {}

    /** Part of a table cannot be read, as with a bad sector. That is damage, not a fault of the store. */
    static final class Unreadable extends IOException {
        Unreadable(Path table, IOException cause) {
            super("cannot read " + table + ": " + cause.getMessage(), cause);
        }
    }

    TableFiles(RocksDB rocks, TableFamilies families) {
        this.rocks = rocks;
        this.families = families;
        this.tables = families.tables();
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
            return UNKNOWN;
        }
    }

    private static int read(DataTable table, OpenTable file, long position, ByteBuffer target) throws IOException {

        int bytes = target.remaining();
        try {
            if (table.hasRuns()) {
                BatchBlocks.readAt(file.channel, position - table.first(), bytes, target);
                return bytes;
            }
            BatchBlocks blocks = file.index().blocksAround(position);
            return blocks == null ? UNKNOWN : blocks.read(file.channel, position, target);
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
            return new Place(table, position - table.first());
        }
        BatchBlocks blocks = open(table).index().blocksAround(position);
        return blocks == null ? null : new Place(table, blocks.valuePlace(position));
    }

    /** Returns the end of a batch's table, if {@link #unreadIndexPart} would read that. */
    @Nullable
    FileRange unreadEnd(long position) {
        return hint(
                position,
                table -> open(table).index != null
                        ? null
                        : new FileRange(table.path(), Math.max(0, table.bytes() - END_BYTES), table.bytes()));
    }

    /** Returns the part of a table's index that {@link #rangeOf} would read, if any. */
    @Nullable
    FileRange unreadIndexPart(long position) {
        return hint(position, table -> {
            TableIndex.Entry part = open(table).index().unreadPart(position);
            return part == null ? null : new FileRange(table.path(), part.place(), part.place() + part.length());
        });
    }

    /** Returns the bytes that a read of a batch needs; null if they are not known. */
    @Nullable
    FileRange rangeOf(long position, int length) {
        return hint(position, table -> {
            Place place = placeOf(position);
            return place == null
                    ? estimateRange(table, position, length)
                    : new FileRange(table.path(), place.offset(), place.offset() + length);
        });
    }

    /** RocksDB writes a table when it replays the journal. The size of the earlier rows tells where a block begins. */
    private FileRange estimateRange(DataTable table, long position, int length) {
        try (Slice first = new Slice(DataReader.key(table.first()));
                Slice key = new Slice(DataReader.key(position))) {
            long[] sizes = rocks.getApproximateSizes(
                    families.of(table).handle(), List.of(new Range(first, key)), SizeApproximationFlag.INCLUDE_FILES);
            long from = Math.min(table.bytes(), sizes[0]);
            return new FileRange(
                    table.path(), from, Math.min(table.bytes(), from + RocksOptions.DATA_BLOCK_BYTES + length));
        }
    }

    private interface Lookup {
        @Nullable
        FileRange in(DataTable table) throws IOException;
    }

    private @Nullable FileRange hint(long position, Lookup lookup) {
        DataTable table = find(position);
        try {
            return table == null ? null : lookup.in(table);
        } catch (IOException e) {
            // The read of the batch tells damage from a concurrent change.
            return null;
        }
    }

    @Nullable
    DataTable find(long position) {
        return tables.find(position);
    }

    private synchronized OpenTable open(DataTable table) throws IOException {
        OpenTable known = open.get(table);
        if (known != null && known.channel.isOpen()) {
            return known;
        }
        // RocksDB may still have the file, but nobody would close it again after closeDeleted.
        if (tables.isDeleted(table)) {
            throw new NoSuchFileException(table.path().toString());
        }
        OpenTable file = new OpenTable(FileChannel.open(table.path(), StandardOpenOption.READ));
        open.put(table, file);
        if (open.size() > MAX_OPEN) {
            close(open.remove(open.keySet().iterator().next()));
        }
        return file;
    }

    /** Closes the files of deleted tables, which frees their space. */
    synchronized void closeDeleted() {
        open.keySet().stream().filter(tables::isDeleted).toList().forEach(table -> close(open.remove(table)));
    }

    private static void close(@Nullable OpenTable file) {
        if (file != null) {
            try {
                file.channel.close();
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
    }
}
