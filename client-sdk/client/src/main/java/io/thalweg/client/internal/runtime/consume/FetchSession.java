package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.FetchSettings;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.internal.batching.CodecProbe;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.routing.ClusterView;
import io.thalweg.client.internal.routing.PartitionRoute;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.Loop;
import io.thalweg.client.internal.runtime.group.GroupOffsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the partitions of one consumer open at their brokers. The first methods may be called by the polling thread;
 * the rest belongs to the client's loop.
 */
final class FetchSession {
    private static final long SMALLEST_WINDOW = 64 << 10;
    /** How long a stream without partitions stays open while a position is looked up. */
    private static final long LOOKUP_GRACE_MILLIS = 5_000;

    private final ClientCore core;
    private final FetchSettings settings;
    private final Isolation isolation;
    private final FetchBuffer buffer;
    private final @Nullable GroupOffsets group;
    private final Map<TopicPartition, PartitionFetch> fetches = new HashMap<>();
    private final Map<BrokerAddress, BrokerFetcher> fetchers = new HashMap<>();
    private final Consumer<ClusterView> viewListener = this::viewChanged;
    private final Map<String, FetchMeters> meters = new ConcurrentHashMap<>();
    private final Map<TopicPartition, String> tierErrors = new ConcurrentHashMap<>();
    private final AtomicLong buffered = new AtomicLong();
    private final LateTopics lateTopics = new LateTopics();
    private volatile boolean subscribed;
    private boolean closed;
    private boolean seeking;
    private boolean releaseScheduled;
    private final CodecProbe codecs = new CodecProbe();

    FetchSession(
            ClientCore core,
            FetchSettings settings,
            Isolation isolation,
            FetchBuffer buffer,
            @Nullable GroupOffsets group) {
        this.core = core;
        this.settings = settings;
        this.isolation = isolation;
        this.buffer = buffer;
        this.group = group;
        core.watch().addListener(viewListener);
    }

    // --- Called by any thread. ---

    /** The name of the group; empty without one. */
    String groupName() {
        return group == null ? "" : group.name();
    }

    FetchMeters meters(String topic) {
        FetchMeters known = meters.get(topic);
        if (known == null) {
            known = new FetchMeters(core, groupName(), topic);
            meters.put(topic, known);
        }
        return known;
    }

    /** Why partitions wait for tiered storage. Only the loop changes the map. */
    Map<TopicPartition, String> tierErrors() {
        return tierErrors;
    }

    CodecProbe codecs() {
        return codecs;
    }

    /** Bytes that have arrived and are not done with. */
    long buffered() {
        return buffered.get();
    }

    // --- Called by the polling thread. ---

    /** Reads a partition from there on; what was read of it before is stale. */
    void start(TopicPartition partition, int generation, StartAt start) {
        core.watch().watch(partition.topic(), core.knownIndex());
        core.loop().execute(() -> {
            if (closed) {
                return;
            }
            PartitionFetch fetch = new PartitionFetch(this, partition, generation, start);
            PartitionFetch before = fetches.put(partition, fetch);
            if (before != null) {
                stopForSeek(before);
            }
            fetch.begin();
        });
    }

    /** The consumer subscribes to these topics by name from now on. */
    void expect(Set<String> topics) {
        core.loop().execute(() -> lateTopics.expect(topics, view()));
    }

    /** Whether the partitions are the group's choice: then it also deals with those whose topic is gone. */
    void subscribed(boolean byGroup) {
        subscribed = byGroup;
    }

    /** The topic that has the name now, or null if that is not known for certain. */
    @Nullable
    UUID topicId(String name) {
        ClusterView now = view();
        TopicRoute topic = now.topic(name);
        return topic == null || now.index() < core.knownIndex() ? null : topic.id();
    }

    void stop(TopicPartition partition) {
        core.loop().execute(() -> {
            PartitionFetch fetch = fetches.remove(partition);
            if (fetch != null) {
                fetch.stop();
            }
        });
    }

