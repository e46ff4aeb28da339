package io.thalweg.broker.runtime.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.FixedJobs;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.tier.CatalogHistory;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.TierExpiry;
import io.thalweg.broker.tier.TierReplay;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Segments have ten records, and retention keeps twenty. Deletions can be undone for a day. */
final class TieredJobsTest {
    private static final Duration DAY = Duration.ofDays(1);

    private final MemoryTierStore bucket = new MemoryTierStore();
    private final Set<Long> open = new TreeSet<>();
    private TieredProcess cluster = TieredProcess.create(bucket, TieredBroker.settings(null, DAY));

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldKeepOnlyTheJobsOfABusyLogThroughRestartsAndOutages(int seed) {
        var random = new Random(seed);
        cluster.broker.alter(Map.of("retention.bytes", "" + 20 * TieredBroker.BATCH_BYTES));
        for (long end = 0; end < 600; end += 30) {
            if (random.nextInt(5) == 0) {
                cluster = cluster.start(cluster.snapshot(), (int) end + 1);
            }
            startQueue();
            open.removeIf(job -> job > 3 && random.nextInt(4) == 0);
            open.add(end + 3);
            appendWithJob(30);
            bucket.setDown(random.nextInt(8) == 0);
            settle(1, Duration.ofMinutes(1));
            bucket.setDown(false);
            settle(2, Duration.ofMinutes(1));

            assertThat(readable())
                    .containsAll(open)
                    .containsAll(LongStream.range(end + 10, end + 30).boxed().toList())
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
        settle(3, DAY);

        assertThat(readable()).containsAll(open).hasSizeLessThan(50);
        assertThat(cluster.segments()).hasSizeLessThan(6);
        assertThat(cluster.sweeper.damage()).isEmpty();

        open.clear();
        settle(3, DAY);
        assertThat(readable()).hasSize(20);
    }

    /** The appended gaps stand for five billion records. */
    @Test
    void shouldWriteWideGaps() {
        startQueue();
        open.add(3L);
        appendWithJob(50);
        IntStream.range(0, 5).forEach(gap -> cluster.log.appendGap());
        cluster.log.append(100);
        cluster.broker.alter(Map.of("retention.bytes", "1"));

        settle(5, Duration.ofMinutes(1));

        assertThat(readable()).startsWith(3L).hasSizeLessThan(20).isSorted();
        var first = Objects.requireNonNull(cluster.log.root().first());
        assertThat(first.nextOffset()).isGreaterThan(5L << 30);
        var replay = new TierReplay(bucket, tierId(), cluster.log.partition());
        RecordBatch gap = RecordBatch.wrap(replay.read(2L << 30).batches());
        assertThat(gap.isSparse()).isTrue();
    }

    @Test
    void shouldUndoAWrongRetentionBehindAJob() {
        startQueue();
        open.add(3L);
        appendWithJob(100);
        settle(1, Duration.ZERO);
        cluster.log.trim(3);
        settle(1, Duration.ZERO);
        long before = cluster.broker.nowMillis;

        cluster.broker.alter(Map.of("retention.bytes", "1"));
        settle(5, Duration.ofMinutes(1));

        assertThat(readable()).hasSize(11).startsWith(3L, 90L);
        assertThat(records(CatalogHistory.since(bucket, tierId(), before, topic -> true, damage -> {})
                        .replays(cluster.log.id())))
                .isEqualTo(LongStream.range(3, 100).boxed().toList());
    }

    @Test
    void shouldUploadATopicThatExpiresLocallyOnlyOnceAJobHoldsIt() {
        startQueue();
        cluster.broker.alter(Map.of("retention.ms", "1000", "local.retention.ms", "-1"));
        open.add(3L);
        appendWithJob(100);
        settle(1, Duration.ZERO);
        assertThat(cluster.segments()).isEmpty();

        cluster.broker.pass.onHeldByJobs(cluster.log.id());
        settle(1, Duration.ZERO);
        cluster.log.append(100);
        settle(5, Duration.ofMinutes(1));

        assertThat(readable()).hasSize(11).startsWith(3L, 190L);
        assertThat(cluster.log.storedStart).isEqualTo(200);
    }

    @Test
    void shouldKeepAJobThatWasDueBeforeItsSegmentWasFull() {
        startQueue();
        open.add(3L);
        cluster.log.append(3);
        cluster.log.appendJob(5_000);
        cluster.broker.nowMillis += 60_000;
        cluster.log.append(96);
        cluster.broker.alter(Map.of("retention.bytes", "1"));

        settle(5, Duration.ofMinutes(1));
        assertThat(readable()).hasSize(11).startsWith(3L, 90L);

        open.clear();
        settle(5, Duration.ofMinutes(1));
        assertThat(readable()).doesNotContain(3L);
    }

    @Test
    void shouldNotReportALossToAReaderAfterTheLastRemovedRecord() {
        startQueue();
        open.addAll(List.of(3L, 79L, 89L));
        appendWithJob(79);
        cluster.log.appendJob(Duration.ofDays(30).toMillis());
        cluster.log.append(9);
        cluster.log.appendJob(Duration.ofDays(30).toMillis());
        cluster.log.append(10);
        cluster.broker.alter(Map.of("retention.bytes", "1"));

        settle(5, Duration.ofMinutes(1));

        long end = TierExpiry.mergedEnd(cluster.log.root());
        assertThat(readable())
                .containsAll(open)
                .containsAll(LongStream.range(end, 100).boxed().toList())
                .doesNotContain(end - 1);
    }

    private void startQueue() {
        cluster.broker.pass.retainJobsOf(partition -> CompletableFuture.completedFuture(new FixedJobs(true, open)));
    }

    private void appendWithJob(int records) {
        cluster.log.append(3);
        cluster.log.appendJob(Duration.ofDays(30).toMillis());
        cluster.log.append(records - 4);
    }

    private void settle(int rounds, Duration each) {
        IntStream.range(0, rounds).forEach(round -> cluster.settle(each));
    }

    private String tierId() {
        return Objects.requireNonNull(cluster.broker.metadata.image().tiering())
                .id()
                .toString();
    }

    private List<Long> readable() {
        return records(List.of(new TierReplay(bucket, tierId(), cluster.log.partition())));
    }

    private static List<Long> records(List<TierReplay> replays) {
        List<Long> found = new ArrayList<>();
        long offset = 0;
        for (TierReplay replay : replays) {
            offset = Math.max(offset, replay.startOffset());
            while (offset < replay.endOffset()) {
                TierReplay.Chunk chunk = replay.read(offset);
                for (RecordBatch batch : RecordBatches.of(chunk.batches())) {
                    if (!batch.isControl()) {
                        found.add(batch.baseOffset());
                    }
                }
                offset = chunk.nextOffset();
            }
        }
        return found;
    }
}
