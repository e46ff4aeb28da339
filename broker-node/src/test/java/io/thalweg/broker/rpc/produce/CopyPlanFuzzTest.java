package io.thalweg.broker.rpc.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchCheck;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.BatchValidator;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.KafkaLibrary;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.codec.compression.Codec;
import io.thalweg.fuzzing.FuzzRules;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.CopyBatchesRequest;
import io.thalweg.proto.v1.CopyBatchesResponse;
import io.thalweg.proto.v1.ProduceResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Any bytes as a request to copy batches, and what good ones come to. */
final class CopyPlanFuzzTest implements FuzzRules {

    private static final PartitionId TARGET = new PartitionId(new TopicId(new UUID(1, 2)), 3);
    private static final BatchSeed SOURCE = new BatchSeed(0, 0, 3);
    private static final Appender.Outcome STORED = new Appender.Outcome(ProduceResponse.getDefaultInstance(), null);

    @Override
    public List<byte[]> seeds() {
        return List.of(
                request(1, batch(1), batch(2), batch(9)).toByteArray(),
                request(7, batch(5)).toByteArray(),
                request(1, kafka(5)).toBuilder().setFromOffset(6).build().toByteArray());
    }

    @Override
    public void feed(byte[] input) {
        CopyPlan plan;
        try {
            plan = CopyPlan.of(TARGET, CopyBatchesRequest.parseFrom(input));
        } catch (InvalidProtocolBufferException | RejectedException e) {
            return;
        }
        assertThat(plan.appends().size()).isLessThanOrEqualTo(CopyPlan.MOST_APPENDS);
        assertThat(plan.appends().stream().limit(8).map(AppendRequest::batch))
                .allMatch(batch -> batch.isCopy()
                        && BatchValidator.validateStored(batch, BatchIntake.seed(TARGET)) instanceof BatchCheck.Sound);
    }

    @Test
    void shouldKeepOffsetsBehindGapsAndChainTheAppends() throws RejectedException {
        List<AppendRequest> appends =
                CopyPlan.of(TARGET, request(2, batch(1), batch(1_500_000_000))).appends();

        assertThat(appends)
                .extracting(append -> append.expectedLogEnd().getAsLong())
                .containsExactly(2L, 3L, 3L + (1 << 30), 1_500_000_000L);
        assertThat(appends).extracting(append -> append.batch().isControl()).containsExactly(false, true, true, false);
        assertThat(appends.get(3).predecessor()).isSameAs(appends.get(2).batch());
    }

    @Test
    void shouldLeaveTheRestOfAVeryLongGapToTheNextCall() throws RejectedException {
        CopyBatchesResponse answer =
                CopyPlan.of(TARGET, request(1, batch(1), batch(1L << 50))).answer();

        assertThat(answer.getBatches()).isOne();
        assertThat(answer.getLogEnd()).isEqualTo(2 + (CopyPlan.MOST_APPENDS - 1L) * (1 << 30));
    }

    @Test
    void shouldRefuseControlBatchesDisorderAndBatchesOfAnotherPartition() {
        RecordBatch expiry = ControlRecords.producerExpiry(SOURCE, new ControlRecords.ProducerExpiry(5), 5);
        RecordBatch foreign = CopiedBatches.copy(batch(1), new BatchSeed(0, 0, 4));

        for (var wrong : List.of(request(1, expiry), request(1, batch(2), batch(1)), request(1, foreign))) {
            assertThatThrownBy(() -> CopyPlan.of(TARGET, wrong)).isInstanceOf(RejectedException.class);
        }
    }

