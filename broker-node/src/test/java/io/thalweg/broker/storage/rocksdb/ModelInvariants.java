package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.record.RecordBatch;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/**
 * The rules that {@link StoreModel} checks between its steps.
 *
 * <p>After a collector pass, the store serves every live batch and has deleted every dead table. After a restart or a
 * kill, it contains all writes, and after a power failure, a prefix that includes the synced ones. After a flipped bit,
 * it serves the original bytes or reports damage, and keeps the batches of earlier writes.
 */
final class ModelInvariants {
    private ModelInvariants() {}

    /** The store has every live batch as it was written, and nothing after the end of a log. */
    static void holdsExactly(LogStore store, List<ModelLog> logs) {
        for (ModelLog log : logs) {
            for (ModelLog.Batch batch : log.batches().values()) {
                assertThat(read(store, log, batch.content()))
                        .isEqualTo(batch.content().bytes());
                assertThat(store.chainAt(log.id(), batch.content().baseOffset()))
                        .hasValue(batch.chainBefore());
            }
            assertThat(store.read(log.id(), log.start(), log.end(), Integer.MAX_VALUE)
                            .batches()
                            .remaining())
                    .isEqualTo(log.sizeBytes());
            assertThat(store.sizeBytes(log.id())).isEqualTo(log.sizeBytes());
            assertThat(store.chainAt(log.id(), log.end())).hasValue(log.chain());
            assertThat(store.read(log.id(), log.end(), Long.MAX_VALUE, 1).isEmpty())
                    .isTrue();
        }
    }

    /** Returns the tables without a live batch, found by reading the index row of every live batch. */
    static List<DataTable> deadTables(Database database, List<ModelLog> logs) {
        List<DataTable> dead = new ArrayList<>(DataTable.list(database.rocks()));
        try (IndexCursor cursor = IndexCursor.over(database)) {
            for (ModelLog log : logs) {
                for (long offset : log.batches().keySet()) {
                    long position = Objects.requireNonNull(cursor.floor(log.id(), offset))
                            .position();
                    dead.removeIf(table -> table.contains(position));
                }
            }
        }
        return dead;
    }

    /** A pass deletes every table that was dead when it began. */
    static void hasDeleted(Database database, List<DataTable> dead) {
        assertThat(DataTable.list(database.rocks()))
                .as("tables after a pass")
                .noneMatch(table -> dead.stream().anyMatch(gone -> gone.first() == table.first()));
    }

    /** The shared list has RocksDB's files. Its levels may be out of date. */
    static void listsWhatRocksDbHas(Database database) {
        database.ingestFullFiles();
        List<DataTable> files = DataTable.list(database.rocks());
        TableList listed = database.tables();
        Function<DataTable, List<Object>> fields =
                table -> List.of(table.first(), table.last(), table.bytes(), table.familyNumber(), table.path());
        assertThat(listed.byFirst().values().stream().map(fields))
                .containsExactlyElementsOf(files.stream().map(fields).toList());
        assertThat(files).hasSize(listed.count()).allMatch(table -> Files.exists(table.path()));
        assertThat(listed.bytes())
                .isEqualTo(files.stream().mapToLong(DataTable::bytes).sum());
    }

    /** A start without damage reports the logs with their positions. */
    static void recoveredExactly(OpenStore opened, List<ModelLog> logs) {
        assertThat(opened.store().journalDamage()).isEmpty();
        assertThat(opened.recovered()).hasSameSizeAs(logs);
        for (int index = 0; index < logs.size(); index++) {
            StoredLog found = opened.recovered().get(index);
            ModelLog log = logs.get(index);
            assertThat(found.damage()).isNull();
            assertThat(found.state().logStart()).isEqualTo(log.start());
            assertThat(found.state().highWatermark()).isEqualTo(log.committed());
            assertThat(found.logEnd()).isEqualTo(log.end());
        }
        holdsExactly(opened.store(), logs);
    }

    /**
     * After a bit of one batch was flipped, every batch is served as it was written or its loss is reported. Batches of
     * earlier writes are never lost, and other logs are affected only if the journal is damaged.
     */
    static void servesNothingAltered(OpenStore opened, List<ModelLog> logs, ModelLog flippedLog, long flippedWrite) {
        boolean journalDamaged = opened.store().journalDamage().isPresent();
        for (int index = 0; index < logs.size(); index++) {
            ModelLog log = logs.get(index);
            boolean truncated = opened.recovered().get(index).damage() != null;
            for (ModelLog.Batch batch : log.batches().values()) {
                boolean mayBeLost = batch.write() >= flippedWrite
                        && (journalDamaged || log.id().equals(flippedLog.id()));
                if (!isServed(opened.store(), log, batch.content(), truncated)) {
                    assertThat(mayBeLost)
                            .as("%s of log %s is lost", batch.content(), log.id())
                            .isTrue();
                }
            }
        }
    }

    private static boolean isServed(LogStore store, ModelLog log, RecordBatch batch, boolean truncated) {
        try {
            ByteBuffer bytes = read(store, log, batch);
            if (truncated && !bytes.hasRemaining()) {
                return false;
            }
            assertThat(bytes).as("%s of log %s", batch, log.id()).isEqualTo(batch.bytes());
            return true;
        } catch (LogDamage reported) {
            return false;
        }
    }

    private static ByteBuffer read(LogStore store, ModelLog log, RecordBatch batch) {
        return store.read(log.id(), batch.baseOffset(), log.end(), 1).batches();
    }
}
