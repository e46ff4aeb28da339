package io.thalweg.broker.rpc.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.broker.rpc.SharedBytes;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.Data;
import io.thalweg.proto.v1.Push;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class PeerCodecTest {
    private static final BatchSeed SEED = new BatchSeed(7, 7, 0);
    private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(7, 7)), 0);
    private static final LeaderEpoch EPOCH = new LeaderEpoch(12);
    private static final int SLOT = 4;

    @Test
    void shouldReadBackEveryMessageOfAFollower() {
        FollowerMessage.Follow follow = new FollowerMessage.Follow(EPOCH, 1, 2, 3, 4, 5, 6, 7, 8);
        FollowerMessage.Ack ack = new FollowerMessage.Ack(EPOCH, 9, 8, -7, true);
        FollowerMessage.Unfollow unfollow = new FollowerMessage.Unfollow(EPOCH);

        assertThat(PeerDecoder.follow(PeerEncoder.follow(SLOT, PARTITION, follow)))
                .isEqualTo(follow);
        assertThat(PeerDecoder.ack(PeerEncoder.ack(SLOT, ack))).isEqualTo(ack);
        assertThat(PeerDecoder.unfollow(PeerEncoder.unfollow(SLOT, unfollow))).isEqualTo(unfollow);
    }

    @Test
    void shouldReadBackEveryMessageOfALeader() {
        LeaderMessage.Matched matched = new LeaderMessage.Matched(EPOCH, 1, 2, 3);
        LeaderMessage.Watermark watermark = new LeaderMessage.Watermark(EPOCH, 1, 2);
        LeaderMessage.Diverged diverged = new LeaderMessage.Diverged(
                EPOCH, List.of(new EpochOffset(3, 4, -5), new EpochOffset(1, 0, 0)), 9, 1, 15, 20);

        assertThat(PeerDecoder.matched(PeerEncoder.matched(SLOT, matched))).isEqualTo(matched);
        LeaderMessage.Matched atZero = new LeaderMessage.Matched(EPOCH, 0, 0, 0, 0);
        assertThat(PeerDecoder.matched(PeerEncoder.matched(SLOT, atZero))).isEqualTo(atZero);
        LeaderMessage.Move move = new LeaderMessage.Move(EPOCH, Lane.BULK);
        assertThat(PeerDecoder.move(PeerEncoder.move(SLOT, move))).isEqualTo(move);
        assertThat(PeerDecoder.watermark(PeerEncoder.watermark(SLOT, watermark)))
                .isEqualTo(watermark);
        assertThat(PeerDecoder.diverged(PeerEncoder.diverged(SLOT, diverged))).isEqualTo(diverged);
    }

    @Test
    void shouldReadBackPiecesOfATable() {
        LeaderMessage.Table table = new LeaderMessage.Table(EPOCH, 6, rows(9));
        FollowerMessage.AskRows ask = new FollowerMessage.AskRows(EPOCH, 6, 9);

        assertThat(PeerDecoder.table(PeerEncoder.table(SLOT, table)))
                .usingRecursiveComparison()
                .isEqualTo(table);
        assertThat(PeerDecoder.askRows(PeerEncoder.askRows(SLOT, ask))).isEqualTo(ask);
    }

    private static ProducerRows rows(long next) {
        return new ProducerRows(3, List.of(new byte[] {1, 2}, new byte[] {3}), next, 77);
    }

    @ParameterizedTest
    @EnumSource(ResetCause.class)
    void shouldReadBackAResetOfEveryCause(ResetCause cause) {
        LeaderMessage.Reset reset =
                new LeaderMessage.Reset(EPOCH, cause, 5, 6, new EpochOffset(3, 4, -5), rows(ProducerRows.NO_MORE));

        LeaderMessage.Reset decoded = (LeaderMessage.Reset) PeerDecoder.reset(PeerEncoder.reset(SLOT, reset));
        assertThat(decoded.producerRows().committedEnd()).isEqualTo(77);

        assertThat(decoded).usingRecursiveComparison().isEqualTo(reset);
    }

    @Test
    void shouldReadBackBatchesWithoutCopyingThem() {
        // given
        RecordBatch first = batch(10);
        RecordBatch second = batch(11);
        Data encoded = PeerEncoder.data(SLOT, new LeaderMessage.Data(EPOCH, 1, 2, List.of(first, second)));

        // when
        LeaderMessage.Data decoded = decodeLast(SEED, encoded);

        // then
        assertThat(decoded.batches()).extracting(RecordBatch::baseOffset).containsExactly(10L, 11L);
        assertThat(SharedBytes.buffer(SharedBytes.of(List.of(first))).array())
                .isSameAs(first.bytes().array());
        assertThat(decoded.batches().get(0).bytes().array())
                .isSameAs(decoded.batches().get(1).bytes().array());
    }

    @Test
    void shouldNotKeepWholeMessagesForBatchesThatAreToBeCopied() {
        // given
        Data encoded = PeerEncoder.data(SLOT, new LeaderMessage.Data(EPOCH, 1, 2, List.of(batch(10))));

        // when
        LeaderMessage.Data decoded = decodeLast(SEED, encoded, encoded);

        // then
        RecordBatch batch = decoded.batches().get(0);
        assertThat(batch.baseOffset()).isEqualTo(10);
        assertThat(batch.bytes().array()).hasSize(batch.length());
    }

    private static LeaderMessage.Data decodeLast(BatchSeed seed, Data... data) {
        ReceivedMessage received = LeaderMessages.method()
                .parseResponse(new ByteArrayInputStream(io.thalweg.proto.v1.LeaderMessage.newBuilder()
                        .setPush(Push.newBuilder().addAllData(List.of(data)))
                        .build()
                        .toByteArray()));
        int last = data.length - 1;
        return (LeaderMessage.Data) PeerDecoder.data(
                received.message().getPush().getData(last), received.batches().get(last), seed);
    }

    @Test
    void shouldRefuseABatchOfAnotherPartition() {
        Data encoded = PeerEncoder.data(SLOT, new LeaderMessage.Data(EPOCH, 1, 2, List.of(batch(10))));

        assertThatThrownBy(() -> decodeLast(new BatchSeed(7, 7, 1), encoded))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static RecordBatch batch(long baseOffset) {
        BatchBuilder builder = new BatchBuilder(SEED);
        builder.add(new byte[0], new byte[500], 1_000);
        RecordBatch batch = builder.build();
        batch.stamp(baseOffset, 12, 2_000);
        return batch;
    }
}
