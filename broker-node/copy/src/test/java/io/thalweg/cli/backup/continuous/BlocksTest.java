package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.cli.backup.BlockRun;
import io.thalweg.cli.backup.Blocks;
import io.thalweg.cli.backup.CutReads;
import io.thalweg.cli.backup.Piece;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.cli.backup.StoredCuts;
import java.lang.management.ManagementFactory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The continuous backup of large logs that are not in the tier. A piece has one or two batches, and a block eight. */
final class BlocksTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();
    private static final int BLOCK_BATCHES = 8;
    private static final int PACK_BYTES = 2 * BLOCK_BATCHES * ModelLog.BATCH_BYTES;

    /** A cluster with one log. */
    private static final class Backup {
        final ModelCluster cluster;
        final ModelBucket bucket;
        final ModelLog log;
        CutWriter writer;

        Backup(long keepMillis, long maxStateBytes) {
            this(settings(keepMillis, maxStateBytes, 2 * PACK_BYTES));
        }

        Backup(CutSettings settings) {
            cluster = new ModelCluster(settings, new Random(1));
            cluster.create("t", 1, true);
            bucket = cluster.bucket;
            log = cluster.logs.values().iterator().next();
            writer = cluster.writer();
        }

        void run(int cuts, int batchesPerCut) throws InterruptedException {
            for (int cut = 0; cut < cuts; cut++) {
                for (int batch = 0; batch < batchesPerCut; batch++) {
                    log.append(log.end, ++cluster.values, null);
                }
                cluster.cycle(writer);
            }
        }

        StoredCut.Tail tail() {
            return requireNonNull(cluster.newest().tails().get(log.name));
        }

        CutReads reads() {
            return new CutReads(cluster.cuts, cluster.newest(), log.name);
        }

        List<String> blocks() {
            return bucket.keys(cluster.cuts.blocks().prefix());
        }

        void assertRestorable() {
            StoredCut cut = cluster.newest();
            assertThat(cluster.restore(cut, cut.manifest().logs().get(0))).isEqualTo(log.survivors());
        }
    }

    private static CutSettings settings(long keepMillis, long maxStateBytes, long maxPackedBytes) {
        return new CutSettings(keepMillis, DAY_MILLIS, PACK_BYTES, 1, maxStateBytes, maxPackedBytes, 3 * DAY_MILLIS);
    }

    /** Of 20 cuts with the same load, the first of them by a new writer. */
    private record Cost(long cutBytes, long dataBytes, long puts, long gets, long lists, long allocatedBytes) {}

    private static Cost cost(int storedBatches) throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        backup.run(1, storedBatches);
        backup.run(10, 0);
        backup.writer = backup.cluster.writer();
        ModelBucket bucket = backup.bucket;
        bucket.counts.clear();
        long before = THREADS.getCurrentThreadAllocatedBytes();
        backup.run(20, 20);
        return new Cost(
                bucket.count("cut bytes"),
                bucket.count("pack bytes") + bucket.count("block bytes"),
                bucket.count("PUT"),
                bucket.count("GET"),
                bucket.count("LIST"),
                THREADS.getCurrentThreadAllocatedBytes() - before);
    }

    @Test
    void shouldDoTheSameWorkPerCutForAHundredTimesTheUntieredData() throws InterruptedException {
        cost(400);
        Cost small = cost(400);
        Cost large = cost(40_000);

        String both = small + " and " + large;
        assertThat(large.cutBytes()).as(both).isLessThan(small.cutBytes() * 11 / 10);
        assertThat(large.dataBytes()).as(both).isLessThanOrEqualTo(small.dataBytes());
        assertThat(large.puts() + large.gets()).as(both).isLessThanOrEqualTo(small.puts() + small.gets());
        // The new writer lists all 5,000 blocks once. That is also the difference in allocation.
        assertThat(large.lists()).as(both).isLessThanOrEqualTo(small.lists() + 5_000 / 1_000);
        assertThat(large.allocatedBytes()).as(both).isLessThan(3 * small.allocatedBytes());
    }

    @Test
    void shouldStoreAFirstCopyOnceAndWithASmallIndex() throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 16 << 10);
        backup.run(1, 4_000);
        backup.run(3, 0);

        assertThat(backup.bucket.count("pack bytes") + backup.bucket.count("block bytes"))
                .isLessThan(4_100 * ModelLog.BATCH_BYTES + 4_100 / BLOCK_BATCHES * Blocks.HEADER_BYTES);
        assertThat(backup.reads().bytes()).isEqualTo(4_000 * ModelLog.BATCH_BYTES);
        assertThat(backup.writer.warning()).isEmpty();
        backup.assertRestorable();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldReadACutWithBlocksInEitherFormat(int format) throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        backup.run(1, 100);
        String key = backup.cluster.cuts.cutPrefix()
                + backup.cluster.newest().manifest().id();
        ByteBuffer cut = ByteBuffer.wrap(backup.bucket.get(key));
        assertThat(cut.getInt(Integer.BYTES)).isEqualTo(3);

        var crc = new CRC32C();
        crc.update(cut.putInt(Integer.BYTES, format).slice(Integer.BYTES, cut.limit() - Integer.BYTES));
        backup.bucket.put(key, cut.putInt(0, (int) crc.getValue()).array());

        assertThat(backup.tail().runs()).isNotEmpty();
        backup.assertRestorable();
    }

    @Test
    void shouldUseNoBlocksForSmallTails() throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        backup.run(3, 10);

        assertThat(backup.blocks()).isEmpty();
    }

    @Test
    void shouldWarnAndStopWithoutBlocksAndContinueIncrementallyWithThem() throws InterruptedException {
        var backup = new Backup(settings(DAY_MILLIS, 256 * 800, 1 << 30));
        backup.run(1, 900);
        assertThat(backup.writer.warning()).isEmpty();
        backup.run(1, 300);
        assertThat(backup.writer.warning().orElseThrow()).contains("60%", "heap");
        backup.run(1, 810);
        assertThatThrownBy(backup.writer::write).hasMessageContainingAll("partition t/0", "heap");
        assertThat(backup.blocks()).isEmpty();

        backup.writer = backup.cluster.writer(settings(DAY_MILLIS, 256 * 1_000, 2 * PACK_BYTES));
        backup.bucket.counts.clear();
        backup.run(1, 100);
        assertThat(backup.bucket.count("block bytes")).isLessThan(600 * ModelLog.BATCH_BYTES);
        backup.assertRestorable();
        backup.run(30, 5);

        assertThat(backup.writer.warning()).isEmpty();
        assertThat(backup.tail().pieces()).hasSizeLessThan(2 * BLOCK_BATCHES);
        assertThat(backup.tail().runs()).hasSizeLessThanOrEqualTo(2);
        backup.assertRestorable();
    }

    @Test
    void shouldKeepOneRunAndFewExclusionsUnderTransactionsThatAbort() throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        backup.run(1, 100);
        backup.run(2, 0);
        int runs = backup.tail().runs().size();
        for (int round = 0; round < 50; round++) {
            var transaction = new ModelLog.Transaction(round + 1);
            backup.cluster.open.add(transaction);
            IntStream.rangeClosed(0, round % 12)
                    .forEach(key -> backup.log.append(key, ++backup.cluster.values, transaction));
            backup.run(1, round % 3 == 0 ? 0 : 3 * BLOCK_BATCHES);
            backup.assertRestorable();
            backup.cluster.open.clear();
            transaction.open = false;
            transaction.aborted = true;
        }
        backup.run(1, 1);

        assertThat(backup.tail().runs()).hasSize(runs);
        assertThat(backup.tail().exclusions()).hasSizeLessThan(2);
        backup.assertRestorable();
    }

    @Test
    void shouldReplaceTheBlocksOfACleanedLogOverSeveralCutsWithOneRun() throws InterruptedException {
        var backup = new Backup(0, 1 << 30);
        backup.run(1, 1_000);
        backup.run(2, 0);
        for (int key = 0; key < 1_000; key += 50) {
            backup.log.append((long) key * ModelLog.BATCH_OFFSETS, ++backup.cluster.values, null);
        }
        backup.log.clean(backup.cluster.nowMillis, ModelCluster.DELETE_RETENTION_MILLIS);
        for (int cut = 0; cut < 20; cut++) {
            backup.run(1, 0);
            assertThat(backup.reads().from(0, null).stream().map(ModelLog.Row::of))
                    .doesNotHaveDuplicates()
                    .containsAll(backup.log.survivors());
        }

        backup.assertRestorable();
        assertThat(backup.tail().runs()).hasSize(1);
        assertThat(backup.blocks()).hasSizeLessThan(1_000 / BLOCK_BATCHES + 20);
    }

    @Test
    void shouldDeleteTheCleanedBlocksOfALogWhileOtherLogsExhaustTheBudget() throws InterruptedException {
        var backup = new Backup(0, 1 << 30);
        ModelCluster cluster = backup.cluster;
        cluster.create("events", 20, false);
        List<ModelLog> others =
                cluster.logs.values().stream().filter(log -> !log.compacted).toList();
        others.forEach(log -> IntStream.range(0, 200).forEach(key -> log.append(key, ++cluster.values, null)));
        IntStream.range(0, 200).forEach(key -> backup.log.append(key % 5, ++cluster.values, null));
        backup.run(3, 0);
        BlockRun old = backup.tail().runs().get(backup.tail().runs().size() - 1);
        String cleaned = cluster.cuts.blocks().key(old.name(), old.first().number());
        backup.log.clean(cluster.nowMillis, ModelCluster.DELETE_RETENTION_MILLIS);
        // The run continues beyond the cleaned part, so only a trim frees its blocks.
        IntStream.range(0, 20).forEach(key -> backup.log.append(key, ++cluster.values, null));

        for (int cut = 0; cut < 20; cut++) {
            long start = ((long) cut * BLOCK_BATCHES + 1) * ModelLog.BATCH_OFFSETS;
            others.forEach(log -> cluster.expire(log, start));
            backup.run(1, 0);
        }

        assertThat(backup.tail().runs()).anyMatch(run -> run.name().equals(old.name()));
        assertThat(backup.blocks()).doesNotContain(cleaned);
    }

    @Test
    void shouldMergeTheRunsOfManyWriters() throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        for (int term = 0; term < 150; term++) {
            backup.writer = backup.cluster.writer();
            backup.run(2, 10);
            backup.run(term % 10 == 0 ? 20 : 0, 0);
        }

        assertThat(backup.tail().runs()).hasSizeLessThan(24);
        assertThat(backup.bucket.count("block bytes")).isLessThan(5L * 150 * 20 * ModelLog.BATCH_BYTES);
        backup.assertRestorable();
    }

    @Test
    void shouldTrimARunToAnyRangeOfOffsets() {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        StoredCuts cuts = backup.cluster.cuts;
        var packs = new PackWriter(cuts, PACK_BYTES, () -> 0, backup.cluster.random::nextLong);
        var blocks = new BlockWriter(cuts.blocks(), PACK_BYTES / 2, packs::newName);
        IntStream.range(0, 6).forEach(key -> backup.log.append(key, 1, null));
        int step = ModelLog.BATCH_OFFSETS;
        for (long from = 0; from < backup.log.end; from += step) {
            for (long to = from + step; to <= backup.log.end; to += step) {
                var store = new TailStore(packs, blocks);
                for (long offset = 0; offset < backup.log.end; offset += 2L * step) {
                    var batches =
                            backup.log.read(offset, 2 * ModelLog.BATCH_BYTES).batches();
                    store.addBlock(new TailReader.Content(batches, offset, offset + 2L * step, 0));
                }
                store.pieces().remove(0, from);
                store.pieces().remove(to, Long.MAX_VALUE);

                assertThat(store.trimRuns()).isTrue();

                assertThat(store.pieces().runs()).allMatch(run -> blocks.isOpen(run) == (run.to() == backup.log.end));
                assertThat(store.pieces().runs().stream()
                                        .mapToLong(BlockRun::bytes)
                                        .sum()
                                + store.pieces().bytesAfter(-1))
                        .isEqualTo((to - from) / step * ModelLog.BATCH_BYTES);
            }
        }
    }

    @Test
    void shouldDeleteExactlyTheRecordsBelowTheLogStart() throws InterruptedException {
        var backup = new Backup(0, 1 << 30);
        backup.run(1, 20_000);
        backup.cluster.expire(backup.log, 9_003 * ModelLog.BATCH_OFFSETS);
        backup.run(1, 0);
        backup.assertRestorable();
        backup.run(3, 0);

        long blockBytes = backup.blocks().stream()
                .mapToLong(key -> backup.bucket.get(key).length - Blocks.HEADER_BYTES)
                .sum();
        assertThat(blockBytes
                        + backup.tail().pieces().stream()
                                .mapToLong(Piece::length)
                                .sum())
                .isEqualTo((20_000 - 9_003) * ModelLog.BATCH_BYTES);
        assertThat(backup.reads().missingBlock()).isEmpty();
        backup.assertRestorable();
    }

    @Test
    void shouldKeepTheBlocksOfACutWhoseRivalHasDroppedThem() throws InterruptedException {
        var backup = new Backup(10 * ModelCluster.INTERVAL_MILLIS, 1 << 30);
        ModelCluster cluster = backup.cluster;
        backup.run(1, 400);
        cluster.expire(backup.log, 200 * ModelLog.BATCH_OFFSETS);
        backup.run(1, 0);
        // This writer has trimmed the run, and stores a cut that it cannot commit.
        cluster.nowMillis += 4 * ModelCluster.INTERVAL_MILLIS;
        int cuts = cluster.cuts.listFrom(0).size();
        cluster.fault = () -> cluster.cuts.listFrom(0).size() > cuts;
        assertThatThrownBy(backup.writer::write).hasMessageContaining("simulated");
        cluster.fault = () -> false;
        backup.writer = cluster.writer();

        for (int cut = 0; cut < 20; cut++) {
            backup.run(1, 0);
            StoredCut oldest = cluster.cuts.read(cluster.cuts.ids().get(0));
            assertThat(new CutReads(cluster.cuts, oldest, backup.log.name).missingBlock())
                    .isEmpty();
        }
    }

    @Test
    void shouldResumeARestoreWithFewRequests() throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        backup.run(1, 8_000);
        CutReads reads = backup.reads();
        backup.bucket.counts.clear();

        assertThat(reads.from(7_990 * ModelLog.BATCH_OFFSETS, null).stream().map(ModelLog.Row::of))
                .endsWith(backup.log.survivors().subList(7_990, 8_000).toArray(ModelLog.Row[]::new));
        assertThat(backup.bucket.count("GET")).isLessThan(30);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "header", "batches", "misplaced"})
    void shouldReportADamagedBlockAndSkipOnlyItsRecords(String damage) throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        backup.run(1, 200);
        List<String> blocks = backup.blocks();
        String key = blocks.get(blocks.size() - 5);
        switch (damage) {
            case "missing" -> backup.bucket.delete(key);
            case "header" -> backup.bucket.get(key)[7]++;
            case "batches" -> backup.bucket.get(key)[Blocks.HEADER_BYTES + 99]++;
            default -> backup.bucket.put(key, backup.bucket.get(blocks.get(blocks.size() - 1)));
        }
        List<String> notes = new ArrayList<>();

        assertThatThrownBy(() -> backup.reads().from(0, null)).hasMessageContaining(key);
        assertThat(backup.reads().from(0, notes::add)).hasSize(200 - BLOCK_BATCHES);
        assertThat(notes).singleElement().asString().contains(key);
        assertThat(backup.reads().missingBlock().orElse("")).isEqualTo(damage.equals("missing") ? key : "");
    }

    @Test
    void shouldReplaceALostBlock() throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        backup.run(2, 100);
        backup.bucket.delete(backup.blocks().get(3));

        backup.run(200, 0);

        backup.assertRestorable();
    }

    @Test
    void shouldNotReuseTheKeyOfABlockWhoseRequestHasFailed() throws InterruptedException {
        var backup = new Backup(DAY_MILLIS, 1 << 30);
        backup.run(1, 200);
        backup.run(2, 0);
        backup.bucket.delays = key -> key.contains("/runs/");
        assertThatThrownBy(() -> backup.run(1, 20)).isInstanceOf(TierFailure.class);
        backup.bucket.delays = key -> false;
        List<String> before = backup.blocks();
        backup.run(1, 20);
        int stored = backup.blocks().size();
        assertThat(stored).isGreaterThan(before.size());

        backup.bucket.late.forEach(Runnable::run);

        assertThat(backup.blocks()).hasSize(stored + 1);
        backup.assertRestorable();
    }
}
