package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.storage.cache.KernelPageCache;
import io.thalweg.broker.storage.journal.DirectWrites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/**
 * The power goes right after space was given back. What the store had forced is there, what it removed is gone, and
 * what was written between the two is lost: every log must still have all of its batches.
 */
class PowerCutAfterReclaimTest {
    private static final int MEBIBYTE = 1 << 20;
    private static final StorageSettings SMALL =
            new StorageSettings(MEBIBYTE, 2, MEBIBYTE, 8 * MEBIBYTE, MEBIBYTE, 8 * MEBIBYTE, 2);
    private static final int BATCHES = 300;
    private static final int SYNCED_START = 100;
    private static final int LATER_START = 290;

    @TempDir
    Path live;

    @TempDir
    Path cut;

    @BeforeEach
    void fillSeveralTables() {
        try (RocksDbLogStore store = RocksDbLogStore.open(live, SMALL, PowerCutAfterReclaimTest::unexpected)) {
            store.recover();
            TestLog log = TestLog.created(store);
            log.valueBytes(64 << 10);
            for (int i = 0; i < BATCHES; i++) {
                log.append(1);
            }
        }
    }

    @Test
    void shouldKeepWhatALogNeedsWhoseStartMovedAfterTheSync() throws RocksDBException {
        cutAfterReclaim(log -> log.state(LATER_START, BATCHES, BATCHES));

        assertWholeFromTheSyncedStart();
    }

    @Test
    void shouldKeepWhatALogNeedsThatWasDeletedAfterTheSync() throws RocksDBException {
        cutAfterReclaim(TestLog::delete);

        assertWholeFromTheSyncedStart();
    }

    /**
     * Copies the journal as the sync left it, and the tables after the removal. Together they are what a power cut
     * leaves only if nothing is flushed between, since a flush syncs the journal again. So RocksDB's threads are
     * paused, and the journal is too large to fill a file.
     */
    private void cutAfterReclaim(Consumer<TestLog> lost) throws RocksDBException {
        TestLog[] log = new TestLog[1];
        Database database = new Database(
                live, StorageSettings.defaults(), DirectWrites.disabled(), PowerCutAfterReclaimTest::unexpected);
        Runnable sync = () -> {
            database.sync();
            pauseBackgroundWork(database);
            copy(DatabaseJournal.folderIn(live), DatabaseJournal.folderIn(cut));
            lost.accept(log[0]);
        };
        try (RocksDbLogStore store = new RocksDbLogStore(
                database,
                SMALL,
                CollectorSettings.DEFAULTS,
                sync,
                database::freeBytes,
                () -> 0,
                new KernelPageCache())) {
            store.recover();
            log[0] = TestLog.existing(store, TestLog.ID);
            log[0].state(SYNCED_START, BATCHES, BATCHES);
            int tables = DataTable.list(database.rocks()).size();
            ReclaimControl untilRemoval = new ReclaimControl() {
                @Override
                public boolean betweenSteps(boolean mayPause) {
                    return DataTable.list(database.rocks()).size() == tables;
                }
            };
            assertThat(store.reclaim(untilRemoval)).as("bytes removed").isPositive();
            copy(live, cut);
            database.rocks().continueBackgroundWork();
        }
    }

    private static void pauseBackgroundWork(Database database) {
        try {
            database.rocks().pauseBackgroundWork();
        } catch (RocksDBException e) {
            throw new AssertionError(e);
        }
    }

    private void assertWholeFromTheSyncedStart() {
        try (RocksDbLogStore store = RocksDbLogStore.open(cut, SMALL, PowerCutAfterReclaimTest::unexpected)) {
            assertThat(store.journalDamage()).isEmpty();
            assertThat(store.recover())
                    .singleElement()
                    .satisfies(log -> assertThat(log.state().logStart()).isEqualTo(SYNCED_START));
            long next = SYNCED_START;
            while (next < BATCHES) {
                LogSlice slice = store.read(TestLog.ID, next, BATCHES, MEBIBYTE);
                assertThat(slice.isEmpty()).isFalse();
                next = slice.nextOffset();
            }
        }
    }

    private static void copy(Path from, Path to) {
        try (Stream<Path> files = Files.list(from)) {
            Files.createDirectories(to);
            for (Path file : files.toList()) {
                Path target = to.resolve(file.getFileName());
                if (Files.isRegularFile(file) && !file.endsWith("LOCK")) {
                    Files.copy(file, target);
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void unexpected(StorageFault fault) {
        throw new AssertionError(fault);
    }
}
