package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.CompactedTopicRule;
import io.thalweg.client.internal.batching.CompressionRatio;
import io.thalweg.client.internal.batching.IndexedTopicRule;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.routing.ClusterView;
import io.thalweg.client.internal.routing.PartitionRoute;
import io.thalweg.client.internal.routing.TopicRoute;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The queues of one topic. Records that come before the topic is known wait here, in order, and move to their
 * partitions when it is. So do records during a {@link Repartitioning}. Thread-safe; once the topic is known, no
 * lock of the topic is taken.
 */
final class TopicQueue {
    private static final int PARTITIONS_COMPARED = 16;

    private final String topic;
    private final ProducerSettings<?, ?> settings;
    private final int mostRoom;
    private final AtomicInteger roundRobin;
    private final KeylessTurns turns;
    private final Object lock = new Object();
    private List<Waiting> waiting = new ArrayList<>();
    private @Nullable ThalwegException closedFor;
    private volatile PartitionQueue @Nullable [] partitions;
    /** Belongs to the send loop. */
    private @Nullable Repartitioning growth;

    private volatile @Nullable UUID topicId;
    private final CompressionRatio compressed;
    private final CompressionBacklog backlog = new CompressionBacklog();
    private volatile int mostBytes;
    private volatile boolean compacted;
    private volatile boolean indexed;
    private volatile int sticky;
    private volatile List<PartitionRoute> routes = List.of();

    /** @param mostRoom most bytes of records in a batch before they are compressed, at least {@code batchSize} */
    TopicQueue(String topic, ProducerSettings<?, ?> settings, int mostRoom, int firstPartition) {
        this.topic = topic;
        this.settings = settings;
        this.mostRoom = mostRoom;
        this.mostBytes = mostRoom;
        this.compressed = new CompressionRatio(settings.batching().batchSize());
        this.roundRobin = new AtomicInteger(firstPartition);
        this.turns = new KeylessTurns(firstPartition);
    }

    record Attempt(UUID topicId, ProducerBatch batch) {}

    /**
     * A record whose topic is not known yet.
     *
     * @param settings the settings that choose the partition, or null for the producer's
     * @param earlier the batch in which the record was sent to a deleted topic
     */
    record Waiting(
            RawRecord record,
            int partition,
            CompletableFuture<RecordMetadata> future,
            long createdNanos,
            @Nullable ProducerSettings<?, ?> settings,
            @Nullable Attempt earlier) {
        Waiting(
                RawRecord record,
                int partition,
                CompletableFuture<RecordMetadata> future,
                long createdNanos,
                @Nullable ProducerSettings<?, ?> settings) {
            this(record, partition, future, createdNanos, settings, null);
        }

        Waiting(RawRecord record, int partition, CompletableFuture<RecordMetadata> future, long createdNanos) {
            this(record, partition, future, createdNanos, null);
        }

        Waiting after(Attempt attempt) {
            return new Waiting(record, partition, future, createdNanos, settings, attempt);
        }

        /** The deleted topic that may have the record, as far as its leader has responded by now. */
        @Nullable
        UUID maybeStoredIn() {
            return earlier != null && (earlier.batch.isSent() || earlier.batch.maybeStored()) ? earlier.topicId : null;
        }

        /** Independent of the arrays that the caller may fill anew. */
        private Waiting owned() {
            return new Waiting(record.owned(), partition, future, createdNanos, settings);
        }
    }

    CompressionBacklog backlog() {
        return backlog;
    }

    String topic() {
        return topic;
    }

    /**
     * Appends a record. Returns the queue if the loop must look at it.
     *
     * @throws ThalwegException if the record cannot go into this topic
     */
    @Nullable
    PartitionQueue append(Waiting entry) {
        while (true) {
            PartitionQueue[] known = partitions;
            if (known == null) {
                synchronized (lock) {
                    if (closedFor != null) {
                        throw closedFor;
                    }
                    known = partitions;
                    if (known == null) {
                        waiting.add(entry.owned());
                        return null;
                    }
                }
            }
            try {
                return append(entry, known);
            } catch (ThalwegException e) {
                if (e.reason() != ErrorReason.CLOSED || partitions == known) {
                    throw e;
                }
                // The queues were those of a topic that has grown, or that is gone; another one may have its name.
            }
        }
    }

