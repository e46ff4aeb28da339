package io.thalweg.broker.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class OpenAppendsTest {

    private final OpenAppends appends = new OpenAppends();

    @Test
    void shouldCallAPartitionCrowdedOnlyWhileMuchOfItsOwnIsOpen() {
        AppendRequest large = append(0, 3 << 20);

        assertThat(appends.open(large)).isFalse();
        assertThat(appends.open(large)).isTrue();
        assertThat(appends.open(append(1, 1))).isFalse();
        appends.close(large);
        assertThat(appends.open(append(0, 1))).isFalse();
    }

    @Test
    void shouldCallItCrowdedByManySmallBatchesToo() {
        AppendRequest small = append(0, 1);

        assertThat(IntStream.range(0, 3_000).anyMatch(i -> appends.open(small))).isTrue();
    }

    private static AppendRequest append(int partition, int valueBytes) {
        RecordBatch batch = new BatchBuilder(new BatchSeed(1, 2, partition))
                .add(new byte[0], new byte[valueBytes], 0)
                .build();
        return new AppendRequest(
                new PartitionId(new TopicId(new UUID(1, 2)), partition), batch, Acks.ALL, OptionalLong.empty(), 1);
    }
}
