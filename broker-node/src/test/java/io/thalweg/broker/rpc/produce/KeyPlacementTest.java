package io.thalweg.broker.rpc.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchKeys;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.KeyHash;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.codec.compression.Codec;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class KeyPlacementTest {
    private static final Topic TOPIC = new Topic(
            new TopicId(new UUID(1, 1)), "accounts", false, TopicConfig.DEFAULT, 0, 0, List.of(new PartitionUid(1)));

    @Test
    void shouldKeepTheDistinctHashesOfABatchThatIsSmallerThanItsHashes() throws RejectedException {
        assertThat(keys(Codec.NONE)).extracting(BatchKeys::count).isEqualTo(10_000);
        BatchKeys compressed = keys(Codec.ZSTD);
        assertThat(compressed.count()).isOne();
        assertThat(compressed.mayContain(BatchKeys.unchangedSince(KeyHash.of(ByteBuffer.allocate(4)), 1, 0)))
                .isTrue();
    }

    private static BatchKeys keys(Codec codec) throws RejectedException {
        var request =
                new AppendRequest(new PartitionId(TOPIC.id(), 0), batch(codec), Acks.ALL, OptionalLong.empty(), 1);
        return Objects.requireNonNull(KeyPlacement.check(TOPIC, request).keys());
    }

    private static RecordBatch batch(Codec codec) {
        BatchBuilder builder = new BatchBuilder(new BatchSeed(1, 1, 0)).codec(codec);
        IntStream.range(0, 10_000).forEach(unused -> builder.add(new byte[4], new byte[4], 0));
        return builder.build();
    }
}
