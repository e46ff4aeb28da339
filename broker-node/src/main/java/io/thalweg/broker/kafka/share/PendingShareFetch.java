package io.thalweg.broker.kafka.share;

import io.thalweg.broker.record.RedeliveryFilter;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.broker.runtime.share.AcquireRequest;
import io.thalweg.broker.runtime.share.ShareAccess;
import io.thalweg.broker.share.Acknowledgement;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * The acquisition of one ShareFetch. It asks the session's partitions in turn, so it never locks more records than the
 * request allows. It completes when any of these is true:
 *
 * <ul>
 *   <li>It has reached the request's limit on records or bytes.
 *   <li>It has records, and no other partition is known to have any. It never waits with records, because their locks
 *       are running; the request's minimum size is ignored.
 *   <li>The wait is over. A failed partition shortens the wait, which still keeps the client from spinning.
 *   <li>The connection has closed.
 * </ul>
 *
 * <p>Confined to the connection's event loop.
 */
final class PendingShareFetch {

    static final int ERROR_WAIT_MILLIS = 20;

    /** How often a fetch looks whether its quota or the port's memory lets it continue. */
    static final int RETRY_MILLIS = 20;

    /** Limits the time for asking partitions, each of which may have to load its state first. */
    static final int MAX_PASS_MILLIS = 1_000;

    /** The connection on which a fetch runs. */
    interface Port {
        /** Runs the task on the event loop, later. */
        void execute(Runnable task);

        /** Runs a task that is too long for an event loop. */
        void offload(Runnable task);

        /** Runs the task on the event loop after a delay, unless the returned action has run before. */
        Runnable schedule(Runnable task, long millis);

        long nanos();

        /** How many of the wanted bytes the quota and the port's memory allow now; 0 for none. */
        int allowedBytes(int wanted);

        /** Counts records that the response will have. */
        void onDelivery(NamedPartition partition, Delivery delivery);
    }

    /** @param mayExceed whether a batch may be completed beyond {@code maxRecords} */
    record Limits(int maxRecords, int maxBytes, int waitMillis, boolean mayExceed) {}

    record Result(Map<NamedPartition, Delivery> deliveries, Map<NamedPartition, PartitionError> errors) {
        static final Result EMPTY = new Result(Map.of(), Map.of());
    }

    private final ShareAccess access;
    private final ShareSession session;
    private final ReadablePartitions readable;
    private final Limits limits;
    private final Port port;
    private final CompletableFuture<Result> result = new CompletableFuture<>();
    private final Map<NamedPartition, Delivery> deliveries = new LinkedHashMap<>();
    private final Map<NamedPartition, PartitionError> errors = new LinkedHashMap<>();

    /** Partitions that may have records. */
    private final Queue<NamedPartition> ready = new ArrayDeque<>();

    /** Partitions that had none, and are not watched yet. */
    private final List<NamedPartition> empty = new ArrayList<>();

    private final Map<NamedPartition, Subscription> watches = new HashMap<>();
    private final List<Runnable> timers = new ArrayList<>(2);
    private long passStartNanos;
    private int records;
    private int bytes;
    private int maxBytes;
    private boolean acquiring;
    private boolean waiting;
    private boolean errorWaiting;
    private boolean retrying;
    private boolean waitIsOver;
    private boolean abandoned;

    PendingShareFetch(ShareAccess access, ShareSession session, ReadablePartitions readable, Limits limits, Port port) {
        this.access = access;
        this.session = session;
        this.readable = readable;
        this.limits = limits;
        this.port = port;
        this.waitIsOver = limits.waitMillis() <= 0;
    }

    CompletableFuture<Result> start() {
        ready.addAll(session.partitions());
        passStartNanos = port.nanos();
        advance();
        return result;
    }

    /** The connection has closed. */
    void abandon() {
        abandoned = true;
        advance();
    }

