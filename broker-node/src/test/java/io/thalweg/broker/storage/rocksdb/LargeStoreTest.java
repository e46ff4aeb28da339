package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.ChainHash;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.RocksDBException;

/** The test bed is a valid store, so that measurements on it do not measure the handling of damage. */
class LargeStoreTest {
    private static final int TABLES = 5;
    private static final int LOGS = 10;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {4, 32})
    void shouldBuildAStoreThatPassesAllChecks(int batchesPerTable) throws IOException, RocksDBException {
        try (OpenStore opened = OpenStore.in(directory, OpenStore.SMALL)) {
            for (int log = 0; log < LOGS; log++) {
                TestLog.created(opened.store(), new LogId(log));
            }
        }

        LargeStore.Shape shape =
                new LargeStore.Shape(TABLES, batchesPerTable, 1_790_000_000_000L, LargeStore.Families.BOUNDED);
        LargeStore.fill(directory, OpenStore.SMALL, shape, log -> true);

        try (OpenStore opened =
                OpenStore.in(directory, OpenStore.SMALL, CollectorSettings.DEFAULTS, () -> Long.MAX_VALUE)) {
            opened.database().rocks().verifyChecksum();
            opened.store().reclaim(ReclaimControl.UNLIMITED);
            assertThat(opened.tables()).hasSize(TABLES);
            assertThat(opened.store().usage().liveBytes()).isGreaterThan(TABLES * 1_000_000);
            assertThat(opened.store().usage().scrubbedBytes()).isPositive();
            assertThat(opened.store().usage().copiedBytes()).isZero();
            assertThat(opened.recovered()).hasSize(LOGS).allSatisfy(log -> assertComplete(opened, log));
        }
    }

    private static void assertComplete(OpenStore opened, StoredLog log) {
        LogSlice slice = opened.store().read(log.id(), 0, log.logEnd(), Integer.MAX_VALUE);
        long chain = ChainHash.EMPTY;
        for (RecordBatch batch : RecordBatches.of(slice.batches())) {
            chain = batch.chainAfter(chain);
        }
        assertThat(log.damage()).isNull();
        assertThat(slice.nextOffset()).isPositive().isEqualTo(log.logEnd());
        assertThat(chain).isEqualTo(log.chain());
    }
}
