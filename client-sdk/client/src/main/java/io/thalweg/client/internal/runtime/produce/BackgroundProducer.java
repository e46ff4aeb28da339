package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.producer.BatchingSettings;
import io.thalweg.client.api.producer.PreparedRecord;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.Interrupts;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.batching.RecordSerializer;
import io.thalweg.client.internal.runtime.cluster.Answers;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.observe.WatchedFuture;
import io.thalweg.codec.compression.Codec;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The producer: the caller's thread serializes, queues and helps to compress, and the send loop does the rest. */
public final class BackgroundProducer<K, V> implements Producer<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(BackgroundProducer.class);
    private static final int MAX_INLINE_BYTES = 4 << 10;
    /** Only application code, such as a partitioner, can delay the end of the send loop that long. */
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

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
    private volatile boolean previousWasAlone;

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
        this.serializer = new RecordSerializer<>(settings, core.settings().recordClock());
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
        return intercepted ? core.interceptors().send(record, this::accept, this::reject) : accept(record);
    }

    private CompletableFuture<RecordMetadata> reject(ThalwegException cause) {
        CompletableFuture<RecordMetadata> future = loop.callbacks().newFuture();
        loop.failures().add(future, cause);
        future.completeExceptionally(cause);
        return future;
    }

    private CompletableFuture<RecordMetadata> accept(ProducerRecord<K, V> record) {
        return accept(record, loop.callbacks().newFuture());
    }

    private CompletableFuture<RecordMetadata> accept(
            ProducerRecord<K, V> record, CompletableFuture<RecordMetadata> future) {
        RawRecord raw;
        try {
            if (closed.get()) {
                throw closedProducer();
            }
            raw = serializer.serialize(record);
            reserve(raw);
        } catch (ThalwegException e) {
            if (e.reason() == ErrorReason.REGISTRY_UNAVAILABLE || e.reason() == ErrorReason.INTERRUPTED) {
                // The caller must see this before its next send, which would block again, or before it waits.
                meters.failed(1, e);
                loop.failures().add(future, e);
                future.completeExceptionally(e);
            } else {
                loop.fail(future, e);
            }
            return future;
        }
        enqueue(
                record.topic(),
                new TopicQueue.Waiting(
                        raw, record.partition(), future, core.clocks().nowNanos()));
        return future;
    }

    @Override
    public PreparedRecord prepare(ProducerRecord<K, V> record) {
        Objects.requireNonNull(record, "the record must not be null");
        if (closed.get()) {
            throw closedProducer();
        }
        CompletableFuture<RecordMetadata> outcome = intercepted ? new CompletableFuture<>() : null;
        try {
            ProducerRecord<K, V> last =
                    outcome == null ? record : core.interceptors().intercept(record, outcome);
            return new SerializedRecord(
                    core,
                    last.topic(),
                    last.partition(),
                    serializer.serialize(last).owned(),
                    settings,
                    outcome);
        } catch (ThalwegException e) {
            meters.failed(1, e);
            if (outcome != null) {
                outcome.completeExceptionally(e);
            }
            throw e;
        }
    }

    /** Queues a serialized record. Throws if the producer is closed or has no memory for it. */
    CompletableFuture<RecordMetadata> submit(SerializedRecord record) {
        try {
            if (closed.get()) {
                throw closedProducer();
            }
            reserve(record.raw());
        } catch (ThalwegException e) {
            meters.failed(1, e);
            throw e;
        }
        CompletableFuture<RecordMetadata> future = loop.callbacks().newFuture();
        loop.compress(record.topic(), record.settings().batching().compression());
        enqueue(
                record.topic(),
                new TopicQueue.Waiting(
                        record.raw(), record.partition(), future, core.clocks().nowNanos(), record.settings()));
        return future;
    }

    SendLoop loop() {
        return loop;
    }

    private void enqueue(String name, TopicQueue.Waiting entry) {
        TopicQueue topic = loop.topic(name, firstPartition);
        boolean single = sendsOneAtATime(entry.record());
        PartitionQueue queue;
        try {
            queue = topic.append(entry);
            if (queue != null && single) {
                loop.sendNow(queue);
            } else if (queue != null) {
                loop.look(queue);
            }
        } catch (Throwable e) {
            loop.refuse(entry, ThalwegException.from(e));
            return;
        }
        loop.checks().recordQueued();
        // A caller that must not block may be an event loop.
        if (queue != null && !single && maxWaitNanos > 0) {
            compressExcess(topic);
        }
    }

    private void compressExcess(TopicQueue topic) {
        Codec codec = loop.codec(topic.topic());
        if (codec == Codec.NONE) {
            return;
        }
        long startNanos = core.clocks().nowNanos();
        CompressionBacklog.Entry excess = topic.backlog().takeExcess(startNanos);
        if (excess != null && excess.queue().freeze(excess.batch())) {
            excess.batch().compressAhead(codec);
            loop.look(excess.queue());
            topic.backlog().compressed(startNanos, core.clocks().nowNanos());
        }
    }

    /** Whether this record and the previous one were small and alone. The first record of a burst should be batched. */
    private boolean sendsOneAtATime(RawRecord record) {
        long held = budget.used();
        boolean alone = held <= MAX_INLINE_BYTES && held == record.maxSize();
        if (alone == previousWasAlone) {
            return alone;
        }
        previousWasAlone = alone;
        return false;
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
        if (maxWaitNanos > 0 && Thread.currentThread().isInterrupted()) {
            throw Interrupts.whileWaitingFor("producer buffer memory", false);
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
        Interrupts.check("the record was sent");
        Objects.requireNonNull(record, "the record must not be null");
        AwaitedFuture stored = new AwaitedFuture();
        CompletableFuture<RecordMetadata> result = intercepted
                ? core.interceptors().send(record, last -> core.callbacks().handOver(accept(last, stored)))
                : accept(record, stored);
        try {
            return result.get();
        } catch (InterruptedException e) {
            throw Interrupts.whileWaitingFor("the acknowledgement; the record may still be stored", true);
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
            awaitDelivery(flushQuietly(), timeout);
            awaitDelivery(release(), STOP_TIMEOUT);
            loop.failures().unobserved().throwUnreported();
        } else if (!core.callbacks().isWithin()) { // whoever closes it may be waiting for this callback
            awaitDelivery(ended, timeout);
            release();
        }
    }

    /** A flush that neither fails nor reports failures. */
    private CompletableFuture<Void> flushQuietly() {
        CompletableFuture<Void> done = loop.callbacks().newFuture();
        WatchedFuture.peek(loop.flush(), (_, _) -> done.complete(null));
        return done;
    }

    /** Fails the pending records without waiting for them. */
    void closeNow() {
        closed.set(true);
        budget.close();
        release();
    }

    private CompletableFuture<Void> release() {
        CompletableFuture<Void> stopped = loop.stop();
        meters.close();
        onClosed.run();
        ended.complete(null);
        return stopped;
    }

    private void awaitDelivery(CompletableFuture<Void> delivery, Duration timeout) {
        try {
            Answers.patiently(core.clocks(), Clocks.millisOf(timeout), delivery);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "some records were not delivered within {}; failing them",
                    Thread.currentThread().isInterrupted() ? "the grace period after an interrupt" : timeout);
        }
    }

    @Override
    public void close() {
        close(core.settings().closeTimeoutOr(settings.delivery().deliveryTimeout()));
    }
}
