package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** One pass deletes a table without a live batch, wherever it lies, and copies nothing. */
class DeadTablesTest {
    private static final int MEBIBYTE = OpenStore.MEBIBYTE;
    private static final LogId KEPT = new LogId(1);

    @TempDir
    Path directory;

    private OpenStore opened;

    @BeforeEach
    void open() {
        opened = OpenStore.in(directory, OpenStore.SMALL, 0);
    }

    @AfterEach
    void close() {
        opened.close();
    }

    @Test
    void shouldDeleteTheTablesOfADeletedLogBetweenLiveOnes() {
        TestLog kept = TestLog.created(opened.store(), KEPT);
        TestLog deleted = TestLog.created(opened.store());
        fill(kept, 48);
        fill(deleted, 80);
        fill(kept, 48);
        deleted.delete();

        assertThat(opened.store().reclaim()).isGreaterThan(3L * MEBIBYTE);

        assertThat(opened.store().usage().copiedBytes()).isZero();
        close();
        open();
        assertThat(opened.store().journalDamage()).isEmpty();
        assertThat(opened.store().read(KEPT, 0, 96, 8 * MEBIBYTE).nextOffset()).isEqualTo(96);
    }

    @Test
    void shouldDeleteATableInLevelZeroWithoutRewritingIt() throws RocksDBException {
        fill(TestLog.created(opened.store()), 8);
        close();
        open();
        assertThat(opened.tables()).extracting(DataTable::level).containsExactly(0);
        TestLog.existing(opened.store(), TestLog.ID).delete();
        String written = writtenByRocksDb();

        opened.store().reclaim();

        assertThat(opened.tables()).isEmpty();
        assertThat(writtenByRocksDb()).isEqualTo(written);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepATableForOneRecordAtItsEdge(boolean atEnd) {
        TestLog log = TestLog.created(opened.store());
        log.valueBytes(32 << 10);
        for (int i = 0; i < 64; i++) {
            log.append(2);
        }
        opened.database().ingestFullFiles();
        DataTable table = opened.tables().get(1);
        long start = 2 * (atEnd ? table.last() : table.first()) + 1;
        log.state(start, log.end(), log.end());

        opened.store().reclaim();

        assertThat(opened.tables().get(0)).isEqualTo(table);
        assertThat(opened.store().read(log.id(), start, log.end(), 8 * MEBIBYTE).nextOffset())
                .isEqualTo(log.end());
    }

    @Test
    void shouldNotWalkTheIndexInAPass() {
        TestLog kept = TestLog.created(opened.store(), KEPT);
        TestLog deleted = TestLog.created(opened.store());
        for (int i = 0; i < 10_000; i++) {
            kept.append(1);
            if (i == 5_000) {
                fill(deleted, 48);
            }
        }
        fill(kept, 20);
        opened.store().reclaim();
        deleted.delete();
        long walk = keyComparisons(() -> opened.store().outline(KEPT, 0, kept.end(), batch -> true));

        long pass = keyComparisons(() -> assertThat(opened.store().reclaim()).isPositive());

        assertThat(pass).isBetween(1L, walk / 4);
    }

    private long keyComparisons(Runnable action) {
        RocksDB rocks = opened.database().rocks();
        rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
        try {
            rocks.getPerfContext().reset();
            action.run();
            return rocks.getPerfContext().getUserKeyComparisonCount();
        } finally {
            rocks.setPerfLevel(PerfLevel.DISABLE);
        }
    }

    private void fill(TestLog log, int batches) {
        log.valueBytes(64 << 10);
        for (int i = 0; i < batches; i++) {
            log.append(1);
        }
        opened.database().ingestFullFiles();
    }

    private String writtenByRocksDb() throws RocksDBException {
        Database database = opened.database();
        return Objects.requireNonNull(database.rocks()
                .getMapProperty(database.data(), "rocksdb.cfstats")
                .get("compaction.Sum.WriteGB"));
    }
}
