package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogHead;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.record.ChainHash;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.SparseBatch;
import io.thalweg.broker.storage.cache.DiskReads;
import io.thalweg.broker.storage.cache.KernelPageCache;
import io.thalweg.broker.storage.journal.DirectWrites;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Predicate;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.RocksDBException;

/**
 * Appends a week of batches to the logs of a closed store, in {@link SparseTable}s, with their index rows, extent lists
 * and time marks. The logs take turns, and each batch has one record. The result is a valid store, in which every
 * record can be read. docs/testing.md#a-large-store describes what it does not model.
 */
final class LargeStore {
    private static final long HISTORY_MILLIS = Duration.ofDays(7).toMillis();
    private static final int TABLES_PER_INGESTION = 5_000;
    private static final int ROWS_PER_WRITE = 4_096;

    private final Database database;
    private final Shape shape;
    private final SparseTable layout;
    private final Rows rows;
    private final List<Log> logs = new ArrayList<>();
    private final long firstPosition;

    /** The checksum of each batch, for the chain hashes. Batches are numbered in the order of their positions. */
    private final int[] crcs;

    /**
     * The size of what is added.
     *
     * @param batchesPerTable also the extents of a table, unless there are fewer logs
     * @param endMillis the time of the last batch
     */
    record Shape(int tables, int batchesPerTable, long endMillis, Families families) {}

    /** The column families that get the tables. */
    enum Families {
        /** As below feature level 6. */
        SINGLE,
        BOUNDED
    }

    private static final class Log {
        private final StoredLog stored;
        private final LogHead head;
        private final long epoch;

        /** The running byte count, up to the last table that was written. */
        private long bytes;

        Log(StoredLog stored, LogHead head) {
            this.stored = stored;
            this.head = head;
            epoch = Math.max(1, stored.lastEpoch());
            bytes = head.end().bytes();
        }
    }

    private LargeStore(Database database, StorageSettings settings, Shape shape) {
        this.database = database;
        this.shape = shape;
        layout = new SparseTable((int) settings.journalSegmentBytes(), shape.batchesPerTable());
        rows = new Rows(database, 1 << 20);
        firstPosition = database.counters().nextPosition();
        crcs = new int[Math.multiplyExact(shape.tables(), shape.batchesPerTable())];
    }

    /** Arguments: the directory {@code logs} of a stopped broker, a topic id, tables, batches per table, families. */
    public static void main(String[] args) throws IOException, RocksDBException {
        UUID topic = UUID.fromString(args[1]);
        fill(
                Path.of(args[0]),
                StorageSettings.defaults(),
                new Shape(
                        Integer.parseInt(args[2]),
                        Integer.parseInt(args[3]),
                        System.currentTimeMillis(),
                        Families.valueOf(args[4])),
                log -> log.seed().topicIdHigh() == topic.getMostSignificantBits()
                        && log.seed().topicIdLow() == topic.getLeastSignificantBits());
    }

    /** @param settings determine the size of a table */
    static void fill(Path directory, StorageSettings settings, Shape shape, Predicate<StoredLog> chosen)
            throws IOException, RocksDBException {
        // The start moves the batches of the journal into tables, and the pass lists them.
        try (RocksDbLogStore store = RocksDbLogStore.open(directory, settings, fault -> {})) {
            store.recover();
            store.reclaim(ReclaimControl.UNLIMITED);
        }
        try (Database database = new Database(directory, settings, DirectWrites.disabled(), fault -> {})) {
            database.begin();
            LargeStore bed = new LargeStore(database, settings, shape);
            bed.chooseLogs(chosen);
            bed.addTables();
            for (int log = 0; log < bed.logs.size(); log++) {
                bed.addIndex(log);
            }
            bed.finish();
        }
    }

    private void chooseLogs(Predicate<StoredLog> chosen) {
        Heads heads = new Heads(database);
        try (DataReader data =
                new DataReader(database, new DiskReads(new KernelPageCache(), Runnable::run, 1, () -> 0))) {
            new LogRecovery(database, heads, data)
                    .recover().stream()
                            .filter(chosen)
                            .sorted(Comparator.comparingInt(log -> log.id().partitionUid()))
                            .forEach(log -> logs.add(new Log(log, Objects.requireNonNull(heads.head(log.id())))));
        }
        if (logs.isEmpty() || logs.size() > crcs.length) {
            throw new IllegalArgumentException(crcs.length + " batches cannot fill " + logs.size() + " logs");
        }
    }

    private Log logOf(int batch) {
        return logs.get(batch % logs.size());
    }

    private SparseBatch.Stamp stampOf(int batch) {
        Log log = logOf(batch);
        long millis = shape.endMillis() - HISTORY_MILLIS * (crcs.length - 1 - batch) / crcs.length;
        return new SparseBatch.Stamp(
                log.stored.logEnd() + batch / logs.size(), log.epoch, Math.max(millis, log.stored.lastAppendMillis()));
    }

    private long positionOf(int table) {
        return firstPosition + (long) table * layout.positions();
    }

