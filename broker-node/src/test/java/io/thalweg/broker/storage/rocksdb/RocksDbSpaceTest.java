package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.storage.cache.KernelPageCache;
import io.thalweg.broker.storage.journal.DirectWrites;
import io.thalweg.harness.Slow;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Dead space comes back, live batches stay, and readers do not notice. */
class RocksDbSpaceTest {
    private static final long MEBIBYTE = 1 << 20;
    private static final StorageSettings SMALL =
            new StorageSettings(MEBIBYTE, 2, MEBIBYTE, 8 * MEBIBYTE, MEBIBYTE, 8 * MEBIBYTE, 2);
    private static final LogId QUIET = new LogId(3);
    private static final LogId PINS = new LogId(4);

    @TempDir
    Path folder;

    private Database database;
    private RocksDbLogStore store;

    @BeforeEach
    void open() {
        open(Long.MAX_VALUE);
    }

    private void open(long freeBytes) {
        database = new Database(folder, SMALL, DirectWrites.disabled(), RocksDbSpaceTest::unexpected);
        store = new RocksDbLogStore(
                database,
                SMALL,
                CollectorSettings.DEFAULTS,
                database::sync,
                () -> freeBytes,
                () -> 0,
                new KernelPageCache());
        store.recover();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void shouldGiveSpaceBackBelowTheLogStart() {
        TestLog log = TestLog.created(store);
        log.valueBytes(64 << 10);
        long before = fill(log, 320);

        log.state(log.end() - 10, log.end(), log.end());

        reclaimUntilBelow(before / 2);
        LogSlice rest = store.read(log.id(), log.end() - 10, log.end(), 8 << 20);
        assertThat(rest.nextOffset()).isEqualTo(log.end());
    }

    @Test
    void shouldMoveTheBatchesOfAQuietLogThatPinABusyOne() {
        TestLog quiet = TestLog.created(store, QUIET);
        quiet.append(5);
        TestLog busy = TestLog.created(store);
        busy.valueBytes(64 << 10);
        long before = fill(busy, 320);
        quiet.append(5);

        busy.state(busy.end(), busy.end(), busy.end());

        reclaimUntilBelow(before / 2);
        assertThat(store.read(QUIET, 0, 10, 1 << 20).nextOffset()).isEqualTo(10);
        store.close();
        open();
        assertThat(store.read(QUIET, 0, 10, 1 << 20).nextOffset()).isEqualTo(10);
    }

    @Slow
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepALogWhoseTablesAreCollectedOnANearlyFullDisk(boolean restarts) {
        TestLog quiet = pinDeadFiles();

        for (int call = 0; call < 12; call++) {
            store.reclaim();
            if (restarts) {
                store.close();
                open(4 * MEBIBYTE);
                quiet = continued(quiet);
            }
            quiet.append(1);

            assertWhole(QUIET, 0, quiet.end());
        }
        reclaimUntilBelow(12 * MEBIBYTE);
        assertWhole(QUIET, 0, quiet.end());
    }

    /** Of logs that lie among each other, all are moved again and again, and seldom as a whole. */
    @Test
    void shouldKeepEveryLiveBatchThroughRandomAppendsAndNewLogStarts() {
        store.close();
        open(4 * MEBIBYTE);
        Random random = new Random(1);
        List<TestLog> logs = IntStream.range(0, 3)
                .mapToObj(index -> TestLog.created(store, new LogId(index + 1)))
                .toList();
        logs.forEach(log -> log.valueBytes(64 << 10));
        int[] kept = {12, 20, 2};

        for (int call = 0; call < 30; call++) {
            for (int batch = 0; batch < 40; batch++) {
                logs.get(call > 0 && random.nextInt(20) > 0 ? 2 : random.nextInt(2))
                        .append(1);
            }
            for (int index = 0; index < logs.size(); index++) {
                TestLog log = logs.get(index);
                log.state(Math.max(0, log.end() - kept[index]), log.end(), log.end());
            }
            store.reclaim();

            for (int index = 0; index < logs.size(); index++) {
                TestLog log = logs.get(index);
                assertWhole(log.id(), Math.max(0, log.end() - kept[index]), log.end());
            }
        }
    }

    private TestLog continued(TestLog before) {
        TestLog log = TestLog.existing(store, before.id());
        log.at(before.end(), before.chain());
        return log;
    }

    private void assertWhole(LogId log, long start, long end) {
        assertThat(store.read(log, start, end, 16 << 20).nextOffset()).isEqualTo(end);
    }

    /** Reopens the store, and writes live batches before 20 MiB of dead ones, whose tables a third log pins. */
    private TestLog pinDeadFiles() {
        store.close();
        open(4 * MEBIBYTE);
        TestLog quiet = TestLog.created(store, QUIET);
        TestLog busy = TestLog.created(store);
        quiet.valueBytes(64 << 10);
        busy.valueBytes(64 << 10);
        fill(quiet, 64);
        TestLog pins = TestLog.created(store, PINS);
        for (int i = 0; i < 40; i++) {
            pins.append(1);
            fill(busy, 8);
        }
        busy.state(busy.end(), busy.end(), busy.end());
        database.ingestFullFiles();
        return quiet;
    }

    @Test
    void shouldServeReadersWhileTheLogIsTruncatedAppendedAndReclaimed() throws Exception {
        TestLog log = TestLog.created(store);
        log.append(1);
        log.append(1);
        log.state(0, 2, 2);
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Long> reads = CompletableFuture.supplyAsync(() -> readUntil(done, log.id()));

        for (int round = 0; round < 300; round++) {
            long end = log.end();
            long chain = log.chain();
            log.append(2);
            log.append(1);
            log.truncate(end, chain);
            log.append(1);
        }
        store.reclaim();
        done.set(true);

        assertThat(reads.get(20, TimeUnit.SECONDS)).isPositive();
    }

    private long readUntil(AtomicBoolean done, LogId log) {
        long reads = 0;
        while (!done.get() || reads == 0) {
            LogSlice slice = store.read(log, 0, Long.MAX_VALUE, 1 << 20);
            assertThat(slice.nextOffset()).isGreaterThanOrEqualTo(2);
            reads++;
        }
        return reads;
    }

    /** Appends that many batches of 64 KB and gives the size of the folder. */
    private long fill(TestLog log, int batches) {
        for (int i = 0; i < batches; i++) {
            log.append(1);
        }
        store.sync();
        // Another thread makes tables of the journal's files; the last one is still open.
        long inTables = batches * (64L << 10) - 2 * SMALL.journalSegmentBytes();
        Awaitility.await().atMost(Duration.ofSeconds(20)).until(() -> folderBytes() >= inTables);
        return folderBytes();
    }

    private void reclaimUntilBelow(long bytes) {
        Awaitility.await().atMost(Duration.ofSeconds(20)).untilAsserted(() -> {
            store.reclaim();
            assertThat(folderBytes()).isLessThan(bytes);
        });
    }

    private long folderBytes() {
        File[] files = folder.toFile().listFiles();
        long bytes = 0;
        for (File file : files == null ? new File[0] : files) {
            bytes += file.getName().endsWith(".sst") ? file.length() : 0;
        }
        return bytes;
    }

    private static void unexpected(StorageFault fault) {
        throw new AssertionError(fault);
    }
}
