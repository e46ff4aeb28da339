package io.thalweg.client.testing;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.client.internal.batching.CompactedTopicRule;
import io.thalweg.client.internal.batching.IndexedTopicRule;
import io.thalweg.client.internal.batching.Interrupts;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.batching.RecordSerializer;
import io.thalweg.client.internal.runtime.observe.WatchedFuture;
import io.thalweg.client.internal.runtime.produce.UnobservedFailures;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory producer for tests. It serializes, partitions and validates records like the real producer, but each
 * send completes before it returns, unless the test calls {@link #hold}. Callbacks run on the calling thread.
 * Thread-safe.
 */
public final class FakeProducer<K, V> implements Producer<K, V> {
    /** The default of a topic's {@code max.message.bytes}. */
    static final int LARGEST_RECORD = 1 << 20;

    private final FakeTopics topics;
    private final ProducerSettings<K, V> settings;
    private final RecordSerializer<K, V> serializer;
    private final Runnable unwatch;
    private final Map<String, AtomicInteger> keyless;
    private final @Nullable FakeTransaction transaction;
    private final List<ProducerRecord<K, V>> sent = new ArrayList<>();
    private final List<Send<K, V>> waiting = new ArrayList<>();
    private final Queue<Fault> faults = new ArrayDeque<>();
    private final UnobservedFailures failures = new UnobservedFailures();
    private boolean holding;
    private boolean closed;

    private record Send<K, V>(
            ProducerRecord<K, V> record,
            RawRecord raw,
            FakeLog log,
            Instant at,
            CompletableFuture<RecordMetadata> future) {}

    private record Fault(ErrorReason reason, boolean stored) {}

    FakeProducer(FakeTopics topics, ProducerSettings<K, V> settings) {
        this(topics, settings, new ConcurrentHashMap<>(), null);
    }

    /** @param keyless counts each topic's records without a key, which go to the partitions in turn */
    FakeProducer(
            FakeTopics topics,
            ProducerSettings<K, V> settings,
            Map<String, AtomicInteger> keyless,
            @Nullable FakeTransaction transaction) {
        this.keyless = keyless;
        this.transaction = transaction;
        this.topics = topics;
        this.settings = settings;
        this.serializer = new RecordSerializer<>(settings, topics.clock());
        this.unwatch = topics.clock().watch(this::completeDue);
    }

    /**
     * Creates a standalone producer, for which every topic exists and has one partition. Use {@link FakeTopics} for
     * other cases.
     */
    public static <K, V> FakeProducer<K, V> of(Serializer<K> keys, Serializer<V> values) {
        return new FakeTopics(new ManualClock(), true).producer(keys, values);
    }

    /** Returns the stored records in order, as they were passed to {@code send}. */
    public synchronized List<ProducerRecord<K, V>> sent() {
        return List.copyOf(sent);
    }

    /** Makes the next send fail with this reason, without storing the record. Each call adds one failure. */
    public synchronized void failNext(ErrorReason reason) {
        faults.add(new Fault(Objects.requireNonNull(reason, "the reason must not be null"), false));
    }

    /**
     * Simulates a lost response: the next record is stored, but its send fails with {@code CONNECTION_LOST} and an
     * unknown outcome.
     */
    public synchronized void loseNextAnswer() {
        faults.add(new Fault(ErrorReason.CONNECTION_LOST, true));
    }

    /**
     * Simulates an unavailable cluster. Sends remain pending until {@link #release} is called, the producer is closed,
     * or their delivery timeout expires on the manual clock.
     */
    public synchronized void hold() {
        holding = true;
    }

    /** Ends the simulated outage, and stores the pending records. */
    public void release() {
        synchronized (this) {
            holding = false;
        }
        completeDue();
    }

    public synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public CompletableFuture<RecordMetadata> send(ProducerRecord<K, V> record) {
        Objects.requireNonNull(record, "the record must not be null");
        CompletableFuture<RecordMetadata> future = new WatchedFuture<>(null);
        Send<K, V> send;
        try {
            RawRecord raw = serializer.serialize(record).owned();
            send = new Send<>(record, raw, route(record, raw), topics.clock().instant(), future);
        } catch (ThalwegException e) {
            fail(future, isClosed() ? closedProducer() : e);
            return future;
        }
        synchronized (this) {
            waiting.add(send);
        }
        completeDue();
        return send.future();
    }

    /** A transaction reports the failures of its own sends. */
    private void fail(CompletableFuture<RecordMetadata> future, ThalwegException cause) {
        if (transaction == null) {
            failures.add(future, cause);
        }
        future.completeExceptionally(cause);
    }

    private FakeLog route(ProducerRecord<K, V> record, RawRecord raw) {
        if (topics.isCompacted(record.topic()) && !CompactedTopicRule.accepts(raw)) {
            throw CompactedTopicRule.rejection(record.topic(), raw);
        }
        if (topics.isIndexed(record.topic())) {
            IndexedTopicRule.check(record.topic(), raw);
        }
        if (record.partition() != ProducerRecord.ANY_PARTITION) {
            return topics.log(record.topic(), record.partition());
        }
        int count = topics.logs(record.topic()).size();
        int chosen;
        try {
            chosen = settings.partitioner().partition(record.topic(), raw.key(), count);
        } catch (Throwable e) {
            throw ThalwegException.of(
                    ErrorReason.INVALID_REQUEST, "the partitioner failed: " + e, Map.of("topic", record.topic()), e);
        }
        if (chosen == Partitioner.STICKY) {
            AtomicInteger turns = keyless.computeIfAbsent(record.topic(), first -> new AtomicInteger());
            chosen = turns.getAndIncrement() % count;
        }
        return topics.log(record.topic(), chosen);
    }

    /** Decides in order under the lock, and tells without it. */
    private void completeDue() {
        List<Runnable> outcomes = new ArrayList<>();
        synchronized (this) {
            while (!waiting.isEmpty() && (closed || !holding || isExpired(waiting.get(0)))) {
                Send<K, V> send = waiting.remove(0);
                try {
                    RecordMetadata stored = deliver(send);
                    outcomes.add(() -> send.future().complete(stored));
                } catch (ThalwegException e) {
                    outcomes.add(() -> fail(send.future(), e));
                }
            }
        }
        outcomes.forEach(Runnable::run);
    }

    private boolean isExpired(Send<K, V> send) {
        return topics.clock().hasPassed(settings.delivery().deliveryTimeout(), send.at());
    }

    private RecordMetadata deliver(Send<K, V> send) {
        if (closed) {
            throw closedProducer();
        }
        if (holding) {
            throw ThalwegException.of(
                    ErrorReason.DELIVERY_EXPIRED,
                    "a record could not be sent within " + settings.delivery().deliveryTimeout());
        }
        long largest = Math.min(LARGEST_RECORD, settings.batching().bufferMemory());
        if (send.raw().maxSize() > largest) {
            throw ThalwegException.of(
                    ErrorReason.RECORD_TOO_LARGE,
                    "a record of about " + send.raw().maxSize() + " bytes; at most " + largest + " can be sent");
        }
        topics.checkPlacement(send.log(), send.raw().key());
        topics.checkSchemaId(send.record().topic() + "-key", send.raw().key());
        topics.checkSchemaId(send.record().topic() + "-value", send.raw().value());
        Fault fault = faults.poll();
        if (fault == null) {
            return store(send);
        }
        if (fault.stored()) {
            store(send);
        }
        throw ThalwegException.of(fault.reason(), "simulated send failure");
    }

    private RecordMetadata store(Send<K, V> send) {
        long offset = send.log().append(send.raw(), send.record().headers(), transaction);
        sent.add(send.record());
        return new RecordMetadata(send.log().partition(), offset, send.raw().createTime());
    }

    private static ThalwegException closedProducer() {
        return ThalwegException.of(ErrorReason.CLOSED, "the producer is closed");
    }

    @Override
    public RecordMetadata sendAndWait(ProducerRecord<K, V> record) {
        Interrupts.check("the record was sent");
        try {
            return send(record).get();
        } catch (InterruptedException e) {
            throw Interrupts.whileWaitingFor("the release of a held send", true);
        } catch (ExecutionException e) {
            throw ThalwegException.from(e);
        }
    }

    @Override
    public synchronized CompletableFuture<Void> flush() {
        WatchedFuture<Void> flushed = new WatchedFuture<>(null);
        CompletableFuture.allOf(waiting.stream().map(Send::future).toArray(CompletableFuture<?>[]::new))
                .whenComplete((_, _) -> failures.completeFlush(flushed));
        return flushed;
    }

    /** Closes the producer without waiting. Pending records fail with {@code CLOSED}. */
    @Override
    public void close(Duration timeout) {
        close();
    }

    @Override
    public void close() {
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
        }
        unwatch.run();
        completeDue();
        failures.throwUnreported();
    }
}
