package io.thalweg.broker.storage.rocksdb;

import java.util.ArrayList;
import java.util.List;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.RocksDBException;

/** Deletes dead tables, wherever they lie. That takes no free space. */
final class TableRemover {
    private final Database database;
    private final Runnable sync;
    private boolean owesFlush;

    /** @param sync makes durable what was written */
    TableRemover(Database database, Runnable sync) {
        this.database = database;
        this.sync = sync;
    }

    /**
     * Makes the writes durable that have killed the tables, and then deletes the tables. The caller has decided before:
     * a log start that moves after the flush may be lost with the power, and then its log needs its tables.
     */
    void remove(List<DataTable> dead, Pass pass) {
        dead.stream().filter(table -> table.level() == 0).forEach(this::moveOutOfLevelZero);
        owesFlush = !database.prepareToDeleteTables();
        sync.run();
        pass.step();
        for (Family family : List.of(Family.DATA, Family.RUNS)) {
            delete(
                    family,
                    dead.stream().filter(table -> table.family() == family).toList());
        }
    }

    /**
     * Until its rows are flushed, the journal keeps a second name of a deleted table, and with it the bytes.
     *
     * @return false if that may be so, because the disk has no room for the flush
     */
    boolean finishRemovals() {
        owesFlush = owesFlush && !database.prepareToDeleteTables();
        return !owesFlush;
    }

    /** RocksDB deletes no file in level 0. The table overlaps no other, so it is not copied to change its level. */
    private void moveOutOfLevelZero(DataTable table) {
        try (CompactRangeOptions options = new CompactRangeOptions()) {
            options.setExclusiveManualCompaction(false)
                    .setAllowWriteStall(true)
                    .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kSkip);
            byte[] first = DataReader.key(table.first());
            database.rocks()
                    .compactRange(database.handle(table.family()), first, DataReader.key(table.last()), options);
        } catch (RocksDBException e) {
            throw database.fail("moving a table out of level 0", e);
        }
    }

    /** Deletes only files that lie entirely within the positions of a dead table. */
    private void delete(Family family, List<DataTable> dead) {
        List<byte[]> ranges = new ArrayList<>();
        for (DataTable table : dead) {
            ranges.add(DataReader.key(table.first()));
            ranges.add(DataReader.key(table.last()));
        }
        try {
            if (!ranges.isEmpty()) {
                database.rocks().deleteFilesInRanges(database.handle(family), ranges, true);
            }
        } catch (RocksDBException e) {
            throw database.fail("deleting files", e);
        }
    }
}
