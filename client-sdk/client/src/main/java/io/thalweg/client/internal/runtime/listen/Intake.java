package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecords;
import io.thalweg.client.api.listener.FinishedOffsets;
import io.thalweg.client.internal.runtime.cluster.Answers;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.consume.ConsumerControl;
import io.thalweg.client.internal.runtime.consume.PollConsumer;
import io.thalweg.client.internal.scheduling.Scheduler;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings records from the consumer into the queue, as far as their partition has room. A partition opens when it is
 * known what its former owners have finished. Belongs to the polling thread.
 */
final class Intake {
    private static final Logger LOG = LoggerFactory.getLogger(Intake.class);
    private static final long SECOND_NANOS = 1_000_000_000;

    private final Consumer<byte[], byte[]> consumer;
    private final ConsumerControl control;
    private final WorkQueue queue;
    private final Clocks clocks;
    private final Set<TopicPartition> unopened = new HashSet<>();
    private final Map<TopicPartition, UUID> topicIds = new ConcurrentHashMap<>();
    private @Nullable DeadLetterTopic unprepared;
    private @Nullable CompletableFuture<Map<TopicPartition, CommittedOffset>> lookup;
    private long nextLookupNanos;
    private long nextPauseNanos;

    Intake(
            PollConsumer<byte[], byte[]> consumer,
            WorkQueue queue,
            Clocks clocks,
            @Nullable DeadLetterTopic deadLetters) {
        this.consumer = consumer;
        this.control = consumer.control();
        this.queue = queue;
        this.clocks = clocks;
        this.unprepared = deadLetters;
        this.nextLookupNanos = clocks.nowNanos();
        this.nextPauseNanos = nextLookupNanos;
        control.boundPolls(this::demand);
    }

    ConsumerControl control() {
        return control;
    }

    void assign(Set<TopicPartition> partitions) {
        unopened.addAll(partitions);
        lookup = null;
        consumer.wakeup();
    }

    void drop(Set<TopicPartition> partitions) {
        unopened.removeAll(partitions);
        topicIds.keySet().removeAll(partitions);
        queue.drop(partitions);
    }

    void poll(Duration timeout) {
        open();
        pauseBacklogged();
        ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
        if (!records.isEmpty()) {
            queue.change(tasks -> records.forEach(record -> tasks.add(record, new Delivery())));
        }
    }

    private int demand(TopicPartition partition, @Nullable UUID topicId) {
        return topicId != null && isRecreated(partition, topicId) ? 0 : queue.ask(tasks -> tasks.room(partition));
    }

    private boolean isRecreated(TopicPartition partition, UUID topicId) {
        return !topicIds.computeIfAbsent(partition, first -> topicId).equals(topicId);
    }

    /** Returns the id of the topic that the queue's records of this partition are from. Any thread may ask. */
    @Nullable
    UUID topicId(TopicPartition partition) {
        return topicIds.get(partition);
    }

    /** Lets commits pass offsets without records, and keep the start that the reset policy has chosen. */
    void notePositions() {
        dropRecreated();
        Map<TopicPartition, CommittedOffset> positions = control.positions();
        queue.change(tasks -> positions.forEach(tasks::advance));
    }

    /** What may be committed now. */
    Map<TopicPartition, CommittedOffset> finished() {
        dropRecreated();
        return queue.ask(Scheduler::commits);
    }

    /** Offsets of a deleted topic must not be committed for another one of its name. */
    private void dropRecreated() {
        control.topicIds().forEach((partition, topicId) -> {
            if (isRecreated(partition, topicId)) {
                drop(Set.of(partition));
                assign(Set.of(partition));
            }
        });
    }

    private void open() {
        CompletableFuture<Map<TopicPartition, CommittedOffset>> answer = lookup;
        if (answer == null && !unopened.isEmpty() && clocks.nowNanos() - nextLookupNanos >= 0) {
            Set<TopicPartition> asked = Set.copyOf(unopened);
            CompletableFuture<?> prepared = unprepared == null ? CompletableFuture.allOf() : unprepared.prepare();
            lookup = prepared.thenCompose(done -> control.committed(asked));
            lookup.whenComplete((commits, failure) -> consumer.wakeup());
        } else if (answer != null && answer.isDone()) {
            lookup = null;
            try {
                openAt(answer.join());
            } catch (CompletionException e) {
                LOG.warn("the listener cannot start reading {} yet: {}", unopened, Answers.explain(e));
                nextLookupNanos = clocks.nowNanos() + SECOND_NANOS;
            }
        }
    }

    private void openAt(Map<TopicPartition, CommittedOffset> commits) {
        for (TopicPartition partition : unopened) {
            FinishedOffsets inherited = FinishedOffsets.of(commits.getOrDefault(partition, CommittedOffset.of(0)));
            queue.change(tasks -> tasks.open(partition, inherited));
        }
        unopened.clear();
        unprepared = null;
    }

    /**
     * What is fetched for a backlogged partition holds credit that other partitions of its broker need. A pause frees
     * that, but the records must be fetched again: so only while workers lack work, and once a second.
     */
    private void pauseBacklogged() {
        consumer.resume(consumer.paused().stream()
                .filter(partition -> !isBacklogged(partition))
                .toList());
        if (clocks.nowNanos() - nextPauseNanos < 0) {
            return;
        }
        nextPauseNanos = clocks.nowNanos() + SECOND_NANOS;
        Set<TopicPartition> owned = consumer.assignment();
        List<TopicPartition> backlogged =
                owned.stream().filter(this::isBacklogged).toList();
        if (backlogged.size() < owned.size() && queue.hasIdleWorker()) {
            consumer.pause(backlogged);
        }
    }

    private boolean isBacklogged(TopicPartition partition) {
        return queue.ask(tasks -> tasks.isBacklogged(partition));
    }
}
