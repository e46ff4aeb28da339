package io.thalweg.client.internal.runtime.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.CompressionRatio;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.runtime.cluster.AlarmTimer;
import io.thalweg.client.internal.runtime.cluster.CallbackQueue;
import io.thalweg.codec.compression.Codec;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Batches that expire in part, or are compressed, while they wait. */
final class PartitionQueueTest {
    private static final int BATCH_BYTES = 10_000;
    private static final int RECORDS = 20;
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    private final CompressionBacklog backlog = new CompressionBacklog();
    private final PartitionQueue queue = new PartitionQueue(PARTITION, new CompressionRatio(BATCH_BYTES), backlog);
    private final List<CompletableFuture<RecordMetadata>> futures = new ArrayList<>();

    /** One batch, with a record sent at each nanosecond from 0 on. */
    private ProducerBatch fill() {
        for (int nanos = 0; nanos < RECORDS; nanos++) {
            CompletableFuture<RecordMetadata> future = new CompletableFuture<>();
            futures.add(future);
            RawRecord record = new RawRecord(null, new byte[10], Headers.empty(), 1);
            queue.append(
                    new TopicQueue.Waiting(record, ProducerRecord.ANY_PARTITION, future, nanos), BATCH_BYTES, true);
        }
        return Objects.requireNonNull(queue.peek());
    }

    @Test
    void shouldKeepNothingOfTheBatchesBeforeAliveInAnOutage() {
        fill();
        for (int nanos = 0; nanos < RECORDS - 1; nanos++) {
            assertThat(queue.takeSentUntil(nanos)).hasSize(1);
        }

        assertThat(futures.get(RECORDS - 1).getNumberOfDependents()).isZero();
    }

    @Test
    void shouldSayThatABatchIsDoneWhenItsLastRecordsHaveTheirOutcome() {
        ProducerBatch whole = fill();
        queue.takeSentUntil(3).forEach(old -> old.future().cancel(false));
        queue.takeSentUntil(7).forEach(old -> old.future().cancel(false));
        assertThat(whole.done()).isNotDone();

        AlarmTimer timer = AlarmTimer.start(System::nanoTime);
        Objects.requireNonNull(queue.take(true)).succeed(PARTITION, 0, new CallbackQueue(Runnable::run, timer));
        timer.stop();

        assertThat(futures).allMatch(CompletableFuture::isDone);
        assertThat(whole.done()).isDone();
    }

    @Test
    void shouldLeaveOneFullBatchToTheSendLoopUnlessCompressionDominates() {
        append(6_000, 6_000);
        assertThat(backlog.takeExcess(0)).isNull();
        append(6_000);
        assertThat(backlog.takeExcess(0))
                .isEqualTo(new CompressionBacklog.Entry(queue, queue.snapshot().get(1)));

        backlog.compressed(0, 100);
        assertThat(backlog.takeExcess(150)).isNull();
        assertThat(backlog.takeExcess(110)).isNotNull();
    }

    @Test
    void shouldNotOfferABatchThatTheSendLoopHasTaken() {
        append(6_000, 6_000, 6_000);
        ProducerBatch taken = Objects.requireNonNull(queue.take(false));

        assertThat(backlog.takeExcess(0)).isNull();
        assertThat(queue.freeze(taken)).isFalse();
    }

    @Test
    void shouldAddNoRecordToABatchThatIsCompressed() {
        ProducerBatch batch = fill();
        assertThat(queue.freeze(batch)).isTrue();
        batch.compressAhead(Codec.GZIP);

        append(1);

        assertThat(queue.snapshot()).extracting(ProducerBatch::count).containsExactly(RECORDS, 1);
    }

    private void append(int... sizes) {
        for (int size : sizes) {
            var record = new RawRecord(null, new byte[size], Headers.empty(), 1);
            queue.append(new TopicQueue.Waiting(record, 0, new CompletableFuture<>(), 0), BATCH_BYTES, true);
        }
    }
}
