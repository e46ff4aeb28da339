package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Acks;
import io.thalweg.client.api.producer.BatchingSettings;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.routing.ClusterView;
import io.thalweg.client.internal.routing.PartitionRoute;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.cluster.CallbackQueue;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.client.internal.runtime.cluster.Loop;
import io.thalweg.client.internal.runtime.observe.WatchedFuture;
import io.thalweg.client.internal.runtime.port.ProduceCommand;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import io.thalweg.codec.compression.Codec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The thread of one producer. It has a {@link PartitionSender} for each partition and a {@link BrokerConnection} to
 * each broker. The methods that other threads may call come first; the rest belongs to the loop.
 */
final class SendLoop {
    /** Number of batches that should be able to fill at the same time in the producer's memory. */
    private static final int MIN_FILLING_BATCHES = 128;

    /** How long a topic may be missing before its records fail: it may have been created a moment ago. */
    private static final long MISSING_GRACE_NANOS = 2_000_000_000L;

    /** How long records wait although they are refused: the right may have been given a moment ago. */
    private static final long REFUSAL_GRACE_NANOS = 500_000_000;

    private final ClientCore core;
    private final ProducerSettings<?, ?> settings;
    private final MemoryBudget budget;
    private final ProducerMeters meters;
    private final InFlightLimit inFlightLimit;
    private final ProducerChecks checks;
    private final Loop loop;
    private final CallbackQueue callbacks;
    private final FailureLog failures;
    private final long deliveryNanos;
    private final long lingerNanos;
    private final ProducerIdentities identities;
    private final Map<String, TopicQueue> topics = new ConcurrentHashMap<>();
    private final ConcurrentLinkedQueue<PartitionQueue> ready = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean draining = new AtomicBoolean();
    private final AtomicBoolean viewPending = new AtomicBoolean();
    private final Map<TopicPartition, PartitionSender> senders = new LinkedHashMap<>();
    private final Map<BrokerAddress, BrokerConnection> connections = new HashMap<>();
    private final Map<String, Compression> compressions = new ConcurrentHashMap<>();
    private volatile @Nullable ProducerIdentity transaction;
    private final Map<String, Long> missingSince = new HashMap<>();
    /** Topics that were flushed before they were known. */
    private final Set<String> flushedEarly = new HashSet<>();

    /** Set before the loop looks at the topics for the last time. Other threads look at it after they added a topic. */
    private volatile boolean stopped;

    private final Consumer<ClusterView> viewListener = this::viewChanged;
    private long nextCorrelation = 1;
    private ClusterView appliedView = ClusterView.EMPTY;

    SendLoop(
            ClientCore core, ProducerSettings<?, ?> settings, MemoryBudget budget, ProducerMeters meters, String name) {
        this.core = core;
        this.settings = settings;
        this.budget = budget;
        this.meters = meters;
        this.lingerNanos = Clocks.nanosOf(settings.batching().linger());
        this.inFlightLimit = new InFlightLimit(lingerNanos);
        this.deliveryNanos = Clocks.nanosOf(settings.delivery().deliveryTimeout());
        this.loop = new Loop(name);
        this.callbacks = core.callbacks().newQueue();
        this.failures = new FailureLog(core.loop());
        this.identities = new ProducerIdentities(core::initProducer, loop::execute);
        SoftLimit softLimit = new SoftLimit(
                budget,
                inFlightLimit,
                settings.batching().batchSize(),
                topics.values(),
                senders.values(),
                connections.values());
        this.checks = new ProducerChecks(
                core,
                loop,
                budget,
                softLimit,
                Math.min(deliveryNanos, REFUSAL_GRACE_NANOS),
                topics.values(),
                senders.values(),
                this::expireWaiting);
        core.watch().addListener(viewListener);
    }

    // --- Called by any thread. ---

    /** The queue of a topic, watched from the first call on. */
    TopicQueue topic(String name, int firstPartition) {
        TopicQueue known = topics.get(name);
        if (known != null) {
            return known;
        }
        TopicQueue topic = topics.computeIfAbsent(name, missing -> {
            TopicQueue fresh = new TopicQueue(name, settings, mostRoom(), firstPartition);
            core.watch().watch(name, core.knownIndex());
            loop.execute(() -> topicChanged(fresh));
            return fresh;
        });
        if (stopped) {
            close(topic); // the loop may not have seen it
        }
        return topic;
    }

