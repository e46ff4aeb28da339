package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** A flipped bit in a recent journal frame does not cost batches that were already in tables. */
class JournalDamageAfterReclaimTest {
    private static final LogId QUIET = new LogId(1);
    private static final int OLD_BATCHES = 100;
    private static final int MEBIBYTE = OpenStore.MEBIBYTE;

    /** Journal files of 4 MiB, so that the copies and the damaged frame share one. */
    private static final StorageSettings SETTINGS =
            new StorageSettings(MEBIBYTE, 2, 16L * MEBIBYTE, 64L * MEBIBYTE, MEBIBYTE, 16L * MEBIBYTE, 2);

    @TempDir
    Path directory;

    @Test
    void shouldKeepRelocatedBatches() throws IOException, RocksDBException {
        RecordBatch recent;
        try (OpenStore opened = OpenStore.in(directory, SETTINGS)) {
            TestLog quiet = TestLog.created(opened.store(), QUIET);
            TestLog busy = TestLog.created(opened.store());
            fill(opened, quiet, busy);
            recent = busy.append(1);
            busy.state(busy.end(), busy.end(), busy.end());

            long freed = opened.store().reclaim();
            // An idle store would end the journal file.
            busy.append(1);
            freed += opened.store().reclaim();

            assertThat(freed).isPositive();
        }
        new CrashImage(directory).flipBit(recent, RecordBatch.HEADER_BYTES * Byte.SIZE);

        try (OpenStore opened = OpenStore.in(directory, SETTINGS)) {
            assertThat(opened.store().read(QUIET, 0, OLD_BATCHES, MEBIBYTE).nextOffset())
                    .isEqualTo(OLD_BATCHES);
        }
    }

    @Test
    void shouldNotBringBackALogStartWhoseTablesAreDeleted() throws IOException, RocksDBException {
        RecordBatch recent;
        try (OpenStore opened = OpenStore.in(directory, SETTINGS)) {
            TestLog quiet = TestLog.created(opened.store(), QUIET);
            TestLog busy = TestLog.created(opened.store());
            fill(opened, quiet, busy);
            recent = busy.append(1);
            busy.state(busy.end(), busy.end(), busy.end());
            quiet.state(OLD_BATCHES, OLD_BATCHES, OLD_BATCHES);

            assertThat(opened.store().reclaim()).isPositive();
        }
        new CrashImage(directory).flipBit(recent, RecordBatch.HEADER_BYTES * Byte.SIZE);

        try (OpenStore opened = OpenStore.in(directory, SETTINGS)) {
            assertThat(opened.recovered().get(0).state().logStart()).isEqualTo(OLD_BATCHES);
        }
    }

    /** Writes two tables that mix both logs, and flushes their rows. */
    private static void fill(OpenStore opened, TestLog quiet, TestLog busy) throws RocksDBException {
        busy.valueBytes(90_000);
        for (int i = 0; i < OLD_BATCHES; i++) {
            quiet.append(1);
            busy.append(1);
        }
        quiet.state(0, OLD_BATCHES, OLD_BATCHES);
        Database database = opened.database();
        Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .until(() -> database.rocks().getLongProperty(database.data(), "rocksdb.live-sst-files-size")
                        > 7L * MEBIBYTE);
        opened.flush();
    }
}
