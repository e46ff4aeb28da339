package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.RecordBatch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Batches in runs behave like any others. */
class RunTableTest {
    @TempDir
    Path directory;

    private OpenStore opened;

    @BeforeEach
    void open() {
        opened = OpenStore.in(directory, OpenStore.SMALL, OpenStore.FORCED, () -> Long.MAX_VALUE);
    }

    @AfterEach
    void close() {
        opened.close();
    }

    private List<BatchOutline> outline(TestLog log) {
        List<BatchOutline> batches = new ArrayList<>();
        opened.store().outline(log.id(), 0, Long.MAX_VALUE, batches::add);
        return batches;
    }

    @Test
    void shouldKeepWhatTheIndexKnowsOfEachBatch() throws RocksDBException {
        TestLog log = TestLog.created(opened.store());
        log.appendAt(3, Long.MAX_VALUE);
        log.appendPart();
        log.appendAt(1, 0);
        IntStream.range(0, 1_500).forEach(batch -> log.append(2));
        List<BatchOutline> before = outline(log);

        opened.store().reclaim();

        assertThat(opened.tables()).allMatch(DataTable::hasRuns);
        assertThat(outline(log)).isEqualTo(before);
        opened.database().rocks().verifyChecksum();
    }

    @Test
    void shouldReadARunThroughRocksDbWhenTheReaderIsInterrupted() {
        TestLog log = TestLog.created(opened.store());
        log.append(1);
        RecordBatch second = log.append(1);
        opened.store().reclaim();

        Thread.currentThread().interrupt();
        try {
            assertThat(opened.store().read(log.id(), 1, 2, 1).batches()).isEqualTo(second.bytes());
        } finally {
            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void shouldTruncateInsideARunTwiceInOneWrite() {
        TestLog log = TestLog.created(opened.store());
        IntStream.range(0, 4).forEach(batch -> log.append(1));
        log.valueBytes(99);
        RecordBatch other = log.next(1);
        long chain = other.chainAfter(log.chain());
        log.valueBytes(20);
        IntStream.range(0, 6).forEach(batch -> log.append(1));
        opened.store().reclaim();

        opened.store()
                .write(new LogChanges()
                        .truncate(log.id(), 8)
                        .truncate(log.id(), 4)
                        .append(log.id(), other, chain));
        close();
        open();

        assertThat(outline(log)).extracting(BatchOutline::baseOffset).containsExactly(0L, 1L, 2L, 3L, 4L);
        assertThat(opened.store().read(log.id(), 4, 5, 1).batches()).isEqualTo(other.bytes());
    }

    @Test
    void shouldCutInsideARunWhenRecoveryFindsDamage() throws IOException {
        TestLog log = TestLog.created(opened.store());
        List<RecordBatch> batches =
                IntStream.range(0, 5).mapToObj(batch -> log.append(1)).toList();
        opened.store().reclaim();
        close();
        new CrashImage(directory).flipBit(batches.get(3), 800);

        open();
        close();
        open();

        assertThat(opened.recovered().get(0).logEnd()).isEqualTo(3);
        assertThat(outline(log)).hasSize(3);
    }

    @Test
    void shouldServeReadersWhileTheirBatchesAreCopied() throws Exception {
        TestLog log = TestLog.created(opened.store());
        IntStream.range(0, 200).forEach(batch -> log.append(1));
        AtomicBoolean done = new AtomicBoolean();
        LogStore store = opened.store();
        CompletableFuture<Void> reader = CompletableFuture.runAsync(() -> {
            while (!done.get()) {
                assertThat(store.read(TestLog.ID, 0, 200, 1 << 20).nextOffset()).isEqualTo(200);
            }
        });
        try {
            for (int pass = 0; pass < 30; pass++) {
                log.append(1);
                store.reclaim();
            }
        } finally {
            done.set(true);
        }
        reader.get(20, TimeUnit.SECONDS);
        assertThat(opened.store().usage().copiedBytes()).isGreaterThan(20 * store.sizeBytes(TestLog.ID));
    }

    @Test
    void shouldGiveUpAJobWhoseFileCannotBeWrittenAndTryAgain() throws IOException {
        TestLog log = TestLog.created(opened.store());
        log.append(1);
        Files.createFile(directory.resolve("run.tmp"));

        opened.store().reclaim();
        assertThat(opened.tables()).noneMatch(DataTable::hasRuns);
        opened.store().reclaim();

        assertThat(opened.tables()).singleElement().matches(DataTable::hasRuns);
        assertThat(opened.store().read(log.id(), 0, 1, 1).nextOffset()).isEqualTo(1);
    }
}
