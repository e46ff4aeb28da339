package io.thalweg.broker.runtime.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.ChainHash;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.TransactionFixtures;
import io.thalweg.broker.runtime.access.EpochEnd;
import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.storage.folder.UnlinkedFile;
import io.thalweg.broker.tier.BatchSource;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.SegmentLineage;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.SegmentSizes;
import io.thalweg.broker.tier.SegmentWriter;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A log with one record per batch, four batches per block, four blocks per segment and four segments per page. */
final class RemoteReadsTest {
    private static final BatchSeed SEED = new BatchSeed(7, 7, 0);
    private static final PartitionUid UID = new PartitionUid(1);
    private static final TierKeys KEYS = new TierKeys("tier");
    private static final int END = 400;
    private static final long ABORTED = 6;
    private static final long SCHEDULED = 9;
    private static final int BLOCK_BYTES = 4 * batch(0).length();
    private static final long CACHE_BYTES = 24L * BLOCK_BYTES;

    private final MemoryTierStore bucket = new MemoryTierStore();
    private final ArrayDeque<Runnable> loads = new ArrayDeque<>();
    private final ArrayDeque<Runnable> timers = new ArrayDeque<>();
    private long millis = -50_000;
    private int wakeUps;
    private final RemoteLog log = new RemoteLog(UID, "orders-0", SEED, upload(), () -> wakeUps++);
    private final int uploadRequests = bucket.requests();
    private final RemoteReads reads = new RemoteReads(
            new RemotePorts(uid -> new SegmentReader(bucket, KEYS, uid), loads::add, timers::add, () -> millis),
            CACHE_BYTES);

    @Test
    void shouldShareAtMostFourRequestsBetweenTheReadersOfAColdOffset() {
        Refusal.Loading loading = (Refusal.Loading) refusal(read(90));
        assertThat(refusal(read(90))).isEqualTo(loading);
        assertThat(requests()).isZero();

        assertThat(await(() -> read(90)).baseOffset()).isEqualTo(90);

        assertThat(loading.progress()).isCompleted();
        assertThat(requests()).isEqualTo(4).isEqualTo(wakeUps);
    }

    @Test
    void shouldReadAheadOfAReplayAndLoadEachPartOnce() {
        int waits = 0;
        for (long offset = 0; offset < END && waits < END; ) {
            if (read(offset) instanceof Outcome.Found<LogSlice> found) {
                for (RecordBatch batch : RecordBatches.of(found.value().batches())) {
                    assertThat(batch.bytes()).isEqualTo(batch(offset++).bytes());
                }
            } else {
                waits++;
            }
            runLoads();
        }

        assertThat(waits).isLessThanOrEqualTo(2);
        assertThat(requests()).as("blocks, indexes and directories").isEqualTo(100 + 25 + 7);
    }

    @Test
    void shouldServeMoreReadersThanFitIntoTheCacheWithoutLoadingABlockTwice() {
        List<Integer> waiting = new ArrayList<>(IntStream.range(0, 100).boxed().toList());
        for (int round = 0; round < 100; round++) {
            waiting.removeIf(block ->
                    reads.read(log, 4L * block, 4L * block + 4, BLOCK_BYTES, ReadMode.COMMITTED, ByteBuffer::allocate)
                            instanceof Outcome.Found);
            runLoads();
            assertThat(reads.cachedBytes()).isLessThanOrEqualTo(CACHE_BYTES * 5 / 4);
        }

        assertThat(waiting).isEmpty();
        assertThat(requests()).isEqualTo(100 + 25 + 7);
    }

    @Test
    void shouldKeepTheBlocksOfSlowReadersAndTheReadAheadOfAFastOne() {
        long[] slow = {0, 32, 64, 96};
        for (int step = 0; step <= 4; step += 2) {
            for (long start : slow) {
                long offset = start + step;
                await(() -> read(offset));
            }
            advance(1_000);
        }

        int roundTrips = 0;
        for (long offset = 128; offset < END && roundTrips < END; ) {
            if (read(offset) instanceof Outcome.Found<LogSlice> found) {
                offset = found.value().nextOffset();
            } else {
                roundTrips++;
                advance(30);
                runLoads();
            }
        }

        assertThat(roundTrips).as("for 68 blocks and 17 indexes").isLessThanOrEqualTo(30);
        for (long start : slow) {
            assertThat(read(start + 6)).isInstanceOf(Outcome.Found.class);
        }
    }

    @Test
    void shouldDownloadEachBlockOnceForAScanAndRandomReads(@TempDir Path directory) {
        var ports = new DiskCache.Ports(
                () -> new UnlinkedFile(directory.resolve("cache")),
                Runnable::run,
                Runnable::run,
                () -> 1L << 40,
                () -> millis);
        try (var disk = new DiskCache(ports, 1 << 30, null)) {
            reads.spillTo(disk);
            for (int offset : IntStream.concat(IntStream.range(0, END), new Random(1).ints(2_000, 0, END))
                    .toArray()) {
                assertThat(RecordBatches.of(await(() -> read(offset)).batches())
                                .iterator()
                                .next()
                                .bytes())
                        .isEqualTo(batch(offset).bytes());
                advance(10);
            }
        }

        assertThat(requests()).isEqualTo(100 + 25 + 7);
    }

