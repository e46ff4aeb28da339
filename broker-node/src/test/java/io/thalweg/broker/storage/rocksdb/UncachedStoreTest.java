package io.thalweg.broker.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.storage.cache.SimulatedPageCache;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Counts the disk operations of a store whose files are not cached. Tables have 1 MiB. */
@Timeout(120)
final class UncachedStoreTest {
    private static final int MEBIBYTE = OpenStore.MEBIBYTE;
    /** A volume with 3,000 operations and 125 MB per second allows 24. */
    private static final int MAX_READS_PER_MEBIBYTE = 16;

    private static final int BUSY = 100;

    private final SimulatedPageCache cache = new SimulatedPageCache(16L * MEBIBYTE);

    @TempDir
    Path directory;

    /** Alternates the batches of some logs, from 0, with those of the busy one. */
    private static void fill(VirtualBroker broker, int rounds, int logs, int bytes, int busyBytes) {
        IntStream.range(0, logs).forEach(log -> broker.create(log, VirtualBroker.FOR_EVER));
        broker.create(BUSY, VirtualBroker.FOR_EVER);
        for (int round = 0; round < rounds; round++) {
            broker.append(round % logs, bytes);
            broker.append(BUSY, busyBytes);
        }
        broker.opened().database().ingestFullFiles();
    }

    private VirtualBroker broker(boolean scrubs) {
        return new VirtualBroker(directory, 1L << 40, null, scrubs, cache);
    }

    private static LogSlice readCached(VirtualBroker broker, int log, long offset) {
        return broker.opened()
                .store()
                .readCached(new LogId(log), offset, Long.MAX_VALUE, MEBIBYTE / 4, ByteBuffer::allocate, true);
    }

    private static LogSlice fetch(VirtualBroker broker, int log, long offset) {
        return fetch(() -> readCached(broker, log, offset));
    }

    /** Reads as a fetch does, which must never miss twice in a row. */
    static LogSlice fetch(Supplier<LogSlice> read) {
        try {
            return read.get();
        } catch (NotCached miss) {
            CompletableFuture<Void> loaded = new CompletableFuture<>();
            miss.whenLoaded(() -> loaded.complete(null));
            loaded.join();
            return read.get();
        }
    }

    static void replay(VirtualBroker broker, int log, long end) {
        for (long offset = 0; offset < end; ) {
            LogSlice slice = fetch(broker, log, offset);
            assertThat(slice.baseOffset()).isEqualTo(offset).isLessThan(slice.nextOffset());
            offset = slice.nextOffset();
        }
    }

    private static ReclaimControl busyLives(Duration time) {
        return new ReclaimControl() {
            @Override
            public Retention retention(LogId log) {
                return log.equals(new LogId(BUSY))
                        ? new Retention(time.toMillis(), Long.MAX_VALUE)
                        : Retention.UNLIMITED;
            }
        };
    }

    private void assertScannedOnce(long bytes) {
        assertThat(cache.readBytes()).isBetween(bytes * 2 / 3, bytes * 11 / 10);
        assertThat((long) cache.reads().size()).isLessThan(MAX_READS_PER_MEBIBYTE * bytes / MEBIBYTE);
    }

    @Test
    void shouldCollectInFileOrder() {
        try (VirtualBroker broker = broker(false)) {
            fill(broker, 1_400, 32, 4_000, 12_000);
            broker.delete(BUSY);

            broker.pass();

            assertThat(broker.usage().copiedBytes()).isGreaterThan(4L * MEBIBYTE);
            assertScannedOnce(broker.producedBytes());
            broker.assertComplete();
        }
    }

    @Test
    void shouldScrubInFileOrder() {
        try (VirtualBroker broker = broker(true)) {
            fill(broker, 200, 16, 10_000, 10_000);

            broker.passes(3);

            assertScannedOnce(broker.usage().scrubbedBytes());
        }
    }

    @Test
    void shouldSeparateQuietLogsFromNewTablesAndLeaveLargeBatches() {
        try (VirtualBroker broker = broker(false)) {
            fill(broker, 400, 4, 200, 16_000);

            broker.opened().store().separate(broker);
            assertThat(broker.copiedPerProduced()).isBetween(0.015, 0.02);
            broker.passes(2);
            cache.clear();
            replay(broker, 0, 100);

            assertThat(cache.reads()).hasSizeBetween(1, 4);
            assertThat(broker.copiedPerProduced()).isLessThan(0.02);
            long copiedBefore = broker.usage().copiedBytes();
            broker.restart();
            broker.passes(2);
            // The restart turns the open journal file into a table, which may have the last quiet batches.
            assertThat(copiedBefore + broker.usage().copiedBytes()).isEqualTo(400 * 301);
            broker.assertComplete();
        }
    }

    @Test
    void shouldExamineNewTablesLessOftenWhileTheyHaveNothingToSeparate() {
        try (VirtualBroker broker = broker(false)) {
            fill(broker, 0, 1, 0, 0);

            assertThat(examinations(broker, 30, false)).isBetween(5, 7);
            assertThat(examinations(broker, 6, true)).isPositive();
            assertThat(examinations(broker, 10, true)).isEqualTo(5);
        }
    }

