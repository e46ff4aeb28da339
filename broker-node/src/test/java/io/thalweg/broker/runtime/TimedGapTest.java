package io.thalweg.broker.runtime;

import static io.thalweg.broker.runtime.testing.ReplicatedPartition.ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.compaction.LayoutTracker;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.compaction.RetentionWish;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.runtime.testing.Appends;
import io.thalweg.broker.runtime.testing.ReplicatedPartition;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The gap with an append time by which a copy from Kafka ends after transaction markers. */
final class TimedGapTest {
    private static final BatchSeed SEED = new BatchSeed(7, 7, 0);

    @Test
    void shouldKeepTheEndAfterItThroughFailoversAndRestarts() {
        try (var partition = new ReplicatedPartition(Map.of("retention.ms", "-1"), id -> new MemoryLogStore())) {
            // given
            append(partition, CopiedBatches.copy(Appends.batch(ID, "a", "b"), SEED));
            append(partition, CopiedBatches.gap(2, 5, SEED, 1_000));
            append(partition, CopiedBatches.gap(5, 9, SEED));

            for (int change = 0; change < 4; change++) {
                // when
                int leader = partition.leaderId();
                partition.stop(leader);

                // then: only the gap without an append time is left out
                assertThat(partition.positions().recordsEnd()).isEqualTo(5);
                assertThat(partition.positions().logEnd()).isEqualTo(9);
                assertThat(partition.leader().recordsFrom(ID, 0)).hasValue(2);
                assertThat(partition.leader().recordsFrom(ID, 2)).hasValue(0);
                partition.start(leader, partition.store(leader));
            }
        }
    }

    @Test
    void shouldBeKeptAsLongAsARecordOfItsAge() {
        // given: a partition with nothing but an aborted transaction, in which a group may be at offset 0
        var store = new MemoryLogStore();
        var id = new LogId(1);
        var tracker = new LayoutTracker(store, id);
        RecordBatch gap = CopiedBatches.gap(0, 6, SEED, 1_000);
        store.write(new LogChanges().create(id, SEED).append(id, gap, 0).state(id, new LogState(0, 6, 6)));
        tracker.appended(gap);
        tracker.committed(6);
        var log = new LogicalLog(store, id, tracker.layout(0, false));

        // then
        assertThat(startAfterRetention(log, 1_000)).isZero();
        assertThat(startAfterRetention(log, 1_001)).isEqualTo(6);
    }

    private static long startAfterRetention(LogicalLog log, long appendedBeforeMillis) {
        var limits = new RetentionLimits(appendedBeforeMillis, Long.MAX_VALUE, Long.MAX_VALUE);
        return RetentionWish.of(log, limits, false).logStart();
    }

    private static void append(ReplicatedPartition partition, RecordBatch batch) {
        Appends.append(partition.leader(), ID, Acks.ALL, batch)
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }
}
