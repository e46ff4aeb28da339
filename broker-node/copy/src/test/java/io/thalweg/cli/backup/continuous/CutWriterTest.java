package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.cli.backup.StoredCut;
import io.thalweg.cli.backup.StoredCuts;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.harness.ReleaseOnly;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The costs of the continuous backup, and its repairs. */
final class CutWriterTest {
    private static final long DAY_MILLIS = Duration.ofDays(1).toMillis();

    private final ModelCluster cluster = new ModelCluster(
            new CutSettings(DAY_MILLIS, DAY_MILLIS, 8 << 20, 1, 1 << 30, 1L << 32, 3 * DAY_MILLIS), new Random(1));
    private final ModelBucket bucket = cluster.bucket;
    private final CutWriter writer = cluster.writer();

    private void run(int cuts, int batchesPerLog) throws InterruptedException {
        for (int cut = 0; cut < cuts; cut++) {
            for (int batch = 0; batch < batchesPerLog; batch++) {
                cluster.logs.values().forEach(log -> log.append(log.end, ++cluster.values, null));
            }
            cluster.cycle(writer);
        }
    }

    private ModelLog firstLog() {
        return cluster.logs.values().iterator().next();
    }

    private void assertRestorable() {
        StoredCut cut = cluster.newest();
        cut.manifest()
                .logs()
                .forEach(log -> assertThat(cluster.restore(cut, log))
                        .isEqualTo(requireNonNull(cluster.logs.get(log.name())).survivors()));
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 1_000})
    void shouldMakeTheSameRequestsForAnyNumberOfPartitions(int partitions) throws InterruptedException {
        cluster.create("t", partitions, false);
        run(1, 1);
        cluster.logs.values().forEach(cluster::upload);
        run(1, 0);
        bucket.counts.clear();

        run(20, 1_000 / partitions);

        assertThat(bucket.count("PUT")).isEqualTo(2 * 20);
        assertThat(bucket.count("GET") + bucket.count("LIST")).isLessThanOrEqualTo(4);
        assertThat(bucket.count("pack bytes")).isLessThan(2 * 20 * 1_000 * ModelLog.BATCH_BYTES);
        assertThat(bucket.count("cut bytes") / 20).isLessThan(1_000 + 200L * partitions);
        assertRestorable();
    }

    @Test
    void shouldWriteTheSameCutAndCatalogForAHundredTimesTheSegments() throws InterruptedException {
        Map<String, Long> small = costOfATakeover(10);
        Map<String, Long> large = costOfATakeover(1_000);

        // Larger offsets take more bytes.
        assertThat(large.remove("cut bytes")).isLessThan(requireNonNull(small.remove("cut bytes")) + 100);
        assertThat(large.remove("catalog bytes")).isLessThan(requireNonNull(small.remove("catalog bytes")) + 100);
        assertThat(large).isEqualTo(small);
    }

    private static Map<String, Long> costOfATakeover(int segments) throws InterruptedException {
        var tiered = new ModelCluster(
                new CutSettings(DAY_MILLIS, DAY_MILLIS, 8 << 20, 1, 1 << 30, 1L << 32, 3 * DAY_MILLIS), new Random(1));
        tiered.create("t", 1, false);
        ModelLog log = tiered.logs.values().iterator().next();
        for (int segment = 0; segment < segments; segment++) {
            log.append(segment, ++tiered.values, null);
            tiered.upload(log);
        }
        tiered.cycle(tiered.writer());
        tiered.bucket.counts.clear();
        log.append(0, ++tiered.values, null);

        tiered.cycle(tiered.writer());
        tiered.runTier();

        List<String> catalogs = tiered.bucket.keys("catalogs/");
        Map<String, Long> cost = new HashMap<>(tiered.bucket.counts);
        cost.put("catalog bytes", (long) tiered.bucket.get(catalogs.get(catalogs.size() - 1)).length);
        cost.put("log reads", tiered.reads);
        return cost;
    }

    @Test
    void shouldReadNoIdleLogEvenAfterATakeover() throws InterruptedException {
        cluster.create("t", 1_000, false);
        run(2, 1);
        bucket.counts.clear();
        cluster.reads = 0;

        run(3, 0);
        assertThat(bucket.counts).containsOnlyKeys("PUT", "cut bytes").containsEntry("PUT", 3L);
        cluster.cycle(cluster.writer());

        assertThat(bucket.counts).containsEntry("PUT", 4L).containsEntry("GET", 1L);
        assertThat(cluster.reads).isZero();
    }

    @Test
    void shouldStayBoundedForMoreThanADay() throws InterruptedException {
        assertBoundedAfter(5_000);
    }

    @Test
    @ReleaseOnly("writes 30,240 cuts")
    void shouldStayBoundedForAWeek() throws InterruptedException {
        assertBoundedAfter(7 * 4_320);
    }

    /** Nothing is uploaded, so the tails only grow. */
    private void assertBoundedAfter(int cuts) throws InterruptedException {
        cluster.create("t", 10, false);
        List<ModelLog> logs = List.copyOf(cluster.logs.values());
        for (int cut = 0; cut < cuts; cut++) {
            logs.get(cluster.random.nextInt(1 + cluster.random.nextInt(10))).append(cut, ++cluster.values, null);
            cluster.cycle(writer);
        }

        assertThat(bucket.count("PUT")).isLessThan(2L * cuts + cuts / 100);
        assertThat(bucket.count("GET")).isLessThan(cuts + cuts / 10);
        assertThat(bucket.count("LIST")).isLessThan(cuts / 20);
        assertThat(bucket.count("pack bytes")).isLessThan(12L * cuts * ModelLog.BATCH_BYTES);
        assertThat(bucket.keys("continuous/")).hasSizeLessThan(2 * (4_320 + 200));
        assertThat(cluster.newest().packs()).hasSizeLessThan(60);
        assertThat(cluster.newest().tails().values())
                .allMatch(tail -> tail.pieces().size() < 40);
        Instant dayAgo = Instant.ofEpochMilli(cluster.nowMillis - DAY_MILLIS + ModelCluster.INTERVAL_MILLIS);
        assertThat(StoredCuts.asOf(cluster.cuts.ids(), dayAgo).orElseThrow().time())
                .isBetween(dayAgo.minusSeconds(21), dayAgo);
        assertRestorable();
    }

    @Test
    void shouldCopyACompactedLogAgainOnlyAfterACleaningAndNotDelayTheCut() throws InterruptedException {
        cluster.create("t", 1, true);
        run(1, 1_000);
        bucket.counts.clear();
        run(3, 1);
        firstLog().append(0, ++cluster.values, null);
        firstLog().clean(cluster.nowMillis, ModelCluster.DELETE_RETENTION_MILLIS);

        run(1, 0);
        assertThat(bucket.count("pack bytes")).isEqualTo(5 * ModelLog.BATCH_BYTES);
        run(1, 0);
        assertRestorable();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCopyTheRecordsBehindAnOpenTransactionOnce(boolean aborted) throws InterruptedException {
        cluster.create("t", 1, false);
        cluster.open.add(new ModelLog.Transaction(1));
        firstLog().append(0, ++cluster.values, cluster.open.get(0));

        run(3, 6_000);
        assertRestorable();
        ModelLog.Transaction ended = cluster.open.remove(0);
        ended.open = false;
        ended.aborted = aborted;
        cluster.cycle(cluster.writer());

        assertThat(bucket.count("pack bytes")).isEqualTo(18_001 * ModelLog.BATCH_BYTES);
        assertRestorable();
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0", "1, 0, 1000", "0, 1, 1000"})
    void shouldSkipAnUploadDuringTheCopyOnlyIfItsRootMatchesTheCut(
            int laterBatches, int expiredBatches, int copiedBatches) throws InterruptedException {
        cluster.create("t", 1, false);
        firstLog().append(0, ++cluster.values, null);
        cluster.upload(firstLog());
        IntStream.range(0, 1_000).forEach(key -> firstLog().append(key, ++cluster.values, null));
        List<ModelLog.Row> rows = firstLog().committed();
        cluster.onCut = cut -> {
            IntStream.range(0, laterBatches).forEach(key -> firstLog().append(key, ++cluster.values, null));
            cluster.upload(firstLog());
            cluster.expire(firstLog(), (long) expiredBatches * ModelLog.BATCH_OFFSETS);
            cluster.nowMillis += 1_000;
        };

        cluster.cycle(writer);

        assertThat(bucket.count("pack bytes")).isEqualTo((long) copiedBatches * ModelLog.BATCH_BYTES);
        StoredCut cut = cluster.newest();
        cut.manifest()
                .logs()
                .forEach(log -> assertThat(cluster.restore(cut, log)).isEqualTo(rows));
    }

    @Test
    void shouldSkipNoUploadThatMayLackJobsOfTheCut() throws InterruptedException {
        cluster.create("t", 1, false);
        cluster.onCut = cut -> {
            cluster.uploadAsMerged(firstLog());
            cluster.nowMillis += 1_000;
        };

        run(1, 10);

        assertThat(bucket.count("pack bytes")).isEqualTo(10 * ModelLog.BATCH_BYTES);
    }

    @Test
    void shouldReplaceALostPackWithinAnHour() throws InterruptedException {
        cluster.create("t", 2, false);
        run(3, 1);
        bucket.delete(bucket.keys(cluster.cuts.packPrefix()).get(1));

        run(180, 0);

        assertRestorable();
    }

    @Test
    void shouldDetectCorruptObjectsAndStartOver() throws InterruptedException {
        cluster.create("t", 2, false);
        run(1, 1);

        bucket.get(bucket.keys(cluster.cuts.packPrefix()).get(0))[99]++;
        assertThatThrownBy(this::assertRestorable)
                .isInstanceOf(TierFailure.class)
                .hasMessageContaining("pack");
        bucket.get(bucket.keys(cluster.cuts.cutPrefix()).get(0))[99]++;
        assertThatThrownBy(cluster::newest).isInstanceOf(TierFailure.class).hasMessageContaining("checksum");

        cluster.cycle(cluster.writer());
        assertRestorable();
    }

    @Test
    void shouldLimitItsHeapAndContinueAfterAnUpload() throws InterruptedException {
        var small = new ModelCluster(new CutSettings(0, 0, 8 << 20, 1, 600, 1L << 32, 0), new Random(1));
        small.create("t", 3, false);
        small.logs.values().forEach(log -> log.append(0, 1, null));
        CutWriter limited = small.writer();
        small.cycle(limited);

        assertThatThrownBy(limited::write).hasMessageContainingAll("partition t/", "heap");

        small.logs.values().forEach(small::upload);
        small.cycle(limited);

        small.exported.add(new QueueState(0, 0, 0, "x".repeat(200)));
        assertThatThrownBy(limited::write).hasMessageContaining("queue states");
        small.exported.clear();
        small.create("read", 2, false);
        assertThatThrownBy(limited::write).hasMessageContainingAll("offsets", "heap");
    }

    @Test
    void shouldNameAPartitionThatOutdatesEveryCut() throws InterruptedException {
        cluster.create("t", 1, false);
        firstLog().append(0, 1, null);
        cluster.onCut = cut -> {
            cluster.expire(firstLog(), firstLog().end);
            firstLog().append(0, 1, null);
        };

        cluster.cycle(writer);
        assertThat(writer.defect().orElseThrow()).contains("partition t/0: records are deleted");
    }
}
