package io.thalweg.client.internal.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.listener.FinishedOffsets;
import io.thalweg.client.api.listener.Ordering;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class SchedulerTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    private final Scheduler<String> scheduler = new Scheduler<>(Ordering.NONE, 100_000, 10_000_000);

    private void add(long offset, long epoch, int bytes) {
        scheduler.add(
                new ConsumerRecord<>(
                        new RecordOrigin(ORDERS, epoch, 0), offset, 0, null, new byte[bytes], Headers.empty()),
                "");
    }

    private Task<String> next() {
        return Objects.requireNonNull(scheduler.next(0));
    }

    private CommittedOffset commit() {
        return Objects.requireNonNull(scheduler.commits().get(ORDERS));
    }

    @Test
    void shouldTakeNothingBeyondItsBytes() {
        scheduler.open(ORDERS, FinishedOffsets.none());
        add(1, 1, 10_000_000);
        assertThat(scheduler.room(ORDERS)).isZero();

        scheduler.finish(next());

        assertThat(scheduler.room(ORDERS)).isPositive();
    }

    @Test
    void shouldNotSkipRecordsThatGotFinishedOffsetsAfterARecovery() {
        FinishedOffsets before = FinishedOffsets.none();
        before.add(5, 50, 1);
        scheduler.open(ORDERS, before);

        add(5, 1, 0);
        add(7, 2, 0);

        assertThat(next().record().offset()).isEqualTo(7);
        assertThat(commit()).isEqualTo(new CommittedOffset(7, 1, ""));
    }

    @Test
    void shouldNotFinishRecordsOfANewOwnershipWithAnAbandonedBatch() {
        Scheduler<String> ordered = new Scheduler<>(Ordering.BY_PARTITION, 100, 100_000);
        Runnable own = () -> {
            ordered.open(ORDERS, FinishedOffsets.none());
            IntStream.range(0, 3)
                    .forEach(offset -> ordered.add(ConsumerRecord.of("orders", 0, offset, null, new byte[0]), ""));
        };
        own.run();
        Task<String> abandoned = Objects.requireNonNull(ordered.next(0));
        assertThat(ordered.behind(abandoned, 5)).hasSize(2);

        own.run();
        assertThat(ordered.behind(abandoned, 5)).isEmpty();
        ordered.finish(abandoned, 2);

        assertThat(ordered.unfinished()).isEqualTo(3);
        ordered.finish(Objects.requireNonNull(ordered.next(0)), 1);
        assertThat(Objects.requireNonNull(ordered.next(0)).record().offset()).isEqualTo(2);
        assertThat(Objects.requireNonNull(ordered.commits().get(ORDERS)).offset())
                .isEqualTo(2);
    }

    @Test
    void shouldBeginAnewWhenTheReaderGoesBack() {
        scheduler.open(ORDERS, FinishedOffsets.none());
        add(90, 1, 0);
        Task<String> cut = next();

        add(3, 1, 0);
        scheduler.finish(cut);

        assertThat(commit()).isEqualTo(CommittedOffset.of(3));
    }

    @Test
    void shouldForgetTheHighestRangesWhenACommitIsFull() {
        scheduler.open(ORDERS, FinishedOffsets.none());
        for (int offset = 0; offset < 10_000; offset += 2) {
            add(offset, 1, 0);
            add(offset + 1, 1, 0);
            next();
            scheduler.finish(next());
        }

        FinishedOffsets kept = FinishedOffsets.of(commit());

        assertThat(commit().metadata()).hasSizeLessThanOrEqualTo(4_096);
        assertThat(IntStream.range(0, 10_000).filter(offset -> kept.contains(offset, 1)))
                .hasSizeGreaterThan(1_400)
                .allMatch(offset -> offset % 2 == 1 && offset < 3_000);
    }
}
