package io.thalweg.client.internal.scheduling;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.listener.FinishedOffsets;
import io.thalweg.client.api.listener.Ordering;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.LongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Runs handlers, transactions, rejections and changes of the owner in a random order. */
final class StagingSimulationTest {
    private static final TopicPartition PARTITION = new TopicPartition("orders", 0);

    @Test
    void shouldCommitEachRecordOnceAndEachKeyInOrder() {
        for (long seed = 0; seed < 50; seed++) {
            for (Ordering ordering : Ordering.values()) {
                Run run = new Run(new Random(seed), ordering, 150, offset -> "k" + offset % 7);

                run.finish();

                run.assertComplete(ordering + ", seed " + seed);
            }
        }
    }

    /** Every other record waits, so there are more finished ranges than a commit can name. */
    @Test
    void shouldCommitOnlyRecordsThatTheMetadataCanName() {
        Run run = new Run(new Random(1), Ordering.BY_KEY, 8_000, offset -> offset % 4 == 0 ? "stuck" : "k" + offset);
        run.fill();
        Task<Boolean> stuck = Objects.requireNonNull(run.scheduler.next(0));
        for (Task<Boolean> task = run.scheduler.next(0); task != null; task = run.scheduler.next(0)) {
            run.staging.stage(task, 0);
        }

        for (int round = 0; round < 20; round++) {
            run.commit(run.select(Integer.MAX_VALUE));
        }

        assertThat(run.output).hasSizeBetween(1_000, 1_490);
        run.changeOwner();
        run.scheduler.retryAt(stuck, 0);
        run.finishInOrder();
        run.assertComplete("after a change of the owner");
    }

    @Test
    void shouldNotSpendMetadataOnOffsetsWithoutRecords() {
        Run run = new Run(new Random(1), Ordering.BY_KEY, 8_000, offset -> offset < 15_998 ? "stuck" : "free");
        run.fill();
        run.scheduler.next(0);
        run.staging.stage(Objects.requireNonNull(run.scheduler.next(0)), 0);

        run.commit(run.select(1));

        assertThat(run.output).containsExactly(15_998L);
        assertThat(run.stored.metadata()).hasSizeLessThan(30);
    }

    /** A partition whose records have even offsets, as if a marker followed each. */
    private static final class Run {
        private final Random random;
        private final Ordering ordering;
        private final int records;
        private final LongFunction<String> keys;
        private final Scheduler<Boolean> scheduler;
        private final Staging<Boolean> staging;
        private final Map<Task<Boolean>, Integer> active = new LinkedHashMap<>();
        private final List<Long> output = new ArrayList<>();
        private CommittedOffset stored = CommittedOffset.of(0);
        private @Nullable Selection<Boolean> open;
        private long position;

        Run(Random random, Ordering ordering, int records, LongFunction<String> keys) {
            this.random = random;
            this.ordering = ordering;
            this.records = records;
            this.keys = keys;
            this.scheduler = new Scheduler<>(ordering, records, Long.MAX_VALUE);
            this.staging = new Staging<>(scheduler);
            changeOwner();
        }

        void changeOwner() {
            scheduler.open(PARTITION, FinishedOffsets.of(stored));
            position = stored.offset() + stored.offset() % 2;
        }

        void fill() {
            while (position < 2L * records) {
                add();
            }
        }

        private void add() {
            if (position < 2L * records) {
                byte[] key = keys.apply(position).getBytes(StandardCharsets.UTF_8);
                scheduler.add(
                        new ConsumerRecord<>(new RecordOrigin(PARTITION, 1, 0), position, 0, key, key, Headers.empty()),
                        true);
                position += 2;
                scheduler.advance(PARTITION, new CommittedOffset(position, 1, ""));
            }
        }

        void finish() {
            for (int step = 0; step < 200_000 && stored.offset() < 2L * records; step++) {
                switch (random.nextInt(8)) {
                    case 0, 1 -> add();
                    case 2, 3 -> start();
                    case 4, 5 -> end();
                    case 6 -> transact();
                    default -> {
                        if (random.nextInt(40) == 0) {
                            changeOwner();
                        }
                    }
                }
            }
        }

        void finishInOrder() {
            fill();
            for (Task<Boolean> task = scheduler.next(0); task != null; task = scheduler.next(0)) {
                staging.stage(task, 0);
            }
            commit(select(Integer.MAX_VALUE));
        }

        private void start() {
            Task<Boolean> task = scheduler.next(0);
            if (task != null) {
                assertThat(active.keySet())
                        .noneMatch(other -> ordering != Ordering.NONE
                                && orderOf(other.record().offset())
                                        .equals(orderOf(task.record().offset())));
                int followers = ordering == Ordering.BY_PARTITION
                        ? scheduler.behind(task, random.nextInt(4)).size()
                        : 0;
                active.put(task, followers);
            }
        }

        private void end() {
            if (!active.isEmpty()) {
                Task<Boolean> task = List.copyOf(active.keySet()).get(random.nextInt(active.size()));
                int followers = Objects.requireNonNull(active.remove(task));
                if (random.nextInt(5) == 0) {
                    scheduler.retryAt(task, 0);
                } else {
                    staging.stage(task, followers);
                }
            }
        }

        private void transact() {
            Selection<Boolean> selection = open;
            open = null;
            if (selection == null) {
                staging.takeAbandoned();
                open = select(1 + random.nextInt(20));
            } else if (!selection.tasks().isEmpty() && random.nextInt(4) == 0) {
                staging.unstage(selection.tasks().stream()
                        .filter(task -> random.nextInt(3) == 0)
                        .collect(Collectors.toSet()));
            } else if (!selection.isAbandoned()) {
                commit(selection);
            }
        }

        Selection<Boolean> select(int maxTasks) {
            return staging.select(maxTasks, partition -> true, true);
        }

        void commit(Selection<Boolean> selection) {
            for (Task<Boolean> task : selection.tasks()) {
                output.add(task.record().offset());
                task.followers.forEach(follower -> output.add(follower.record().offset()));
            }
            stored = selection.offsets().getOrDefault(PARTITION, stored);
            staging.committed(selection);
        }

        private String orderOf(long offset) {
            return switch (ordering) {
                case BY_KEY -> keys.apply(offset);
                case BY_PARTITION -> "";
                case NONE -> Long.toString(offset);
            };
        }

        void assertComplete(String description) {
            Map<String, List<Long>> expected = LongStream.range(0, records)
                    .mapToObj(index -> 2 * index)
                    .collect(Collectors.groupingBy(this::orderOf));
            assertThat(output.stream().collect(Collectors.groupingBy(this::orderOf)))
                    .as(description)
                    .isEqualTo(expected);
        }
    }
}