    private void close(TopicQueue topic) {
        ThalwegException cause = DeliveryErrors.closed();
        topic.close(cause).forEach(entry -> refuse(entry, cause));
    }

    /** Maximum bytes of a batch before compression: small enough that many batches can fill at the same time. */
    private int mostRoom() {
        long share = settings.batching().bufferMemory() / MIN_FILLING_BATCHES;
        return (int) Math.max(settings.batching().batchSize(), Math.min(share, BatchingSettings.MAX_BATCH_SIZE));
    }

    /** A batch began in this queue. */
    void look(PartitionQueue queue) {
        if (queue.schedule()) {
            ready.add(queue);
            if (!draining.get() && draining.compareAndSet(false, true)) {
                loop.execute(this::drain);
            }
        }
    }

    /** As {@link #look}, but sends on the calling thread if the loop is idle and the leader is connected. */
    void sendNow(PartitionQueue queue) {
        TopicPartition partition = queue.partition();
        if (lingerNanos > 0 || !loop.tryInline(() -> isConnected(partition), () -> pump(partition))) {
            look(queue);
        }
    }

    /** Sends everything at once; completes when what was there has its outcome. */
    CompletableFuture<Void> flush() {
        WatchedFuture<Void> flushed = callbacks.newFuture();
        Runnable finish = () -> failures.unobserved().completeFlush(flushed);
        boolean accepted = loop.execute(() -> {
            List<CompletableFuture<?>> all = new ArrayList<>();
            for (TopicQueue topic : topics.values()) {
                List<CompletableFuture<RecordMetadata>> waiting = topic.waitingFutures();
                all.addAll(waiting);
                if (!waiting.isEmpty()) {
                    flushedEarly.add(topic.topic());
                }
            }
            for (PartitionSender sender : List.copyOf(senders.values())) {
                sender.outstanding().snapshot().forEach(batch -> all.add(batch.done()));
                sender.queue().snapshot().forEach(batch -> all.add(batch.done()));
                sender.flush();
            }
            CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                    .whenComplete((nothing, failure) -> callbacks.run(finish));
        });
        if (!accepted) {
            finish.run();
        }
        return flushed;
    }

    /** Later records belong to this transaction. All earlier records must have their outcome. */
    void begin(ProducerIdentity next) {
        transaction = next;
    }

    /** Overrides the producer's compression for the next batches of a topic. */
    void compress(String topic, Compression compression) {
        if (compression(topic) != compression) {
            compressions.put(topic, compression);
        }
    }