    private @Nullable PartitionQueue append(Waiting entry, PartitionQueue[] known) {
        if (compacted && !CompactedTopicRule.accepts(entry.record)) {
            throw CompactedTopicRule.rejection(topic, entry.record);
        }
        if (indexed) {
            IndexedTopicRule.check(topic, entry.record);
        }
        int chosen = entry.partition;
        if (chosen == ProducerRecord.ANY_PARTITION) {
            ProducerSettings<?, ?> sender = entry.settings == null ? settings : entry.settings;
            chosen = choose(sender.partitioner(), entry.record.key(), known.length);
            if (chosen == Partitioner.STICKY) {
                return switch (sender.keyless()) {
                    case ADAPTIVE -> appendAdaptive(entry, known);
                    case ROUND_ROBIN ->
                        appendTo(entry, known[Math.floorMod(roundRobin.incrementAndGet(), known.length)]);
                    case STICKY -> appendSticky(entry, known);
                };
            }
        }
        if (chosen < 0 || chosen >= known.length) {
            throw outOfRange("there is no partition " + chosen + " in topic " + topic, chosen, known.length);
        }
        return appendTo(entry, known[chosen]);
    }

    private @Nullable PartitionQueue appendTo(Waiting entry, PartitionQueue queue) {
        return append(entry, queue, true) == PartitionQueue.Appended.BEGAN ? queue : null;
    }

    private @Nullable PartitionQueue appendAdaptive(Waiting entry, PartitionQueue[] known) {
        int current = turns.continueRun(entry.createdNanos, known.length);
        if (current != KeylessTurns.NONE && append(entry, known[current], false) == PartitionQueue.Appended.JOINED) {
            return null;
        }
        return appendTo(entry, known[turns.nextTurn(entry.createdNanos, known, routes)]);
    }

    /** An application's partitioner may do anything, also throw checked exceptions: not all languages declare them. */
    private int choose(Partitioner chooser, byte @Nullable [] key, int count) {
        int chosen;
        try {
            chosen = chooser.partition(topic, key, count);
        } catch (Throwable e) {
            throw ThalwegException.of(
                    ErrorReason.INVALID_REQUEST,
                    "the partitioner failed for a record of topic " + topic + ": " + e,
                    Map.of("topic", topic),
                    e);
        }
        if (chosen != Partitioner.STICKY && (chosen < 0 || chosen >= count)) {
            throw outOfRange("the partitioner chose partition " + chosen + " of topic " + topic, chosen, count);
        }
        return chosen;
    }

    /**
     * Fills the batch of one partition, and goes on with the next partition when that batch is full or gone. Partitions
     * take turns, but one with fewer batches waiting goes first: a slow leader must not fill the memory of the
     * producer. (Kafka's KIP-794 has the idea.)
     */
    private @Nullable PartitionQueue appendSticky(Waiting entry, PartitionQueue[] known) {
        PartitionQueue queue = known[sticky % known.length];
        if (append(entry, queue, false) == PartitionQueue.Appended.JOINED) {
            return null;
        }
        int next = leastWaiting(known, roundRobin.incrementAndGet());
        sticky = next;
        return appendTo(entry, known[next]);
    }

    private static int leastWaiting(PartitionQueue[] known, int first) {
        int best = Math.floorMod(first, known.length);
        for (int step = 1; step < Math.min(known.length, PARTITIONS_COMPARED); step++) {
            int next = Math.floorMod(first + step, known.length);
            if (known[next].waiting() < known[best].waiting()) {
                best = next;
            }
        }
        return best;
    }

    private PartitionQueue.Appended append(Waiting entry, PartitionQueue queue, boolean mayBegin) {
        PartitionQueue.Appended outcome = queue.append(entry, mostBytes, mayBegin);
        if (outcome == PartitionQueue.Appended.CLOSED) {
            throw ThalwegException.of(ErrorReason.CLOSED, "the producer is closed");
        }
        return outcome;
    }

    private ThalwegException outOfRange(String what, int partition, int partitions) {
        return ThalwegException.of(
                ErrorReason.PARTITION_OUT_OF_RANGE,
                what + ", which has " + partitions,
                Map.of(
                        "topic", topic,
                        "partition", Integer.toString(partition),
                        "partitions", Integer.toString(partitions)),
                null);
    }

