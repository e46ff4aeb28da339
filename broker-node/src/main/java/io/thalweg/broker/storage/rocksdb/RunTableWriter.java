package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import io.thalweg.broker.storage.table.RunFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;

/**
 * Writes run tables and puts them into use, one after the other. For one thread at a time.
 *
 * <p>The order is: write and force the file, store its list, ingest the file, and point the index at the runs whose
 * batches are still live. A crash in between leaves a file that is replaced, a list that is deleted, or a table whose
 * list is verified.
 */
final class RunTableWriter {
    private static final String FILE = "run.tmp";

    private final Database database;
    private final SerialWriter writer;
    private final Path path;
    private final List<Run> runs = new ArrayList<>();
    private final List<Extent> extents = new ArrayList<>();
    private @Nullable RunFile file;
    private long base;

    /**
     * @param row of the index, which takes less memory than its entries
     * @param lastPosition of the original of the last batch
     */
    private record Run(LogId log, long firstOffset, ByteBuffer row, long lastPosition) {}

    RunTableWriter(Database database, SerialWriter writer) {
        this.database = database;
        this.writer = writer;
        this.path = database.directory().resolve(FILE);
    }

    /** Removes the file that a crash has left, before the database is opened and needs the space. */
    static void removeLeftover(Path directory) {
        try {
            Files.deleteIfExists(directory.resolve(FILE));
        } catch (IOException e) {
            throw Faults.of("cannot remove " + FILE + " in " + directory, e);
        }
    }

    /** Returns the size of the table that is being written. */
    long bytes() {
        return file == null ? 0 : file.bytes();
    }

    /** @param content the consecutive batches of the entries, back to back */
    void append(LogId log, List<IndexEntry> entries, ByteBuffer content) throws IOException {
        RunFile open = file;
        if (open == null) {
            base = nextBase();
            open = new RunFile(path, base);
            file = open;
        }
        long position = open.append(content);
        List<IndexEntry> copies = new ArrayList<>(entries.size());
        for (IndexEntry entry : entries) {
            copies.add(entry.at(position));
            position += entry.length();
        }
        IndexEntry first = entries.get(0);
        IndexEntry last = entries.get(entries.size() - 1);
        runs.add(new Run(log, first.baseOffset(), ByteBuffer.wrap(IndexRow.ofRun(copies)), last.position()));
        ExtentLists.add(extents, Extent.of(log, first).with(Extent.of(log, last)));
    }

    /** Damage to the journal can take the stored counter back, but not the tables. */
    private long nextBase() {
        byte[] key = StateRows.CollectorValue.NEXT_RUN_POSITION.key();
        long stored = StateReader.number(database, key, DataTable.FIRST_RUN_POSITION);
        if (base > 0) {
            return Math.max(stored, base + DataTable.RUN_TABLE_POSITIONS);
        }
        Map.Entry<Long, DataTable> newest = database.tables().byFirst().lastEntry();
        return newest == null ? stored : Math.max(stored, newest.getValue().last() + 1);
    }

    /**
     * Puts the table into use, if it has a run.
     *
     * @param sortedBytes of the whole job
     */
    void finish(Pass pass, long sortedBytes) throws IOException {
        RunFile open = file;
        if (open == null) {
            return;
        }
        open.finish();
        open.close();
        pass.step();
        storeList(sortedBytes);
        pass.step();
        ingest();
        for (Run run : runs) {
            pass.step();
            List<IndexEntry> copies = IndexRow.decode(
                    IndexEntry.key(run.log(), run.firstOffset()), run.row().array());
            writer.redirect(run.log(), copies, run.lastPosition());
        }
        discard();
    }

    private void storeList(long sortedBytes) {
        long next = base + DataTable.RUN_TABLE_POSITIONS;
        long bytes = extents.stream().mapToLong(Extent::bytes).sum();
        writer.writeRows(rows -> {
            rows.put(Family.STATE, StateRows.CollectorValue.NEXT_RUN_POSITION.key(), StateRows.number(next));
            ExtentLists.putPart(rows, base, 1, extents);
            ExtentLists.putHeader(rows, base, new ExtentLists.Header(next - 1, bytes, false, true, sortedBytes, 1));
        });
        database.sync();
    }

    private void ingest() throws IOException {
        try {
            database.ingest(path, base, base + DataTable.RUN_TABLE_POSITIONS - 1);
        } catch (RocksDBException e) {
            // Without hard links RocksDB copies the file, and removes a copy that does not fit.
            if (Faults.isNoSpace(e)) {
                throw new IOException(e);
            }
            throw database.fail("ingesting a table of the collector failed", e);
        }
    }

    /** Removes the temporary file and forgets its runs. */
    void discard() {
        runs.clear();
        extents.clear();
        try {
            if (file != null) {
                file.close();
            }
            file = null;
            Files.deleteIfExists(path);
        } catch (IOException e) {
            throw database.fail("removing " + path + " failed", e);
        }
    }
}
