package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.producer.BatchingSettings;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.batching.RecordSerializer;
import io.thalweg.client.internal.runtime.cluster.Answers;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The producer: serializes and queues on the caller's thread, everything else happens on the send loop. */
public final class BackgroundProducer<K, V> implements Producer<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundProducer.class);

    private final ClientCore core;
    private final ProducerSettings<K, V> settings;
    private final RecordSerializer<K, V> serializer;
    private final boolean intercepted;
    private final ProducerMeters meters;
    private final MemoryBudget budget;
    private final SendLoop loop;
    private final long maxWaitNanos;
    private final int firstPartition;
    private final Runnable onClosed;
    private final AtomicBoolean closed = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    /**
     * Starts the producer.
     *
     * @param name of its thread
     * @param firstPartition where records without a key begin
     * @param onClosed called once when it is closed
     */
    public BackgroundProducer(
            ClientCore core, ProducerSettings<K, V> settings, String name, int firstPartition, Runnable onClosed) {
        this.core = core;
        this.settings = settings;
        this.budget = new MemoryBudget(settings.batching().bufferMemory(), InFlightLimit.MIN_BYTES);
        this.serializer = new RecordSerializer<>(settings, core.options().recordClock());
        this.intercepted = !core.interceptors().isEmpty();
        this.meters =
                new ProducerMeters(core.meters(), budget, settings.batching().batchSize());
        this.loop = new SendLoop(core, settings, budget, meters, name);
        this.maxWaitNanos = Clocks.nanosOf(settings.batching().bufferFull().maxWait());
        this.firstPartition = firstPartition;
        this.onClosed = onClosed;
    }

    @Override
    public CompletableFuture<RecordMetadata> send(ProducerRecord<K, V> record) {
        Objects.requireNonNull(record, "the record must not be null");
        return intercepted ? core.interceptors().send(record, this::accept) : accept(record);
    }

    private CompletableFuture<RecordMetadata> accept(ProducerRecord<K, V> record) {
        CompletableFuture<RecordMetadata> future = new CompletableFuture<>();
        RawRecord raw;
        try {
            if (closed.get()) {
                throw closedProducer();
            }
            raw = serializer.serialize(record);
            reserve(raw);
        } catch (ThalwegException e) {
            loop.fail(future, e);
            return future;
        }
        enqueue(record, raw, future);
        return future;
    }

    private void enqueue(ProducerRecord<K, V> record, RawRecord raw, CompletableFuture<RecordMetadata> future) {
        TopicQueue topic = loop.topic(record.topic(), firstPartition);
        long now = core.clocks().nowNanos();
        try {
            PartitionQueue queue = topic.append(new TopicQueue.Waiting(raw, record.partition(), future, now));
            if (queue != null) {
                loop.look(queue);
            }
        } catch (Throwable e) {
            budget.release(raw.maxSize());
            loop.fail(future, ThalwegException.from(e));
        }
    }

    private void reserve(RawRecord raw) {
        int size = raw.maxSize();
        long largest = Math.min(BatchingSettings.MAX_BATCH_SIZE, budget.limit());
        if (size > largest) {
            throw ThalwegException.of(
                    ErrorReason.RECORD_TOO_LARGE,
                    "a record of about " + size + " bytes; at most " + largest + " can be sent",
                    Map.of("size", Integer.toString(size), "limit", Long.toString(largest)),
                    null);
        }
        if (budget.reserve(size, maxWaitNanos)) {
            return;
        }
        if (closed.get()) {
            throw closedProducer();
        }
        if (Thread.currentThread().isInterrupted()) {
            throw ThalwegException.of(ErrorReason.BUFFER_FULL, "interrupted while waiting for producer buffer memory");
        }
        throw ThalwegException.of(
                ErrorReason.BUFFER_FULL,
                "the producer holds " + budget.used() + " bytes that are not acknowledged yet; its limit is "
                        + budget.limit() + " bytes",
                Map.of("limit", Long.toString(budget.limit())),
                null);
    }

    private static ThalwegException closedProducer() {
        return ThalwegException.of(ErrorReason.CLOSED, "the producer is closed");
    }

    @Override
    public RecordMetadata sendAndWait(ProducerRecord<K, V> record) {
        core.callbacks().beforeWaiting();
        try {
            return send(record).get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ThalwegException.of(
                    ErrorReason.TIMED_OUT, "interrupted while waiting for the acknowledgement", Map.of(), e);
        } catch (ExecutionException e) {
            throw ThalwegException.from(e);
        }
    }

    @Override
    public CompletableFuture<Void> flush() {
        return loop.flush();
    }

    @Override
    public void close(Duration timeout) {
        if (closed.compareAndSet(false, true)) {
            budget.close();
            awaitDelivery(loop.flush(), timeout);
        } else if (core.callbacks().isWithin()) {
            return; // whoever closes it may be waiting for this callback
        } else {
            awaitDelivery(ended, timeout);
        }
        loop.stop();
        meters.close();
        onClosed.run();
        ended.complete(null);
    }

    private void awaitDelivery(CompletableFuture<Void> delivery, Duration timeout) {
        try {
            core.callbacks().beforeWaiting();
            Answers.patiently(core.clocks(), Clocks.millisOf(timeout), delivery);
        } catch (IllegalStateException e) {
            LOG.warn("closed in a callback without waiting for the delivery: {}", e.getMessage());
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "some records were not delivered within {}; failing them",
                    Thread.currentThread().isInterrupted() ? "the grace period after an interrupt" : timeout);
        }
    }

    @Override
    public void close() {
        close(core.options().closeTimeoutOr(settings.delivery().deliveryTimeout()));
    }
}
