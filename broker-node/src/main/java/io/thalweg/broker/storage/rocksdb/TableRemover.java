package io.thalweg.broker.storage.rocksdb;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import org.rocksdb.ColumnFamilyHandle;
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
        dead.stream()
                .collect(Collectors.groupingBy(database.families()::of, LinkedHashMap::new, Collectors.toList()))
                .forEach(this::delete);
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
            ColumnFamilyHandle family = database.families().of(table).handle();
            database.rocks().compactRange(family, first, DataReader.key(table.last()), options);
        } catch (RocksDBException e) {
            throw database.fail("moving a table out of level 0", e);
        }
    }

    private void delete(TableFamily family, List<DataTable> dead) {
        try {
            family.delete(dead);
        } catch (RocksDBException e) {
            throw database.fail("deleting files", e);
        }
    }
}