    /** Data of this entry are done with. */
    void consumed(FetchEntry.Data entry) {
        entry.data().release();
        buffered.addAndGet(-entry.data().length());
        core.loop().execute(() -> {
            entry.fetcher().consumed(entry.data().length());
            release(entry.fetcher());
        });
    }

    void close() {
        core.watch().removeListener(viewListener);
        core.loop().execute(() -> {
            closed = true;
            fetches.values().forEach(PartitionFetch::stop);
            fetches.clear();
            fetchers.values().forEach(BrokerFetcher::close);
            fetchers.clear();
        });
    }

    // --- Called on the loop. ---

    LateTopics lateTopics() {
        return lateTopics;
    }

    /** Keeps the stream, or each seek of a broker's only partition would cost a connection and a TLS handshake. */
    private void stopForSeek(PartitionFetch fetch) {
        seeking = true;
        try {
            fetch.stop();
        } finally {
            seeking = false;
        }
        releaseLater();
    }

    /** Connects to the leader during the lookup of a position, so that the first records need not wait for that. */
    private void connectEarly(TopicPartition partition) {
        PartitionRoute route = view().route(partition);
        if (route != null && route.address() != null) {
            fetcher(route.address()).connect();
            releaseLater();
        }
    }

    private void releaseLater() {
        if (!releaseScheduled) {
            releaseScheduled = core.loop().after(LOOKUP_GRACE_MILLIS, () -> {
                releaseScheduled = false;
                List.copyOf(fetchers.values()).forEach(this::release);
            });
        }
    }

    private void viewChanged(ClusterView view) {
        lateTopics.observe(view);
        List.copyOf(fetches.values()).forEach(fetch -> fetch.viewChanged(view));
    }

    Loop loop() {
        return core.loop();
    }

    ClusterView view() {
        return core.watch().view();
    }

    long nowNanos() {
        return core.clocks().nowNanos();
    }

    boolean isObserved() {
        return core.meters().isObserved();
    }

    boolean isSubscribed() {
        return subscribed;
    }

    Isolation isolation() {
        return isolation;
    }

    String rack() {
        return core.settings().rack();
    }

    @Nullable
    OffsetReset resetPolicy() {
        return settings.reset();
    }

    BrokerFetcher fetcher(BrokerAddress broker) {
        return fetchers.computeIfAbsent(broker, address -> {
            int brokers = Math.max(1, view().brokers().size());
            long window = Math.max(SMALLEST_WINDOW, settings.bufferMemory() / brokers);
            return new BrokerFetcher(address, core.network(), core.loop(), core.clocks(), window);
        });
    }

    /**
     * Closes the stream of a fetcher without partitions. The fetcher itself stays while its data is buffered, because a
     * new one would grant the broker a whole window again.
     */
    void release(BrokerFetcher fetcher) {
        if (fetcher.isUnused() && !seeking) {
            fetcher.close();
            if (!fetcher.hasBuffered()) {
                fetchers.remove(fetcher.broker(), fetcher);
            }
        }
    }

    CompletableFuture<ListedOffset> locate(TopicPartition partition, UUID topicId, Position position) {
        connectEarly(partition);
        return core.onLeader(
                partition, leader -> core.network().reads().locate(leader, topicId, partition, position, isolation));
    }

    /** The group's offset, or null if it has none or there is no group. */
    CompletableFuture<@Nullable CommittedOffset> committed(TopicPartition partition, UUID topicId) {
        connectEarly(partition);
        return group == null ? CompletableFuture.completedFuture(null) : group.committed(partition, topicId);
    }

    void hint(TopicPartition partition, BrokerError error) {
        core.watch().hint(partition, error);
    }

    void located(FetchEntry.Located start) {
        buffer.add(start);
    }

    void received(FetchEntry.Data data) {
        buffered.addAndGet(data.data().length());
        buffer.add(data);
    }

    void failed(TopicPartition partition, int generation, ThalwegException cause) {
        buffer.add(new FetchEntry.Failed(partition, generation, cause));
    }
}