    private void advance() {
        if (acquiring || result.isDone()) {
            return;
        }
        boolean passIsOver = port.nanos() - passStartNanos >= TimeUnit.MILLISECONDS.toNanos(MAX_PASS_MILLIS);
        if (abandoned
                || passIsOver && !ready.isEmpty()
                || records >= limits.maxRecords()
                || records > 0 && bytes >= maxBytes) {
            complete();
            return;
        }
        if (records == 0 && !ready.isEmpty()) {
            maxBytes = port.allowedBytes(limits.maxBytes());
        }
        if (maxBytes > 0 && acquireNext()) {
            return;
        }
        if (records > 0 || waitIsOver) {
            complete();
        } else {
            awaitRecords();
        }
    }

    private boolean acquireNext() {
        for (NamedPartition partition = ready.poll(); partition != null; partition = ready.poll()) {
            session.onAsked(partition);
            PartitionError error = readable.check(partition);
            if (error.isNone()) {
                acquire(partition);
                return true;
            }
            errors.put(partition, error);
        }
        return false;
    }

    private void acquire(NamedPartition partition) {
        acquiring = true;
        String member = session.member().id();
        int room = maxBytes - bytes;
        RedeliveryFilter redeliveries = readable.redeliveries(partition);
        boolean logAppendTime = readable.hasLogAppendTime(partition);
        access.acquire(new AcquireRequest(
                        session.key(partition), member, limits.maxRecords() - records, room, 0, limits.mayExceed()))
                .thenCompose(acquired -> CompletableFuture.supplyAsync(
                        () -> Delivery.of(acquired, member, redeliveries, room, logAppendTime),
                        Delivery.isCheap(acquired) ? Runnable::run : port::offload))
                .whenCompleteAsync((delivery, problem) -> onAcquired(partition, delivery, problem), port::execute);
    }

    private void onAcquired(NamedPartition partition, Delivery delivery, @Nullable Throwable problem) {
        acquiring = false;
        if (problem != null) {
            errors.put(partition, PartitionError.ofFetch(problem));
        } else {
            giveBack(partition, delivery.unsent());
            if (!session.onAcquired(partition, delivery.acquired())) {
                abandoned = true;
            }
            if (delivery.records() > 0) {
                deliveries.put(partition, delivery);
                records += delivery.records();
                bytes += delivery.buffers().sizeInBytes();
                port.onDelivery(partition, delivery);
            } else if (!delivery.hasDamage()) {
                empty.add(partition);
            } else {
                errors.put(partition, new PartitionError(Errors.CORRUPT_MESSAGE, "A batch cannot be decoded."));
            }
        }
        advance();
    }

    /** If this fails, the locks expire. */
    private void giveBack(NamedPartition partition, List<Acknowledgement> outcomes) {
        if (!outcomes.isEmpty()) {
            access.acknowledge(session.key(partition), outcomes);
        }
    }

    private void awaitRecords() {
        if (!waiting) {
            waiting = true;
            timers.add(port.schedule(this::endWait, limits.waitMillis()));
        }
        if (!errorWaiting && !errors.isEmpty()) {
            errorWaiting = true;
            timers.add(port.schedule(this::endWait, ERROR_WAIT_MILLIS));
        }
        if (!retrying && !ready.isEmpty()) {
            retrying = true;
            port.schedule(this::retry, RETRY_MILLIS);
        }
        for (NamedPartition partition : empty) {
            Runnable wakeUp = () -> port.execute(() -> onAvailable(partition));
            watches.put(partition, access.awaitAvailable(session.key(partition), limits.maxRecords(), wakeUp));
        }
        empty.clear();
    }

    private void onAvailable(NamedPartition partition) {
        Subscription watch = watches.remove(partition);
        if (watch != null) {
            watch.close();
            ready.add(partition);
            resume();
        }
    }

    private void retry() {
        retrying = false;
        resume();
    }

    private void endWait() {
        waitIsOver = true;
        resume();
    }

    private void resume() {
        if (!acquiring) {
            passStartNanos = port.nanos();
            advance();
        }
    }

    private void complete() {
        timers.forEach(Runnable::run);
        watches.values().forEach(Subscription::close);
        watches.clear();
        if (abandoned) {
            // The consumer has certainly not seen these records, so they need not wait for their locks to expire.
            deliveries.forEach((partition, delivery) -> giveBack(partition, delivery.withdrawal()));
            deliveries.clear();
        }
        session.onFetched(!deliveries.isEmpty());
        result.complete(new Result(deliveries, errors));
    }
}