    @Test
    void shouldCopyKafkaRecordsAsTheyAreAndCountTheOffsetsOfASparseBatch() throws RejectedException {
        RecordBatch sparse = KafkaLibrary.only(kafka(1), SOURCE, 1L, 4L);

        CopyPlan plan = CopyPlan.of(TARGET, request(1, sparse, kafka(5)));

        assertThat(plan.answer().getLogEnd()).isEqualTo(9);
        assertThat(plan.appends())
                .extracting(append -> KafkaLibrary.read(KafkaLibrary.fetched(append.batch())))
                .containsExactly(KafkaLibrary.walked(sparse), KafkaLibrary.walked(kafka(5)));
        assertThat(plan.appends().get(0).batch().recordBytes()).isEqualTo(sparse.recordBytes());
    }

    @Test
    void shouldLeaveOutWhatATrimHasDeletedOfTheFirstBatch() throws RejectedException {
        var request = request(7, kafka(5), batch(9)).toBuilder().setFromOffset(7);

        List<AppendRequest> appends = CopyPlan.of(TARGET, request.build()).appends();

        RecordBatch rest = appends.get(0).batch();
        assertThat(KafkaLibrary.walked(rest))
                .isEqualTo(KafkaLibrary.walked(kafka(5)).subList(2, 4));
        assertThat(rest.baseSequence()).isEqualTo(7);
        assertThat(rest.appendTimeMillis()).isEqualTo(kafka(5).appendTimeMillis());
        assertThat(appends)
                .extracting(append -> append.expectedLogEnd().getAsLong())
                .containsExactly(7L, 9L);
        assertThatThrownBy(() -> CopyPlan.of(TARGET, request.setFromOffset(9).build()))
                .isInstanceOf(RejectedException.class);
    }

    @Test
    void shouldAppendALargeRequestInWavesUntilOneFails() throws RejectedException {
        var budget = new AppendBudget(64 << 20, 1);
        List<Consumer<Appender.Outcome>> pending = new ArrayList<>();
        var response = new CopyWaves((append, outcome) -> pending.add(outcome), budget).append(TARGET, threeWaves());

        assertThat(pending).hasSize(CopyPlan.MOST_APPENDS);
        List.copyOf(pending).forEach(outcome -> outcome.accept(STORED));
        assertThat(budget.held()).isPositive();
        List.copyOf(pending).forEach(outcome -> outcome.accept(Appender.Outcome.failed(budget.exhausted())));

        assertThat(pending).hasSize(2 * CopyPlan.MOST_APPENDS);
        assertThat(response).isCompletedExceptionally();
        assertThat(budget.held()).isZero();
    }

    @Test
    void shouldAppendOneWaveIfMemoryIsShort() throws RejectedException {
        var waves = new CopyWaves((append, outcome) -> outcome.accept(STORED), new AppendBudget(1 << 20, 1));

        assertThat(waves.append(TARGET, threeWaves()).join().getBatches()).isEqualTo(CopyPlan.MOST_APPENDS);
    }

    private static CopyBatchesRequest threeWaves() {
        return request(
                0,
                LongStream.rangeClosed(0, 2L * CopyPlan.MOST_APPENDS)
                        .mapToObj(CopyPlanFuzzTest::batch)
                        .toArray(RecordBatch[]::new));
    }

    private static RecordBatch kafka(long offset) {
        return KafkaLibrary.stored(KafkaLibrary.sent(Codec.GZIP, 7, 0, 0, KafkaLibrary.records(4, 2)), SOURCE, offset);
    }

    private static RecordBatch batch(long offset) {
        RecordBatch batch = new BatchBuilder(SOURCE)
                .producer(7, 0, 0)
                .add(new byte[1], new byte[2], 5)
                .build();
        batch.stamp(offset, 4, 6);
        return batch;
    }

    private static CopyBatchesRequest request(long logEnd, RecordBatch... batches) {
        return CopyBatchesRequest.newBuilder()
                .setExpectedLogEnd(logEnd)
                .setSourceTopicId(ByteString.copyFrom(new byte[16]))
                .setBatches(ByteString.copyFrom(Stream.of(batches)
                        .map(batch -> ByteString.copyFrom(batch.bytes()))
                        .toList()))
                .build();
    }
}