    /**
     * The topic is known now, or has changed. Returns the queues of all partitions if they are new, else none. The
     * records that waited and cannot be placed are handed to {@code refused}.
     */
    List<PartitionQueue> known(TopicRoute route, Refusal refused) {
        mostBytes = Math.min(mostRoom, route.maxBatchBytes());
        compacted = route.compacted();
        indexed = route.indexed();
        routes = route.partitions();
        List<PartitionQueue> fresh = new ArrayList<>();
        synchronized (lock) {
            if (partitions != null || closedFor != null || (growth != null && !growth.isDrained())) {
                return fresh;
            }
            growth = null;
            for (int i = 0; i < route.partitions().size(); i++) {
                fresh.add(new PartitionQueue(new TopicPartition(topic, i), compressed, backlog));
            }
            PartitionQueue[] all = fresh.toArray(PartitionQueue[]::new);
            for (Waiting entry : waiting) {
                try {
                    if (route.id().equals(entry.maybeStoredIn())) {
                        // The deletion was undone. The record would get a new sequence, and might be stored twice.
                        throw DeliveryErrors.noTopic(topic);
                    }
                    append(entry, all);
                } catch (Throwable e) {
                    refused.refuse(entry, ThalwegException.from(e));
                }
            }
            waiting = new ArrayList<>();
            topicId = route.id();
            partitions = all;
        }
        return fresh;
    }

    /** Whether the queues are for fewer partitions than the topic has. */
    boolean isOutgrownBy(TopicRoute route) {
        PartitionQueue[] known = partitions;
        return known != null && known.length < route.partitions().size();
    }

    /** Closes the queues. New records wait until the partitions are drained. */
    void hold(Repartitioning until) {
        forget(List::of);
        growth = until;
    }

    boolean isHeld() {
        return growth != null;
    }

    /** Records that were in a queue wait again, ahead of all others. */
    void putBack(List<Waiting> entries) {
        synchronized (lock) {
            waiting.addAll(0, entries);
        }
    }

    /** Whether the queues are those of a topic that is gone. */
    boolean isOutdated(ClusterView view) {
        TopicRoute route = view.topic(topic);
        return (partitions != null || growth != null)
                && (route == null ? view.isMissing(topic) : !route.id().equals(topicId));
    }

    /**
     * The topic is gone: its partitions, and all that was known of them, count no more. Records without an outcome wait
     * for the next topic of the name.
     *
     * @param unfinished takes them from the partitions, in order
     */
    void forget(Supplier<List<Waiting>> unfinished) {
        synchronized (lock) {
            PartitionQueue[] before = partitions;
            partitions = null;
            growth = null;
            if (before != null) {
                List.of(before).forEach(PartitionQueue::close);
            }
            List<Waiting> all = new ArrayList<>(unfinished.get());
            all.addAll(waiting);
            waiting = all;
        }
    }

    /** Told about records that could not be placed. */
    interface Refusal {
        void refuse(Waiting entry, ThalwegException cause);
    }

    boolean isKnown() {
        return partitions != null;
    }

    /** Futures of the records that wait for the topic. */
    List<CompletableFuture<RecordMetadata>> waitingFutures() {
        synchronized (lock) {
            return waiting.stream().map(Waiting::future).toList();
        }
    }

    /** What the records that wait for the topic hold of the producer's memory, in bytes. */
    long waitingBytes() {
        synchronized (lock) {
            return waiting.stream().mapToLong(entry -> entry.record.maxSize()).sum();
        }
    }

    /** Takes the records that wait for the topic and were sent before that time. */
    List<Waiting> takeOlderThan(long nanos) {
        synchronized (lock) {
            List<Waiting> old = new ArrayList<>();
            List<Waiting> young = new ArrayList<>();
            waiting.forEach(entry -> (entry.createdNanos - nanos < 0 ? old : young).add(entry));
            waiting = young;
            return old;
        }
    }

    /** Takes all records that wait for the topic. */
    List<Waiting> takeWaiting() {
        synchronized (lock) {
            List<Waiting> all = waiting;
            waiting = new ArrayList<>();
            return all;
        }
    }

    /** Takes no more records; returns those that wait for the topic. */
    List<Waiting> close(ThalwegException cause) {
        synchronized (lock) {
            closedFor = cause;
            return takeWaiting();
        }
    }
}