    /** Ingests many tables at once, because each ingestion rebuilds the file list of its family. */
    private void addTables() throws IOException, RocksDBException {
        int limit = shape.families() == Families.BOUNDED ? TableFamilies.MAX_TABLES : Integer.MAX_VALUE;
        database.families().limitTo(limit);
        try (IngestExternalFileOptions moved = new IngestExternalFileOptions()) {
            moved.setMoveFiles(true);
            for (int table = 0; table < shape.tables(); ) {
                TableFamily family = database.families().withRoom(Family.DATA, Long.MAX_VALUE);
                int room = Math.min(TABLES_PER_INGESTION, limit - family.count());
                List<String> files = new ArrayList<>();
                for (; table < shape.tables() && files.size() < room; table++) {
                    files.add(writeTable(table).toString());
                    addExtents(table);
                }
                database.rocks().ingestExternalFile(family.handle(), files, moved);
                family.list();
            }
        }
    }

    private Path writeTable(int table) throws IOException {
        Path path = database.directory().resolve("sparse-" + table);
        layout.write(path, positionOf(table), (slot, valueBytes, valueSum) -> {
            int batch = table * shape.batchesPerTable() + slot;
            SparseBatch made = SparseBatch.of(logOf(batch).stored.seed(), stampOf(batch), valueBytes, valueSum);
            crcs[batch] = made.crc();
            return made;
        });
        return path;
    }

    private void addExtents(int table) {
        List<Extent> extents = new ArrayList<>();
        for (int slot = 0; slot < shape.batchesPerTable(); slot++) {
            int batch = table * shape.batchesPerTable() + slot;
            Log log = logOf(batch);
            long offset = stampOf(batch).offset();
            Extent extent = new Extent(log.stored.id(), offset, offset + 1, log.bytes, log.bytes + layout.length(slot));
            log.bytes = extent.bytesAfter();
            if (slot < logs.size()) {
                extents.add(extent);
            } else {
                extents.set(slot % logs.size(), extents.get(slot % logs.size()).with(extent));
            }
        }
        ExtentLists.putPart(rows, positionOf(table), 1, extents);
        ExtentLists.putHeader(
                rows,
                positionOf(table),
                new ExtentLists.Header(positionOf(table + 1) - 1, layout.batchBytes(), false, false, 0, 1));
        writeRows();
    }

    /** The logs come in the order of their keys, so that RocksDB does not have to merge the index. */
    private void addIndex(int number) {
        Log log = logs.get(number);
        LogId id = log.stored.id();
        LogHead.Boundary end = log.head.end();
        long markedTo = end.offset();
        for (int batch = number; batch < crcs.length; batch += logs.size()) {
            IndexEntry entry = entryOf(batch, end);
            end = entry.end();
            ByteBuffer value = ByteBuffer.allocate(IndexEntry.VALUE_BYTES);
            entry.writeValue(value);
            rows.put(Family.INDEX, IndexEntry.key(id, entry.baseOffset()), value.array());
            if (end.offset() - markedTo == TimeMarks.BATCHES_PER_MARK || batch + logs.size() >= crcs.length) {
                TimeMarks.put(rows, id, new TimeMarks.Mark(markedTo, end.offset(), entry.maxCreateTimeMillis()));
                markedTo = end.offset();
            }
            if (rows.changes().size() >= ROWS_PER_WRITE) {
                writeRows();
            }
        }
        LogHead old = log.head;
        if (old.lastEpoch() != log.epoch) {
            EpochOffset epoch =
                    new EpochOffset(log.epoch, old.end().offset(), old.end().chain());
            rows.put(Family.STATE, StateRows.epochKey(id, log.epoch), StateRows.epochValue(epoch));
        }
        LogState state = new LogState(old.state().logStart(), end.offset(), end.offset(), log.epoch);
        LogHead head = new LogHead(old.seed(), state, old.base(), end, old.startBytes(), old.epochs(), old.flags());
        rows.put(Family.STATE, StateRows.logKey(id), StateRows.logValue(head));
        writeRows();
    }

    private IndexEntry entryOf(int batch, LogHead.Boundary before) {
        SparseBatch.Stamp stamp = stampOf(batch);
        int slot = batch % shape.batchesPerTable();
        int length = layout.length(slot);
        long chain =
                ChainHash.next(before.chain(), crcs[batch], stamp.offset(), stamp.leaderEpoch(), stamp.timeMillis());
        return new IndexEntry(
                stamp.offset(),
                stamp.offset() + 1,
                positionOf(batch / shape.batchesPerTable()) + 1 + slot,
                length,
                stamp.timeMillis(),
                stamp.timeMillis(),
                false,
                new IndexEntry.Sums(chain, before.bytes() + length));
    }

    private void finish() {
        long next = positionOf(shape.tables());
        StateRows.Counters counters = new StateRows.Counters(database.counters().sequence(), next);
        rows.put(Family.STATE, StateRows.countersKey(), counters.value());
        rows.put(Family.STATE, StateRows.CollectorValue.LISTED_POSITION.key(), StateRows.number(next));
        writeRows();
        database.flushRows();
        database.sync();
    }

    private void writeRows() {
        database.write(rows);
        rows.clear();
    }
}