    /** Writes tables, and counts the calls between them that walk the logs. */
    private static int examinations(VirtualBroker broker, int tables, boolean withQuietLog) {
        Set<Integer> examined = new HashSet<>();
        IntStream.range(0, tables).forEach(table -> {
            for (int batch = 0; batch < 16; batch++) {
                broker.append(BUSY, MEBIBYTE / 16);
                IntStream.range(0, withQuietLog ? 4 : 0).forEach(unused -> broker.append(0, 200));
            }
            broker.opened().database().ingestFullFiles();
            broker.opened().store().separate(new ReclaimControl() {
                @Override
                public boolean betweenSteps(boolean mayPause) {
                    examined.add(table);
                    return true;
                }
            });
        });
        return examined.size();
    }

    @Test
    void shouldSortATableWithManySmallBatchesOnlyWhenIdle() {
        try (VirtualBroker broker = broker(false)) {
            fill(broker, 300, 4, 4_000, 16_000);

            broker.pass();
            assertThat(broker.copiedPerProduced()).isLessThan(0.1);
            broker.pass();

            assertThat(broker.opened().tables()).allMatch(DataTable::hasRuns);
            broker.assertComplete();
        }
    }

    @Test
    void shouldCopySurvivorsEarlyAndLetTheirTablesExpireUnread() {
        ReclaimControl settings = busyLives(Duration.ofSeconds(20));
        try (VirtualBroker broker = broker(false)) {
            fill(broker, 280, 4, 12_000, 16_000);

            broker.opened().store().separate(settings);
            cache.clear();
            broker.opened().store().reclaim(settings);
            broker.append(BUSY, 20_000);
            broker.delete(BUSY);
            broker.opened().store().reclaim(settings);

            assertThat(cache.reads()).isEmpty();
            assertThat(broker.opened().tables()).allMatch(DataTable::hasRuns);
            assertThat(broker.usage().copiedBytes()).isLessThanOrEqualTo(broker.liveBytes());
            broker.assertComplete();
        }
    }

    @Test
    void shouldNotAwaitADistantExpiryOfTablesWithOtherGarbage() {
        ReclaimControl settings = busyLives(Duration.ofDays(7));
        try (VirtualBroker broker = broker(false)) {
            IntStream.of(0, 1, BUSY).forEach(log -> broker.create(log, VirtualBroker.FOR_EVER));
            for (int round = 0; round < 50; round++) {
                broker.append(0, 20_000);
                broker.append(1, 100_000);
                broker.append(BUSY, 380_000);
            }
            broker.opened().store().reclaim(settings);
            assertThat(broker.copiedPerProduced()).isBetween(0.03, 0.05);

            broker.delete(1);
            broker.opened().store().reclaim(settings);

            assertThat(broker.usage().deadBytes()).isLessThan(broker.liveBytes() * 12 / 100 + 2L * MEBIBYTE);
        }
    }

    @Test
    void shouldEraseTheOriginalsOfSeparatedBatches() throws IOException {
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 40, Duration.ofHours(1), false)) {
            fill(broker, 200, 2, 200, 16_000);
            broker.pass();
            assertThat(broker.copiedPerProduced()).isBetween(0.015, 0.02);

            broker.delete(0);
            broker.passAfter(Duration.ofMinutes(30).toMillis());

            assertThat(broker.isOnDisk(0, 5)).isFalse();
            broker.assertComplete();
        }
    }

    /** After a restart, RocksDB has made a table of the open journal file. */
    @ParameterizedTest
    @CsvSource({"30, false", "30, true", "200, false"})
    void shouldServeCachedBatchesWhileTheDiskHangs(int rounds, boolean restarts) {
        try (VirtualBroker broker = broker(false)) {
            fill(broker, rounds, 1, 16_000, 16_000);
            if (restarts) {
                broker.restart();
            }
            long last = rounds - 1L;
            fetch(broker, BUSY, last);
            CompletableFuture<Void> disk = cache.stall();
            try {
                assertThatThrownBy(() -> readCached(broker, 0, 0)).isInstanceOf(NotCached.class);
                assertThatThrownBy(() -> readCached(broker, 0, 0)).isInstanceOf(NotCached.class);
                assertThat(readCached(broker, BUSY, last).nextOffset()).isEqualTo(rounds);
            } finally {
                disk.complete(null);
            }

            replay(broker, 0, rounds);

            assertThat(cache.readBytes()).isGreaterThan(rounds * 16_000L);
            assertThat(cache.reads()).hasSizeLessThan(rounds / 2 + 5);
        }
    }

    @Test
    void shouldLoadAheadOfAReplay() {
        try (VirtualBroker broker = broker(false)) {
            fill(broker, 100, 1, 10, 32_000);

            long first = fetch(broker, BUSY, 0).batches().remaining();

            await().until(() -> cache.readBytes() > 2 * first);
        }
    }

    @Test
    void shouldProgressAndReportDamageAlthoughNothingStaysCached() throws IOException {
        try (VirtualBroker broker = new VirtualBroker(directory, 1L << 40, null, false, new SimulatedPageCache(0))) {
            fill(broker, 100, 1, 16_000, 16_000);
            replay(broker, 0, 100);

            Files.write(broker.opened().tables().get(0).path(), new byte[0]);

            assertThatThrownBy(() -> fetch(broker, BUSY, 0)).isInstanceOf(LogDamage.class);
        }
    }
}
