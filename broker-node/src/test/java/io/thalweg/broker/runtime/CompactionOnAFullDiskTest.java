package io.thalweg.broker.runtime;

import static io.thalweg.broker.runtime.testing.ReplicatedPartition.ID;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.runtime.partition.HostedName;
import io.thalweg.broker.runtime.testing.Appends;
import io.thalweg.broker.runtime.testing.ReplicatedPartition;
import io.thalweg.harness.Slow;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** The parts of a cleaning must not fill the disk of a follower. */
@Slow
final class CompactionOnAFullDiskTest {

    private static final int MEBIBYTES = 40;

    @Test
    void shouldWaitUntilEveryHolderHasRoomForTheSurvivors() {
        try (var partition = new ReplicatedPartition(Map.of(), id -> new MemoryLogStore())) {
            // given: a follower tells of its disk twice a second, and stays a holder
            partition.broker(3).disk().allow(false, true);
            await().during(Duration.ofSeconds(3))
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> partition.positions().epochCommitted());
            for (int key = 0; key <= MEBIBYTES; key++) {
                var batch = new BatchBuilder(HostedName.seedOf(ID))
                        .add(new byte[] {(byte) (key % MEBIBYTES)}, new byte[1 << 20], 1_000)
                        .build();
                Appends.append(partition.leader(), ID, Acks.ALL, batch)
                        .orTimeout(1, TimeUnit.MINUTES)
                        .join();
            }
            long end = partition.positions().logEnd();

            // when
            partition.alter(Map.of("cleanup.policy", "compact"));

            // then
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> !partition.broker(1).metrics().contains("thalweg_compaction_failures_total 0.0"));
            assertThat(partition.positions().logEnd()).isEqualTo(end);

            // when
            partition.broker(3).disk().allow(true, true);

            // then
            await().atMost(Duration.ofMinutes(2))
                    .until(() ->
                            partition.broker(1).metrics().contains("thalweg_compaction_removed_records_total 1.0"));
        }
    }
}
