package io.thalweg.broker.compaction;

import static io.thalweg.broker.compaction.ModelReplica.SEED;
import static io.thalweg.broker.log.UnfinishedJobs.Uniform.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.FixedJobs;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.UnfinishedJobs;
import io.thalweg.broker.record.BatchBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ScheduledBatchesTest {
    private final ModelPartition partition = new ModelPartition();

    /** Offsets 1 to 6 have a batch of about 10 KB each. That at offset 3 is due after a minute. */
    ScheduledBatchesTest() {
        for (byte offset = 1; offset <= 6; offset++) {
            long dueMillis = partition.nowMillis + (offset == 3 ? 60_000 : 0);
            partition.append(new BatchBuilder(SEED)
                    .add(new byte[] {offset}, new byte[10_000], dueMillis)
                    .build());
        }
        partition.commit();
    }

    private ScheduledBatches expiring(RetentionLimits limits) {
        return new ScheduledBatches(partition.log(), limits, partition.wish(limits));
    }

    private ScheduledBatches expiredFor(long millis) {
        return expiring(new RetentionLimits(partition.nowMillis + millis, Long.MAX_VALUE, Long.MAX_VALUE));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepAJobUntilItIsFinished(boolean compacted) {
        if (compacted) {
            partition.append(
                    new BatchBuilder(SEED).add(new byte[] {1}, new byte[1], 0).build());
            partition.commit();
            partition.clean();
        }
        partition.retain(expiredFor(1).keep(jobs(3L)));
        assertThat(partition.readAll().get(0).offset()).isEqualTo(3);

        partition.retain(expiredFor(1).keep(jobs()));
        assertThat(partition.readAll()).isEmpty();
    }

    @Test
    void shouldKeepAJobBeyondTheSizeLimit() {
        assertThat(expiring(RetentionLimits.bySize(1)).keep(jobs(3L)).logStart())
                .isEqualTo(3);
    }

    @Test
    void shouldTellOnlyAReaderBelowTheLastExpiredRecordOfTheRemovedOnes() {
        assertThat(partition.log().expiredEnd(4)).isZero();

        partition.clean(expiredFor(1), jobs(3L));

        assertThat(offsetsFrom(4)).containsExactly(6L);
        assertThat(partition.log().expiredEnd(4)).isEqualTo(6);
        assertThat(partition.log().expiredEnd(6)).isZero();
    }

    @Test
    void shouldNotTakeTheRecordsThatAnErasureCopiesForExpired() {
        appendDueIn(0);
        partition.clean(expiringBelow(6), jobs(3L));
        partition.release();
        long last = appendDueIn(0);
        partition.trim(4);

        partition.erase(expiringBelow(5), jobs());
        partition.release();

        assertThat(partition.log().layout().isInCleanSection(7)).isTrue();
        assertThat(offsetsFrom(0)).containsExactly(5L, 6L, 7L, last);
        assertThat(partition.log().expiredEnd(4)).as("offset 4 has expired").isEqualTo(5);
        assertThat(partition.log().expiredEnd(5)).isZero();
        assertThat(partition.log().expiredEnd(7)).isZero();
    }

    /** All records are too old, but a group holds those from this offset on. */
    private ScheduledBatches expiringBelow(long offset) {
        ScheduledBatches all = expiredFor(1);
        return new ScheduledBatches(all.log(), all.limits(), all.expired().keeping(all.log(), offset));
    }

    @Test
    void shouldNotTakeTheHolesOfACompactionForAnExpiry() {
        partition.append(
                new BatchBuilder(SEED).add(new byte[] {2}, new byte[1], 0).build());
        partition.commit();
        partition.clean();

        assertThat(offsetsFrom(2)).doesNotContain(2L);
        assertThat(partition.log().expiredEnd(2)).isZero();
    }

    private static UnfinishedJobs jobs(Long... offsets) {
        return new FixedJobs(true, Set.of(offsets));
    }

    @Test
    void shouldNotGiveUpOneJobOnAFullDiskBecauseACoordinatorIsSilent() {
        assertThat(expiredFor(1).exceeds(UNKNOWN, 15_000, 0)).isFalse();
        assertThat(expiredFor(1).exceeds(UNKNOWN, 5_000, 0)).isTrue();
        assertThat(expiredFor(1).exceeds(UNKNOWN, 5_000, partition.nowMillis + 60_000))
                .as("due jobs may be finished")
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCountTheAgeOfAWaitingRecordFromTheLatestDueTime(boolean cleans) {
        appendDueIn(90_000);
        appendDueIn(70_000);
        long waiting = appendDueIn(0);

        if (cleans) {
            partition.clean(expiredFor(1), jobs(waiting));
        }
        partition.retain(expiredFor(1).keep(jobs(waiting)));
        partition.retain(expiredFor(80_000).keep(jobs(waiting)));

        assertThat(offsetsFrom(0)).contains(waiting);
    }

    @Test
    void shouldKeepAFinishedJobButNoCancelledOneForAJobThatWasDueEarlier() {
        long earlier = appendDueIn(30_000);
        var beforeDue = new RetentionLimits(partition.nowMillis + 1, partition.nowMillis + 10_000, Long.MAX_VALUE);
        var bySize = RetentionLimits.bySize(0);

        assertThat(expiredFor(1).keep(jobs(earlier)).logStart()).isEqualTo(3);
        assertThat(expiring(beforeDue).keep(jobs(earlier)).logStart()).isEqualTo(earlier);
        assertThat(expiring(bySize).keep(jobs(earlier)).logStart()).isEqualTo(earlier);
    }

    private long appendDueIn(long millis) {
        long offset = partition.append(new BatchBuilder(SEED)
                .add(new byte[1], new byte[1], partition.nowMillis + millis)
                .build());
        partition.commit();
        return offset;
    }

    @Test
    void shouldNotCopyAnIdleLogAfterEachFinishedJob() {
        partition.clean(expiredFor(1), jobs(3L));
        partition.trim(4);
        long cleaned = partition.log().directory().cleanedMillis();

        assertThat(expiredFor(1).isCleaningDue(0, cleaned + 10_000)).isFalse();
        assertThat(expiredFor(1).isCleaningDue(0, cleaned + 30_000)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 5, 6})
    void shouldEraseTheCopyOfATrimmedJobThatRetentionNeverPasses(int trim) {
        var limits = RetentionLimits.bySize(20_000);
        partition.clean(expiring(limits), jobs(3L));
        partition.release();
        long copyEnd = partition.log().layout().withheldEnd();
        partition.nowMillis += 4_000;
        assertThat(isErasureDue(limits, 2)).as("nothing is deleted").isFalse();
        partition.trim(trim);
        partition.release();
        List<Long> kept = offsetsFrom(5);
        assertThat(isErasureDue(limits, 10)).as("too early").isFalse();
        assertThat(isErasureDue(limits, 8)).isTrue();

        partition.erase(expiring(limits), jobs());
        partition.release();
        partition.nowMillis += 4_000;

        assertThat(partition.log().layout().storedStart()).isGreaterThanOrEqualTo(copyEnd);
        assertThat(offsetsFrom(0)).contains(6L).isEqualTo(kept);
        assertThat(isErasureDue(limits, 2)).isFalse();
    }

    private boolean isErasureDue(RetentionLimits limits, int seconds) {
        return expiring(limits).isErasureDue(Duration.ofSeconds(seconds), partition.nowMillis);
    }

    private List<Long> offsetsFrom(long first) {
        return partition.readAll().stream()
                .map(ModelPartition.Read::offset)
                .filter(offset -> offset >= first)
                .toList();
    }

    @Test
    void shouldNotKeepABusyLog() {
        assertThat(expiredFor(1).isCleaningDue(70_000, 0)).isFalse();
        assertThat(expiredFor(1).isCleaningDue(35_000, 0)).isTrue();
        assertThat(expiredFor(1).exceeds(jobs(3L), 15_000, 0)).isFalse();
        assertThat(expiredFor(1).exceeds(jobs(3L, 4L), 15_000, 0)).isTrue();

        partition.clean(expiredFor(1), new FixedJobs(false, Set.of(3L, 4L)));
        partition.release();

        assertThat(partition.readAll()).map(ModelPartition.Read::offset).containsExactly(3L, 6L);
        assertThat(partition.log().layout().storedStart()).isEqualTo(7);
        assertThat(expiredFor(1).isCleaningDue(0, Long.MAX_VALUE)).isFalse();
        partition.trim(4);
        assertThat(expiredFor(1).isCleaningDue(0, Long.MAX_VALUE))
                .as("to erase the job")
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void shouldKeepJobsInABoundedLogThroughFailovers(int seed) {
        var random = new Random(seed);
        var limits = RetentionLimits.bySize(20_000);
        Set<Long> open = new TreeSet<>(Set.of(3L));
        var jobs = new FixedJobs(seed == 1, open);
        boolean erases = seed > 3;
        partition.meanwhile = () -> {
            if (random.nextInt(30) == 0) {
                partition.commit();
                partition.elect(partition.replicas.get(random.nextInt(3)));
                partition.commit();
            }
        };
        for (int step = 0; step < 300; step++) {
            long offset = partition.append(new BatchBuilder(SEED)
                    .add(new byte[1], new byte[1], partition.nowMillis + 60_000)
                    .add(new byte[1], new byte[5_000], partition.nowMillis)
                    .build());
            partition.commit();
            open.removeIf(job -> (job > 3 || erases) && random.nextInt(20) == 0);
            open.add(offset);
            partition.retain(expiring(limits).keep(jobs));
            List<Long> before = offsetsFrom(0);
            List<Long> unexpired = offsetsFrom(expiring(limits).expired().logStart());
            try {
                if (erases && isErasureDue(limits, 0)) {
                    partition.erase(expiring(limits), jobs);
                } else if (expiring(limits).isCleaningDue(10_000, 0)) {
                    partition.clean(expiring(limits), jobs);
                }
            } catch (CleaningAborted deposed) {
                partition.commit();
            }
            partition.release();

            var removed = new TreeSet<>(before);
            offsetsFrom(0).forEach(removed::remove);
            if (!removed.isEmpty() && removed.last() >= partition.log().layout().logStart()) {
                assertThat(partition.log().expiredEnd(removed.last())).isGreaterThan(removed.last());
            }
            unexpired.forEach(
                    each -> assertThat(partition.log().expiredEnd(each)).isZero());
            assertThat(partition.readAll())
                    .map(ModelPartition.Read::offset)
                    .containsAll(open)
                    .containsAll(unexpired)
                    .contains(offset + 1)
                    .isSorted()
                    .doesNotHaveDuplicates();
            assertThat(partition.log().store().sizeBytes(partition.log().id())).isLessThan(200_000);
        }
    }

    @Test
    void shouldKeepTheJobsThatWaitedForAFinishedOne() {
        partition.retain(expiredFor(1).keep(jobs(4L)));
        partition.retain(expiredFor(2).keep(jobs(5L)));
        assertThat(partition.readAll()).hasSize(4);

        partition.retain(expiredFor(3).keep(jobs(7L)));
        assertThat(partition.readAll()).isEmpty();
    }

    @Test
    void shouldMeasureRetentionFromTheDueTimeAndObeyATrim() {
        assertThat(expiredFor(60_000).hasDueAfter(0)).isTrue();
        assertThat(expiredFor(60_001).hasDueAfter(0)).isFalse();

        partition.trim(4);
        assertThat(expiredFor(1).hasDueAfter(0)).isFalse();
    }
}
