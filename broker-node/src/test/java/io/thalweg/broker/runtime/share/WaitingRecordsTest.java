package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.HOUR;
import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareOutcome.RELEASE;
import static io.thalweg.broker.share.ShareSettingCatalogue.BACKOFF_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static io.thalweg.broker.share.ShareSettingCatalogue.SCHEDULE;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.PartitionLimits;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Records that wait for their key or for a retry. */
final class WaitingRecordsTest {
    private static final LeaderLimits SMALL =
            new LeaderLimits(64 << 20, 64 << 20, 10, 100, new PartitionLimits(1_000, 256, 512 << 10));

    @ParameterizedTest
    @CsvSource({"none,1", "timestamp,1", "none,300"})
    void shouldDeliverOtherKeysWhileSomeHaveMoreRecordsThanTheLimit(String schedule, int stuckKeys) {
        LeaderRig rig = new LeaderRig(SMALL, ORDER, "key", SCHEDULE, schedule);
        rig.schedule(10_000, offset -> "stuck" + offset % stuckKeys, offset -> 1_000);
        rig.leaders.awaitAvailable(KEY, 1, () -> {});
        rig.advance(1_000);
        assertThat(offsets(rig.poll(stuckKeys))).hasSize(stuckKeys);
        rig.produce("other", "other", "other");

        for (long offset = 10_000; offset < 10_003; offset++) {
            Acquired job = rig.poll(10);
            assertThat(offsets(job)).containsExactly(offset);
            if (offset == 10_001) {
                rig.failOver();
            }
            rig.ack(job, ACCEPT);
        }
        assertThat(rig.snapshot().stateBytes()).isLessThan(250_000);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldDrainLongBacklogsInOrderThroughFailovers(int seed) {
        LeaderRig rig = new LeaderRig(SMALL, ORDER, "key");
        var random = new Random(seed);
        rig.schedule(9_000, offset -> "k" + random.nextInt(1 + random.nextInt(200)), offset -> 0);
        Map<String, Long> lastOffsets = new HashMap<>();
        int delivered = 0;

        for (Acquired jobs = rig.poll(150); !jobs.parts().isEmpty(); jobs = rig.poll(1 + random.nextInt(300))) {
            for (Acquired.Single job : LeaderRig.singles(jobs)) {
                String key = LeaderRig.text(job.record().key());
                assertThat(job.offset()).isGreaterThan(lastOffsets.getOrDefault(key, -1L));
                lastOffsets.put(key, job.offset());
                delivered++;
            }
            if (random.nextInt(30) == 0) {
                rig.failOver();
            }
            rig.ack(jobs, ACCEPT);
        }

        assertThat(delivered).isEqualTo(9_000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFreeTheKeyOfAWaitingRecordThatCompactionHasRemoved(boolean retried) {
        LeaderRig rig = new LeaderRig(ORDER, "key", SCHEDULE, "timestamp", BACKOFF_MS, "1h");
        RecordBatch replaced = rig.append(new BatchBuilder(MemoryPartition.SEED)
                .add(LeaderRig.utf8("a"), new byte[1], rig.wallMillis + (retried ? 0 : HOUR))
                .build());
        rig.produceAt(rig.wallMillis + HOUR);
        rig.produce("a");
        if (retried) {
            rig.ack(rig.poll(3), RELEASE);
        }
        assertThat(offsets(rig.poll(3))).isEmpty();

        rig.log.remove(replaced);
        rig.log.cleanedEnd = 3;

        assertThat(offsets(rig.poll(3))).containsExactly(2L);
        assertThat(rig.figures().backlog()).isEqualTo(2);
        rig.log.reads = 0;
        rig.advance(10_000);
        assertThat(rig.log.reads).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNotLetARecordExpireDuringItsRetryDelay(boolean explicit) {
        LeaderRig rig = new LeaderRig(BACKOFF_MS, "2h");
        rig.produce("a");
        rig.wallMillis += 23 * HOUR;
        Acquired job = rig.receive(1);
        var claim = new LockClaim.Delivery(job.stateEpoch(), job.ownerEpoch(), 1);
        var release = new Acknowledgement(
                0, 0, claim, RELEASE, explicit ? OptionalInt.of((int) HOUR) : OptionalInt.empty(), "");

        assertThat(rig.await(rig.leaders.acknowledge(KEY, List.of(release)))).containsExactly(AckResult.APPLIED);

        rig.advance(HOUR / 2 - 1);
        assertThat(offsets(rig.receive(1))).isEmpty();
        rig.advance(1);
        assertThat(offsets(rig.receive(1))).containsExactly(0L);
    }

    @Test
    void shouldReportTheRecordsThatExpiredBetweenKeptJobs() {
        LeaderRig rig = new LeaderRig(SCHEDULE, "timestamp");
        rig.produceAt(rig.wallMillis + HOUR);
        rig.log.remove(rig.produce("a", "b"));
        rig.produce("c");
        rig.log.cleanedEnd = 4;

        rig.ack(rig.poll(5), ACCEPT);

        assertThat(rig.figures().expired()).isEqualTo(2);
        assertThat(rig.figures().diagnosis().problem()).contains("have expired");
        rig.advance(HOUR / 6);
        assertThat(rig.figures().diagnosis().problem()).isEmpty();
    }
}
