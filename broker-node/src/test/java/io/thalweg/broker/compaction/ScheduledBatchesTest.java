package io.thalweg.broker.compaction;

import static io.thalweg.broker.compaction.ModelReplica.SEED;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.record.BatchBuilder;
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
        partition.retain(expiredFor(1).keepFrom(3, 45_000).wish());
        assertThat(partition.readAll().get(0).offset()).isEqualTo(3);

        partition.retain(expiredFor(1).keepFrom(Long.MAX_VALUE, 45_000).wish());
        assertThat(partition.readAll()).isEmpty();
    }

    @Test
    void shouldKeepAJobBeyondTheSizeLimit() {
        assertThat(expiring(RetentionLimits.bySize(1))
                        .keepFrom(3, 45_000)
                        .wish()
                        .logStart())
                .isEqualTo(3);
    }

    @Test
    void shouldNotKeepABusyLog() {
        ScheduledBatches.Kept kept = expiredFor(1).keepFrom(3, 35_000);

        assertThat(kept.wish().logStart()).isEqualTo(7);
        assertThat(kept.losesJobs()).isTrue();
        assertThat(expiredFor(1).keepFrom(4, 35_000).losesJobs()).isFalse();
    }

    @Test
    void shouldKeepTheJobsThatWaitedForAFinishedOne() {
        partition.retain(expiredFor(1).keepFrom(4, 45_000).wish());
        partition.retain(expiredFor(2).keepFrom(5, 45_000).wish());
        assertThat(partition.readAll()).hasSize(4);

        partition.retain(expiredFor(3).keepFrom(7, 45_000).wish());
        assertThat(partition.readAll()).isEmpty();
    }

    @Test
    void shouldMeasureRetentionFromTheDueTimeAndObeyATrim() {
        assertThat(expiredFor(60_000).isEmpty()).isFalse();
        assertThat(expiredFor(60_001).isEmpty()).isTrue();

        partition.trim(4);
        assertThat(expiredFor(1).isEmpty()).isTrue();
    }
}