    @Test
    void shouldEvictOtherFinishedBlocksBeforeOneWithScheduledJobs() {
        for (int offset : IntStream.range(0, END).toArray()) {
            await(() -> read(offset));
        }

        assertThat(read(SCHEDULED)).isInstanceOf(Outcome.Found.class);
        assertThat(read(SCHEDULED + 4)).isInstanceOf(Outcome.Refused.class);
    }

    @Test
    void shouldUseTheRoomOfBlocksWhoseReadersHaveLeft() {
        for (int round = 0; round < 4; round++) {
            IntStream.range(16, 46).forEach(block -> reads.offsetForTime(log, 1_000 + 4L * block, 0));
            runLoads();
        }
        assertThat(refusal(settle(() -> read(0)))).isInstanceOf(Refusal.Loading.class);

        int before = requests();
        for (int second = 0; second < LoadCache.PIN_MILLIS / 1_000; second++) {
            assertThat(read(0)).isInstanceOf(Outcome.Refused.class);
            advance(1_000);
            runLoads();
        }

        assertThat(read(0)).isInstanceOf(Outcome.Found.class);
        assertThat(requests() - before).as("the abandoned loads are dropped").isOne();
        advance(RemotePorts.TICK_MILLIS);
        assertThat(timers).as("an idle cache has no timer").isEmpty();
    }

