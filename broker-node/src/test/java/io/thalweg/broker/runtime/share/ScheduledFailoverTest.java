package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.HOUR;
import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.share.PartitionLimits;
import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.ShareOutcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An ordered queue whose new leader has not rebuilt the index yet. Each read of the log is a step of the test. */
final class ScheduledFailoverTest {

    private static LeaderRig rig(int maxWriteBytes) {
        var limits = new LeaderLimits(64 << 20, 64 << 20, 10, 100, new PartitionLimits(1_000, 256, maxWriteBytes));
        return new LeaderRig(limits, "order", "key", "schedule", "timestamp");
    }

    private static Acquired receive(LeaderRig rig, int maxRecords) {
        rig.diskHangs = true;
        CompletableFuture<Acquired> call = rig.ask(KEY, maxRecords);
        for (rig.run(); !call.isDone(); rig.run()) {
            rig.readerJobs.remove().run();
        }
        return call.join();
    }

    @Test
    void shouldDeliverNewAndDueJobsAfterAFewReads() {
        LeaderRig rig = rig(512 << 10);
        rig.schedule(
                400_000,
                offset -> "k" + (offset == 390_001 ? 7 : offset),
                offset -> offset / 2 == 195_000 ? HOUR : 2 * HOUR);
        rig.poll(1);
        rig.advance(2_000);
        rig.schedule(1, offset -> "recent", offset -> 2 * HOUR);
        rig.poll(1);
        rig.advance(2_000);
        rig.failOver();
        rig.wallMillis += HOUR;
        rig.produce("k300000", "recent", "new");
        rig.log.reads = 0;

        List<Long> delivered = new ArrayList<>();
        for (int call = 0; call < 4 && delivered.size() < 2; call++) {
            delivered.addAll(offsets(receive(rig, 10)));
        }

        assertThat(delivered).containsExactlyInAnyOrder(390_000L, 400_003L);
        assertThat(rig.log.reads).isBetween(1, 7);
        assertThat(offsets(receive(rig, 10))).isEmpty();

        SavedState saved = rig.coordinator.shard.exportState(KEY).result();
        Map<Long, byte[]> stored = rig.coordinator
                .shard
                .takeOver(KEY, rig.log.leaderEpoch)
                .result()
                .pages();
        assertThat(stored).hasSize(saved.pages().size() + 64);
        int storedBytes = stored.values().stream().mapToInt(page -> page.length).sum();
        assertThat(storedBytes).as("two bytes for each key").isLessThan(810_000);
        long firstBlock = 1L << 62;
        assertThat(Arrays.equals(stored.get(firstBlock), saved.pages().get(firstBlock)))
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1,1", "2,500000"})
    void shouldKeepTheOrderOfKeysWhileTheIndexIsIncomplete(int seed, int maxWriteBytes) {
        LeaderRig rig = rig(maxWriteBytes);
        var random = new Random(seed);
        Map<String, ArrayDeque<Long>> waiting = new HashMap<>();
        for (int step = 0; step < 1_000 && (step < 60 || !waiting.isEmpty()); step++) {
            for (int batches = step == 0 ? 150 : (step < 60 ? 1 : 0); batches > 0; batches--) {
                var batch = new BatchBuilder(MemoryPartition.SEED);
                for (int i = 0; i < 100; i++) {
                    String key = "k" + random.nextInt(15_000);
                    waiting.computeIfAbsent(key, first -> new ArrayDeque<>()).add(rig.log.logEnd + i);
                    batch.add(
                            LeaderRig.utf8(key), new byte[500], rig.wallMillis + 1_000L * (random.nextInt(90) - step));
                }
                rig.append(batch.build());
            }
            Acquired jobs = receive(rig, 1 + random.nextInt(900));
            for (Acquired.Single job : LeaderRig.singles(jobs)) {
                String key = LeaderRig.text(job.record().key());
                ArrayDeque<Long> offsets = Objects.requireNonNull(waiting.get(key));
                assertThat(job.offset()).isEqualTo(offsets.remove());
                assertThat(job.record().createTimeMillis()).isLessThanOrEqualTo(rig.wallMillis);
                if (offsets.isEmpty()) {
                    waiting.remove(key);
                }
            }
            if (!jobs.parts().isEmpty()) {
                rig.ack(jobs, ShareOutcome.ACCEPT);
            }
            rig.wallMillis += 500;
            if (random.nextInt(12) == 0) {
                rig.failOver();
            }
        }
        assertThat(waiting).isEmpty();
    }
}
