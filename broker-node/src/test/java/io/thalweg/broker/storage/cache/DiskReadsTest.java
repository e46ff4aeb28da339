package io.thalweg.broker.storage.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The test runs the reads itself, one at a time, and decides how long they take. */
final class DiskReadsTest {
    private static final Path TABLE = Path.of("table");
    private static final int BATCH = 16_000;
    private static final int LOGS = 24;
    private static final int MAX_READS = 16;

    private final SimulatedPageCache cache = new SimulatedPageCache(1 << 30);
    private final BlockingQueue<Runnable> running = new LinkedBlockingQueue<>();
    private final AtomicLong nanos = new AtomicLong();
    private volatile long readMillis;
    private final DiskReads disk =
            new DiskReads(cache, running::add, MAX_READS, () -> nanos.addAndGet(readMillis * 1_000_000));

    private static List<FileRange> batchesOf(int log, int count) {
        return LongStream.range(0, count)
                .map(batch -> (batch * LOGS + log) * (BATCH + 300))
                .mapToObj(place -> new FileRange(TABLE, place, place + BATCH))
                .toList();
    }

    @CanIgnoreReturnValue
    private CompletableFuture<Void> load(List<FileRange> ranges, long position, long reach) {
        return load("reader", false, ranges, position, reach);
    }

    @CanIgnoreReturnValue
    private CompletableFuture<Void> load(
            Object reader, boolean ahead, List<FileRange> ranges, long position, long reach) {
        DiskReads.Request request = disk.offer(ranges, position, reach);
        request.start(reader, ahead);
        return request.done();
    }

    private void run(int reads, boolean syncs) {
        for (int read = 0; read < reads && !running.isEmpty(); read++) {
            if (syncs) {
                disk.sync(() -> {});
            }
            running.remove().run();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4, LOGS})
    void shouldReadTheInterleavedLogsOfATopicInOneScan(int readers) {
        readMillis = 50;
        List<CompletableFuture<Void>> loads = IntStream.range(0, LOGS)
                .mapToObj(log -> load(log % readers, false, batchesOf(log * 7 % LOGS, 64), 0, 0))
                .toList();

        run(Integer.MAX_VALUE, true);

        long bytes = 64L * LOGS * BATCH;
        assertThat(loads).allMatch(CompletableFuture::isDone);
        assertThat(IntStream.range(0, LOGS))
                .allMatch(log -> cache.missing(batchesOf(log, 64)).isEmpty());
        assertThat(cache.reads().size() * 1_000_000L / bytes)
                .as("operations per MB")
                .isLessThanOrEqualTo(12);
        assertThat(cache.readBytes()).isLessThan(bytes * 11 / 10);
    }

    /** The replay is behind the other reader, and near enough to catch up. */
    @ParameterizedTest
    @CsvSource({"false, 2", "true, 8"})
    void shouldServeAReaderBesideAReplayOfManyLogs(boolean ahead, int maxReadsPerBatch) {
        readMillis = 50;
        IntStream.range(0, 1_000)
                .forEach(log -> load("replay", true, List.of(new FileRange(Path.of("" + log), 0, BATCH)), 0, 100));
        int alreadyRunning = running.size();

        CompletableFuture<Void> other = load("other", ahead, batchesOf(0, 10), 50, 100);
        run(alreadyRunning + 10 * maxReadsPerBatch, true);

        assertThat(other).isDone();
    }

    @Test
    void shouldLetAReaderCatchUpWithTheScanOfAnother() {
        readMillis = 50;
        load("ahead", true, batchesOf(0, 400).subList(50, 400), 50, 100);
        int alreadyRunning = running.size();
        CompletableFuture<Void> behind = load("behind", true, batchesOf(1, 50), 0, 100);

        run(alreadyRunning + 60, true);

        assertThat(behind).as("equal turns would take 100 reads").isDone();
    }

    @Test
    void shouldReadRunsInTwoLargestOperationsOnASlowVolumeWithoutSyncs() {
        readMillis = 50;
        load(List.of(new FileRange(TABLE, 0, 200 << 20)), 0, 0);
        run(50, false);
        cache.clear();

        run(100, false);

        assertThat(running).hasSize(2);
        assertThat(cache.reads()).hasSize(100).allMatch(read -> read.bytes() == DiskReads.MAX_READ_BYTES);
    }

    @Test
    void shouldReadOfferedRangesOnlyAlongWithOthers() {
        DiskReads.Request offered = disk.offer(batchesOf(1, 10), 0, 0);
        disk.offer(batchesOf(2, 10), 0, 0).cancel();
        assertThat(running).isEmpty();

        load(batchesOf(0, 10), 0, 0);
        run(10, false);

        assertThat(offered.done()).isDone();
        assertThat(cache.missing(batchesOf(2, 10))).hasSize(10);
    }

    @Test
    void shouldReadOneLogInParallelAndWithoutItsNeighbors() {
        CompletableFuture<Void> load = load(batchesOf(3, 64), 0, 0);

        assertThat(running).hasSize(8);
        run(63, true);
        assertThat(load).isNotDone();
        run(1, true);
        assertThat(load).isDone();
        assertThat(cache.reads()).isEqualTo(batchesOf(3, 64));
    }

    @Test
    void shouldLetReadsQueueOnlyWhileNothingIsSynced() {
        load(List.of(new FileRange(TABLE, 0, 200 << 20)), 0, 0);
        readMillis = 10;

        run(300, false);
        assertThat(running).hasSize(MAX_READS);

        run(100, true);
        assertThat(running).hasSize(2);
        cache.clear();
        run(2, true);
        assertThat(cache.readBytes()).isEqualTo(ReadBudget.MIN_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"100, 0, true", "10, 0, false", "100, 2000, false"})
    void shouldLetAReaderCatchUpWithAnotherUnlessThatIsFarAheadOrHasWaitedLong(
            long reach, long waitedMillis, boolean overtakes) {
        CompletableFuture<Void> ahead = load(batchesOf(0, 100).subList(50, 100), 50, reach);
        nanos.addAndGet(waitedMillis * 1_000_000);
        CompletableFuture<Void> behind = load(batchesOf(1, 50), 0, reach);

        run(60, false);

        assertThat(behind.isDone()).isEqualTo(overtakes).isNotEqualTo(ahead.isDone());
    }

    @ParameterizedTest
    @CsvSource({"15, 100, 100", "0, 10, 15"})
    void shouldHoldReadsBackForSyncsUnlessTheseAreContinuous(long gapMillis, int minHeld, int maxHeld) {
        SyncPriority priority = new SyncPriority(0);
        int held = 0;
        for (int sync = 0; sync < 100; sync++) {
            priority.begin(nanos.addAndGet(gapMillis * 1_000_000));
            held += Long.signum(priority.holdNanos(nanos.get()));
            assertThat(priority.holdNanos(nanos.get() + 50_000_000))
                    .as("if the sync hangs")
                    .isZero();
            priority.end(nanos.addAndGet(5_000_000));
        }

        assertThat(held).isBetween(minHeld, maxHeld);
    }

    @Test
    void shouldNotQueueAWaitingThreadBehindReplays() throws InterruptedException {
        load(batchesOf(0, 1_000), 0, 0);
        FileRange wanted = new FileRange(Path.of("other"), 0, BATCH);
        Thread collector = new Thread(() -> disk.await(List.of(wanted)));
        collector.start();
        await().until(() -> collector.getState() == Thread.State.WAITING);

        run(Integer.MAX_VALUE, true);
        collector.join();

        assertThat(cache.reads().indexOf(wanted)).isBetween(0, MAX_READS);
    }
}