    @Test
    void shouldStopSuspendingRequestsWhileTheBucketHangs() {
        var request = LoadPending.run(() -> LoadPending.check(read(0)), Runnable::run);
        advance(LoadCache.SLOW_MILLIS - 1);
        assertThat(request).isNotDone();

        advance(1);

        assertThat(request).isCompletedWithValueMatching(outcome -> ((Refusal.Loading) refusal(outcome)).slow());
        assertThat(loads).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(ReadMode.class)
    void shouldShowTransactionsAsTheModeRequires(ReadMode mode) {
        List<RecordBatch> batches = new ArrayList<>();
        RecordBatches.of(await(() -> reads.read(log, ABORTED - 1, ABORTED + 1, BLOCK_BYTES, mode, ByteBuffer::allocate))
                        .batches())
                .forEach(batches::add);

        assertThat(batches).extracting(RecordBatch::isControl).containsExactly(false, mode.hidesAborted());
        assertThat(batches).extracting(RecordBatch::leaderEpoch).containsOnly(5L);
        assertThat(batches.get(0).isTransactional()).isEqualTo(!mode.plain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"is missing", "is corrupt", "is down"})
    void shouldReportAFailureAndRecoverFromIt(String problem) {
        String key = KEYS.segment(UID, Objects.requireNonNull(log.root().first()));
        byte[] intact = bucket.get(key);
        switch (problem) {
            case "is missing" -> bucket.delete(key);
            case "is corrupt" -> Objects.requireNonNull(bucket.objects().get(key))[200] ^= 1;
            default -> bucket.setDown(true);
        }

        assertThat(((Refusal.TierUnavailable) refusal(settle(() -> read(0)))).message())
                .contains("orders-0", problem)
                .doesNotContain("trim");
        assertThat(((Refusal.TierUnavailable) refusal(settle(() -> read(0)))).damaged())
                .isEqualTo(!problem.equals("is down"));
        assertThat(reads.damagedReads() == 0).isEqualTo(problem.equals("is down"));

        bucket.objects().put(key, intact);
        bucket.setDown(false);
        advance(LoadCache.RETRY_MILLIS);
        assertThat(await(() -> read(0)).baseOffset()).isZero();
    }

    @Test
    void shouldReadBeforeLostSegmentsAndFindOneThatIsPutBack() {
        List<String> keys = List.copyOf(bucket.objects().keySet());
        byte[] content = bucket.get(keys.get(19));
        keys.subList(18, 25).forEach(bucket::delete);

        for (int offset : IntStream.range(0, 18 * 16).toArray()) {
            assertThat(await(() -> read(offset)).baseOffset()).isEqualTo(offset);
        }
        assertThat(await(() -> reads.offsetForTime(log, 1_280, 0))).hasValue(280);
        assertThat(((Refusal.TierUnavailable) refusal(settle(() -> read(19 * 16)))).message())
                .contains(keys.get(23), "is missing");
        assertThat(bucket.requests(MemoryTierStore.Request.LIST)).isEqualTo(1);

        bucket.put(keys.get(19), content);
        advance(LoadCache.SEARCH_MILLIS);
        assertThat(await(() -> read(19 * 16)).baseOffset()).isEqualTo(19 * 16);
    }

    @Test
    void shouldCountFromTheRootAlone() {
        assertThat(TierEstimates.recordsFrom(log.root(), 0)).isEqualTo(END - 1);
        for (long offset = 16; offset <= END; offset++) {
            assertThat(TierEstimates.recordsFrom(log.root(), offset)).isEqualTo(END - offset);
            assertThat(TierEstimates.bytesFrom(log.root(), offset)).isEqualTo((END - offset) * BLOCK_BYTES / 4);
        }
    }

    @Test
    void shouldAcceptEveryTruePositionAndDetectThoseOfAnotherHistory() {
        for (int offset : IntStream.range(1, END).toArray()) {
            long epoch = epochAt(offset - 1);
            assertThat(await(() -> reads.isOtherHistory(log, offset, epoch))).isFalse();
            assertThat(await(() -> reads.isOtherHistory(log, offset, epoch - 1)))
                    .isTrue();
            assertThat(await(() -> reads.isOtherHistory(log, offset, epoch + 2)))
                    .isTrue();
            await(() -> read(offset));
        }
    }

    @Test
    void shouldFindTheEndOfEveryEpochWithAFewRequests() {
        for (long epoch : IntStream.rangeClosed(4, 44).toArray()) {
            int before = requests();

            assertThat(await(() -> reads.endOfEpoch(log, epoch, END))).isEqualTo(new EpochEnd(epoch, 10 * (epoch - 4)));
            assertThat(requests() - before).isLessThanOrEqualTo(4 * 8);
            advance(LoadCache.PIN_MILLIS);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWaitForTheProducersOnlyForALimitedTime(boolean bucketReturns) {
        List<ProducerRows> results = new ArrayList<>();
        bucket.setDown(true);
        reads.producers(log, results::add);
        runLoads();
        bucket.setDown(!bucketReturns);
        advance(LoadCache.RETRY_MILLIS);
        runLoads();
        assertThat(results).isEmpty();

        advance(bucketReturns ? RemotePorts.TICK_MILLIS : RemoteReads.PRODUCERS_TIMEOUT_MILLIS);

        assertThat(results).hasSize(1);
    }

    @Test
    void shouldFindTheEndOfAnEpochAroundLostSegments() {
        List.copyOf(bucket.objects().keySet()).subList(10, 14).forEach(bucket::delete);

        for (long epoch : IntStream.rangeClosed(4, 44).toArray()) {
            long end = 10 * (epoch - 4);
            assertThat(await(() -> reads.endOfEpoch(log, epoch, END)).offset())
                    .isEqualTo(end >= 160 && end < 224 ? 224 : end);
            advance(LoadCache.PIN_MILLIS);
        }
    }

    /** Reads half of a block. */
    private Outcome<LogSlice> read(long offset) {
        return reads.read(log, offset, END, BLOCK_BYTES / 2, ReadMode.KAFKA_UNCOMMITTED, ByteBuffer::allocate);
    }

    private <T> T await(Supplier<Outcome<T>> read) {
        return settle(read).orElseThrow(refusal -> new IllegalStateException(refusal.toString()));
    }

    private <T> Outcome<T> settle(Supplier<Outcome<T>> read) {
        Outcome<T> outcome = read.get();
        for (int round = 0; round < 4 && outcome instanceof Outcome.Refused; round++) {
            runLoads();
            outcome = read.get();
        }
        return outcome;
    }

    private static Refusal refusal(Outcome<?> outcome) {
        return ((Outcome.Refused<?>) outcome).refusal();
    }

    private void runLoads() {
        while (!loads.isEmpty()) {
            assertThat(loads.size()).isLessThanOrEqualTo(RemoteReads.MAX_LOADS);
            loads.remove().run();
        }
    }

    private void advance(long byMillis) {
        millis += byMillis;
        for (int due = timers.size(); due > 0; due--) {
            timers.remove().run();
        }
    }

    private int requests() {
        return bucket.requests() - uploadRequests;
    }

    private TierRoot upload() {
        LogId id = new LogId(1);
        LogChanges changes = new LogChanges().create(id, SEED);
        long chain = ChainHash.EMPTY;
        for (int offset = 0; offset < END; offset++) {
            RecordBatch batch = batch(offset);
            chain = batch.chainAfter(chain);
            changes.append(id, batch, chain);
        }
        MemoryLogStore store = new MemoryLogStore();
        store.write(changes);
        var sizes = new SegmentSizes(BLOCK_BYTES, 4 * BLOCK_BYTES, 4);
        var writer = new SegmentWriter(
                TierRoot.NONE,
                new SegmentReader(bucket, KEYS, UID),
                0,
                sizes,
                new SegmentLineage(new Random(1)::nextLong).after(null));
        for (long from = 0; from < END; from += 16) {
            writer.add(BatchSource.of(store, id), batch -> batch.baseOffset() == ABORTED, from, END)
                    .send(bucket, KEYS, UID);
        }
        return writer.root(chain);
    }

    /** Changes inside blocks, and between blocks, segments and pages. */
    private static long epochAt(long offset) {
        return 5 + offset / 10;
    }

    private static RecordBatch batch(long offset) {
        BatchBuilder builder =
                new BatchBuilder(SEED).producer(1, 0, offset).add(new byte[0], new byte[4_000], 1_000 + offset);
        RecordBatch batch = TransactionFixtures.transactional(builder.build(), offset + 1);
        batch.stamp(offset, epochAt(offset), offset == SCHEDULED ? -60_000 : 2_000);
        return batch;
    }
}
