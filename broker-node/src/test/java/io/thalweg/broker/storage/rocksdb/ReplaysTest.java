package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.ChainHash;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.storage.cache.DiskReads;
import io.thalweg.broker.storage.cache.SimulatedPageCache;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.PerfLevel;
import org.rocksdb.RocksDB;

/** The order of loads, and the batches that they keep for the repeated read. */
@Timeout(60)
final class ReplaysTest {
    private static final int BATCHES = 100;
    private static final int READ_BYTES = 64 << 10;

    private final SimulatedPageCache cache = new SimulatedPageCache(1 << 30);
    private OpenStore opened;
    private TestLog log;

    @BeforeEach
    void fill(@TempDir Path directory) {
        opened = OpenStore.in(directory, OpenStore.SMALL, OpenStore.FORCED, () -> Long.MAX_VALUE, cache);
        log = TestLog.created(opened.store());
        log.valueBytes(100);
        IntStream.range(0, BATCHES).forEach(batch -> log.append(1));
    }

    @AfterEach
    void close() {
        opened.close();
    }

    private LogSlice readCached(long offset, long end) {
        return opened.store().readCached(log.id(), offset, end, READ_BYTES, ByteBuffer::allocate, true);
    }

    private void missAndAwaitLoad() {
        CompletableFuture<Void> loaded = new CompletableFuture<>();
        catchThrowableOfType(NotCached.class, () -> readCached(0, log.end())).whenLoaded(() -> loaded.complete(null));
        loaded.join();
    }

    @Test
    void shouldPlanAndReadAMissBeforeTheQueuedLoadsOfAnotherReader() {
        Queue<Runnable> planners = new ArrayDeque<>();
        Queue<Runnable> reads = new ArrayDeque<>();
        DiskReads disk = new DiskReads(new SimulatedPageCache(0), reads::add, 1, () -> 0);
        log.valueBytes(50_000);
        IntStream.range(0, 10).forEach(batch -> log.append(1));
        try (DataReader data = new DataReader(opened.database(), disk)) {
            Replays replays = new Replays(data.loader(), disk, planners::add, () -> 0, 1 << 20);
            List<Integer> ended = new ArrayList<>();
            for (int number = 0; number <= 100; number++) {
                int own = number;
                NotCached miss = replays.miss(
                        new LogId(own),
                        0,
                        READ_BYTES,
                        (from, bytes) -> {
                            throw new AssertionError("the batches of a miss are looked up again");
                        },
                        List.of(entryAt(BATCHES + (own < 100 ? own % 4 * 2 : 9))));
                miss.awaitedBy(own < 100 ? "replay" : "other");
                miss.whenLoaded(() -> ended.add(own));
            }

            IntStream.range(0, 2).forEach(unused -> planners.remove().run());
            IntStream.range(0, 2).forEach(unused -> reads.remove().run());

            assertThat(ended).containsExactly(0, 100);
        }
    }

    private IndexEntry entryAt(long offset) {
        try (IndexCursor cursor = IndexCursor.over(opened.database())) {
            return Objects.requireNonNull(cursor.floor(log.id(), offset));
        }
    }

    @Test
    void shouldWalkTheIndexOnlyForTheMiss() {
        RocksDB rocks = opened.database().rocks();
        rocks.setPerfLevel(PerfLevel.ENABLE_COUNT);
        rocks.getPerfContext().reset();

        assertThat(opened.store().openFiles(log.id(), 0, BATCHES, READ_BYTES)).isNull();
        LogSlice slice = UncachedStoreTest.fetch(() -> readCached(0, BATCHES));

        assertThat(slice.nextOffset()).isEqualTo(BATCHES);
        assertThat(rocks.getPerfContext().getNextOnMemtableCount()).isBetween(BATCHES - 1L, BATCHES + 5L);
    }

    @Test
    void shouldKeepTwoLoadsOfRunsAheadOfTheReader() {
        log.valueBytes(16_000);
        IntStream.range(0, BATCHES).forEach(batch -> log.append(1));
        opened.store().reclaim(ReclaimControl.UNLIMITED);
        cache.clear();

        UncachedStoreTest.fetch(() -> readCached(BATCHES, log.end()));

        // A load has up to 384 KiB in this store.
        await().until(() -> cache.readBytes() > 550_000);
    }

    @Test
    void shouldNotReturnBatchesThatWereTruncatedAfterTheirLoad() {
        missAndAwaitLoad();
        log.truncate(0, ChainHash.EMPTY);
        log.valueBytes(200);
        RecordBatch replacement = log.append(1);

        LogSlice slice = readCached(0, BATCHES);

        assertThat(slice.batches()).isEqualTo(replacement.bytes());
    }

    @Test
    void shouldKeepToTheBoundsOfTheRepeatedRead() {
        missAndAwaitLoad();
        log.state(10, BATCHES, BATCHES);

        assertThat(readCached(5, BATCHES).isEmpty()).isTrue();
        assertThat(readCached(20, 30))
                .extracting(LogSlice::baseOffset, LogSlice::nextOffset)
                .containsExactly(20L, 30L);
    }

    @Test
    void shouldFindBatchesThatTheCollectorHasMovedAfterTheirLoad() {
        ByteBuffer expected =
                opened.store().read(log.id(), 0, BATCHES, READ_BYTES).batches();
        missAndAwaitLoad();

        opened.store().reclaim(ReclaimControl.UNLIMITED);

        assertThat(opened.tables()).isNotEmpty().allMatch(DataTable::hasRuns);
        assertThat(readCached(0, BATCHES).batches()).isEqualTo(expected);
    }

    @Test
    void shouldFindMovedBatchesBeforeOneThatIsStillInPlace() {
        long firstPosition = entryAt(0).position();
        List<IndexEntry> last = new ArrayList<>();

        opened.store().reclaim(new ReclaimControl() {
            @Override
            public boolean betweenSteps(boolean mayPause) {
                if (last.isEmpty() && !opened.tables().isEmpty()) {
                    assertThat(entryAt(0).position()).isEqualTo(firstPosition);
                    log.append(1);
                    last.add(entryAt(BATCHES));
                    cache.clear();
                    missAndAwaitLoad();
                }
                return true;
            }
        });

        assertThat(opened.tables()).isNotEmpty().allMatch(DataTable::hasRuns);
        assertThat(last).containsExactly(entryAt(BATCHES));
        assertThat(readCached(0, log.end())).isEqualTo(opened.store().read(log.id(), 0, log.end(), READ_BYTES));
    }
}