    /** Fails all records without an outcome. Completes when the loop has done that. */
    CompletableFuture<Void> discard(ThalwegException cause) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        boolean accepted = loop.execute(() -> {
            topics.values().forEach(topic -> topic.takeWaiting().forEach(entry -> refuse(entry, cause)));
            List.copyOf(senders.values()).forEach(sender -> sender.failAll(cause));
            done.complete(null);
        });
        if (!accepted) {
            done.complete(null);
        }
        return done;
    }

    /** Fails all that is left and ends the thread. Completes when the failures are counted. */
    CompletableFuture<Void> stop() {
        core.watch().removeListener(viewListener);
        return loop.stop(() -> {
            stopped = true;
            topics.values().forEach(this::close);
            senders.values().forEach(sender -> {
                sender.queue().close();
                sender.failAll(DeliveryErrors.closed());
            });
            connections.values().forEach(BrokerConnection::close);
        });
    }

    // --- Called on the loop. ---

    private void drain() {
        draining.set(false);
        // Queues that arrive meanwhile schedule another pass, so responses get their turn.
        for (int left = ready.size(); left > 0; left--) {
            PartitionQueue queue = ready.remove();
            queue.unschedule();
            pump(queue.partition());
        }
    }

    private void pump(TopicPartition partition) {
        PartitionSender sender = senders.get(partition);
        if (sender != null) {
            sender.pump();
        }
    }

    private boolean isConnected(TopicPartition partition) {
        PartitionRoute route = view().route(partition);
        BrokerConnection leader = route == null ? null : connections.get(route.address());
        return leader != null && leader.isReady();
    }

    /** One pass applies the newest view, however many changes arrive before it. */
    private void viewChanged(ClusterView view) {
        if (loop.tryInline(() -> isUnaffectedBy(view), () -> {}) || viewPending.getAndSet(true)) {
            return;
        }
        loop.execute(() -> {
            viewPending.set(false);
            appliedView = view();
            topics.values().forEach(this::topicChanged);
            view().brokers().values().forEach(broker -> {
                BrokerConnection known = connections.get(broker);
                if (known != null) {
                    known.prepare();
                }
            });
            List.copyOf(senders.values()).forEach(PartitionSender::pump);
        });
    }

    /** A keepalive must not wake an idle producer, unless that has a connection to restore. */
    private boolean isUnaffectedBy(ClusterView view) {
        return budget.used() == 0
                && view.hasSameRoutesAs(appliedView)
                && view.brokers().values().stream()
                        .map(connections::get)
                        .allMatch(known -> known == null || known.isReady());
    }

    private void topicChanged(TopicQueue topic) {
        if (stopped) {
            return;
        }
        ClusterView view = view();
        if (topic.isOutdated(view)) {
            topic.forget(() -> giveBack(topic.topic()));
        }
        TopicRoute route = view.topic(topic.topic());
        if (route == null) {
            if (view.isMissing(topic.topic())) {
                missingSince.putIfAbsent(topic.topic(), now());
            }
            return;
        }
        missingSince.remove(topic.topic());
        if (topic.isOutgrownBy(route)) {
            new Repartitioning(topic, budget, () -> loop.execute(() -> topicChanged(topic)))
                    .start(sendersOf(topic.topic()));
        }
        boolean flush = flushedEarly.remove(topic.topic()) || topic.isHeld();
        List<PartitionQueue> fresh = topic.known(route, this::refuse);
        for (PartitionQueue queue : fresh) {
            PartitionSender sender =
                    senders.computeIfAbsent(queue.partition(), _ -> new PartitionSender(this, queue, route.id()));
            sender.continueWith(queue, fresh.size());
            if (flush) {
                sender.flush();
            } else {
                sender.pump();
            }
        }
    }

    private List<PartitionSender> sendersOf(String topic) {
        return senders.values().stream()
                .filter(sender -> sender.queue().partition().topic().equals(topic))
                .toList();
    }

    private List<TopicQueue.Waiting> giveBack(String topic) {
        List<TopicQueue.Waiting> all = new ArrayList<>();
        for (PartitionSender sender : sendersOf(topic)) {
            senders.remove(sender.queue().partition());
            all.addAll(sender.giveBack());
        }
        if (transaction != null) {
            // The transaction's acknowledged records are gone, so the rest must not go to a new topic of that name.
            ThalwegException cause = DeliveryErrors.topicDeleted(topic);
            all.forEach(entry -> refuse(entry, cause));
            all.clear();
        }
        return all;
    }

    void refuse(TopicQueue.Waiting entry, ThalwegException cause) {
        budget.release(entry.record().maxSize());
        // An undo of the topic's deletion would show the record.
        fail(entry.future(), DeliveryErrors.failure(entry.maybeStoredIn() != null, cause));
    }

    private void expireWaiting(TopicQueue topic) {
        if (topic.isKnown()) {
            return;
        }
        String name = topic.topic();
        ThalwegException refusal = refusal(name);
        if (refusal != null) {
            topic.takeOlderThan(sentBeforeRefusal()).forEach(entry -> refuse(entry, refusal));
        }
        if (view().isMissing(name)) {
            long since = missingSince.computeIfAbsent(name, missing -> now());
            if (now() - since > MISSING_GRACE_NANOS) {
                ThalwegException cause = DeliveryErrors.noTopic(name);
                topic.takeOlderThan(now() - MISSING_GRACE_NANOS).forEach(entry -> refuse(entry, cause));
            }
        }
        for (TopicQueue.Waiting entry : topic.takeOlderThan(sentBeforeDeadline())) {
            refuse(entry, DeliveryErrors.notPlaced(topic, settings.delivery().deliveryTimeout()));
        }
    }

    ProducerSettings<?, ?> settings() {
        return settings;
    }

    ProducerChecks checks() {
        return checks;
    }

    FailureLog failures() {
        return failures;
    }

    ProducerMeters meters() {
        return meters;
    }

    Compression compression(String topic) {
        return compressions.getOrDefault(topic, settings.batching().compression());
    }

    Codec codec(String topic) {
        return ProducerBatch.codecOf(compression(topic));
    }

    /** The identity of all batches if the producer is transactional, otherwise null. */
    @Nullable
    ProducerIdentity transaction() {
        return transaction;
    }

    ProducerIdentities identities() {
        return identities;
    }

    ClusterView view() {
        return core.watch().view();
    }

    long now() {
        return core.clocks().nowNanos();
    }

    /** What was sent then or before has no time left. */
    long sentBeforeDeadline() {
        return now() - deliveryNanos;
    }

    long lingerNanos() {
        return lingerNanos;
    }

    CallbackQueue callbacks() {
        return callbacks;
    }

    void afterNanos(long nanos, Runnable task) {
        loop.afterNanos(nanos, task);
    }

    BrokerConnection connection(BrokerAddress broker) {
        return connections.computeIfAbsent(
                broker,
                address -> new BrokerConnection(
                        address, core.network(), loop, this::now, error -> lockedOut(address, error)));
    }

    private void lockedOut(BrokerAddress broker, BrokerError error) {
        senders.forEach((partition, sender) -> {
            PartitionRoute route = view().route(partition);
            if (!sender.isIdle() && route != null && broker.equals(route.address())) {
                sender.failAll(error.toException());
            }
        });
    }

    /** Why this client may not send to the topic now, or null. */
    @Nullable
    ThalwegException refusal(String topic) {
        ThalwegException lockOut = core.watch().lockOut();
        return lockOut != null ? lockOut : view().forbidden(topic);
    }

    /** What was sent then or before fails if there is a {@link #refusal}. */
    long sentBeforeRefusal() {
        return now() - REFUSAL_GRACE_NANOS;
    }

    void hint(UUID topicId, TopicPartition partition, BrokerError error) {
        core.watch().hint(topicId, partition, error);
    }

    /** Asks another broker than this one how the cluster is now; the task runs on this loop when that is known. */
    void askAgain(BrokerAddress maybeStale, Runnable whenKnown) {
        core.watch().doubt(maybeStale, () -> loop.execute(whenKnown));
    }

    ProduceCommand command(UUID topicId, int partition, ProducerBatch batch, int partitionCount) {
        int timeoutMillis = (int) Math.min(Clocks.millisOf(core.settings().requestTimeout()), Integer.MAX_VALUE);
        int count = batch.isPlacedByKey() ? partitionCount : 0;
        Acks acks = settings.delivery().acks();
        return new ProduceCommand(
                nextCorrelation++, topicId, partition, acks, timeoutMillis, batch.sealed(), count, batch.hasKeys());
    }

    void succeed(ProducerBatch batch, TopicPartition partition, long baseOffset) {
        long now = now();
        inFlightLimit.acknowledged(batch.reservedBytes(), now - batch.startedNanos(), now);
        budget.release(batch.reservedBytes());
        batch.succeed(partition, baseOffset, callbacks);
    }

    void fail(ProducerBatch batch, ThalwegException cause) {
        budget.release(batch.reservedBytes());
        meters.failed(batch.unexpired(), cause);
        batch.fail(cause, failures, callbacks);
    }

    /** Fails a single record. Any thread may call it. */
    void fail(CompletableFuture<RecordMetadata> future, ThalwegException cause) {
        meters.failed(1, cause);
        failures.add(future, cause);
        if (future instanceof AwaitedFuture) {
            future.completeExceptionally(cause);
        } else {
            callbacks.run(() -> future.completeExceptionally(cause));
        }
    }
}
