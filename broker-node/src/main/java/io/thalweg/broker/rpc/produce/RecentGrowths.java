package io.thalweg.broker.rpc.produce;

import com.google.protobuf.ByteString;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.admin.LeaderAsker;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.broker.runtime.access.KeyClaim;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.DescribePartitionsRequest;
import io.thalweg.proto.v1.WriterMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The growths that this broker has seen lately, and which of Kafka's clients may still use a former count. A client can
 * load its metadata from any broker, so a leader asks all of them. Thread-safe, never blocks.
 */
public final class RecentGrowths {
    /** Longer than Kafka's clients keep their metadata by default, which is at most ten minutes. */
    static final long RETENTION_NANOS = TimeUnit.MINUTES.toNanos(15);

    /** After a reload, a client still sends the batches that it has placed before. */
    static final long FLUSH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Thalweg's clients keep their metadata for at most 30 seconds. */
    static final long NATIVE_RELOAD_NANOS = TimeUnit.SECONDS.toNanos(35);

    /** By then, all brokers know of the growth. */
    private static final long SPREAD_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Below the quiet time that ends a switch, because stale batches wait for the answers. */
    private static final long ANSWER_MILLIS = 700;

    private static final int MAX_CLIENTS = 10_000;

    private final ImageView view;
    private final BrokerId self;
    private final LeaderAsker peers;
    private final LongSupplier nanos;
    private final Map<TopicId, Growth> growths = new ConcurrentHashMap<>();
    private volatile ClusterImage seen;

    /**
     * @param formerCounts the latest first
     * @param outdated the clients that had a former count on an open connection
     * @param toldNanos when a client first got the present count
     */
    private record Growth(
            int count, List<Integer> formerCounts, long beganNanos, Set<Long> outdated, Map<Long, Long> toldNanos) {}

    /** What the brokers know of a client. A later constant overrides an earlier one. */
    enum Verdict {
        NEVER_SEEN,
        UNANSWERED,
        OUTDATED,
        CURRENT;

        static Verdict of(WriterMetadata state) {
            return switch (state) {
                case WRITER_METADATA_CURRENT -> CURRENT;
                case WRITER_METADATA_OUTDATED -> OUTDATED;
                case WRITER_METADATA_UNSPECIFIED, UNRECOGNIZED -> NEVER_SEEN;
            };
        }

        Verdict with(Verdict other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    public RecentGrowths(ImageView view, BrokerId self, LeaderAsker peers, LongSupplier nanos) {
        this.view = view;
        this.self = self;
        this.peers = peers;
        this.nanos = nanos;
        this.seen = view.image();
        view.subscribe((image, changes) -> {
            for (TopicId id : changes.altered()) {
                Topic topic = image.topic(id);
                if (topic != null) {
                    note(topic);
                }
            }
            seen = image;
            growths.values().removeIf(growth -> !isYounger(growth, RETENTION_NANOS));
        });
    }

    private void note(Topic topic) {
        ClusterImage image = seen;
        Topic before = topic.growth().grownIndex() > image.index() ? image.topic(topic.id()) : null;
        if (before == null) {
            return;
        }
        int count = topic.partitions().size();
        growths.compute(topic.id(), (_, last) -> {
            if (last != null && last.count() >= count) {
                return last;
            }
            List<Integer> former = new ArrayList<>(last == null ? List.of() : last.formerCounts());
            former.addFirst(before.partitions().size());
            return new Growth(
                    count, former, nanos.getAsLong(), ConcurrentHashMap.newKeySet(), new ConcurrentHashMap<>());
        });
    }

    private @Nullable Growth growthOf(Topic topic) {
        // A request can see an image before the listeners do.
        note(topic);
        Growth growth = growths.get(topic.id());
        return growth != null && growth.count() == topic.partitions().size() && isYounger(growth, RETENTION_NANOS)
                ? growth
                : null;
    }

    private boolean isYounger(Growth growth, long ageNanos) {
        return nanos.getAsLong() - growth.beganNanos() < ageNanos;
    }

    /** The counts that a client may still use, the latest first. */
    public List<Integer> formerCounts(Topic topic) {
        Growth growth = growthOf(topic);
        return growth == null ? List.of() : growth.formerCounts();
    }

    /** The client had the topic's metadata when it grew. */
    public void onOutdated(Topic topic, long client) {
        Growth growth = growthOf(topic);
        if (growth != null && growth.outdated().size() < MAX_CLIENTS) {
            growth.outdated().add(client);
        }
    }

    /** The client gets the topic's present count. */
    public void onTold(Topic topic, long client) {
        Growth growth = growthOf(topic);
        if (growth != null && growth.toldNanos().size() < MAX_CLIENTS) {
            growth.toldNanos().putIfAbsent(client, nanos.getAsLong());
        }
    }

    /** What this broker alone knows of the client. */
    public WriterMetadata metadataOf(Topic topic, long client) {
        Growth growth = growthOf(topic);
        Long told = growth == null ? null : growth.toldNanos().get(client);
        if (told != null && nanos.getAsLong() - told >= FLUSH_NANOS) {
            return WriterMetadata.WRITER_METADATA_CURRENT;
        }
        return growth != null && growth.outdated().contains(client)
                ? WriterMetadata.WRITER_METADATA_OUTDATED
                : WriterMetadata.WRITER_METADATA_UNSPECIFIED;
    }

    CompletableFuture<Verdict> judge(Topic topic, long client) {
        Growth growth = growthOf(topic);
        if (growth == null || client == KeyClaim.NO_CLIENT) {
            return CompletableFuture.completedFuture(
                    growth != null && isYounger(growth, NATIVE_RELOAD_NANOS) ? Verdict.OUTDATED : Verdict.CURRENT);
        }
        var known = CompletableFuture.completedFuture(Verdict.of(metadataOf(topic, client)));
        if (known.join() == Verdict.CURRENT) {
            return known;
        }
        var request = DescribePartitionsRequest.newBuilder()
                .setTopicId(ByteString.copyFrom(topic.id().toBytes()))
                .addPartitions(0)
                .setWriter(client)
                .build();
        for (Broker broker : view.image().brokers()) {
            Endpoint peer = broker.listener(PeerSettings.LISTENER);
            if (peer != null && broker.active() && !broker.id().equals(self)) {
                known = known.thenCombine(ask(peer, request), Verdict::with);
            }
        }
        return known.thenApply(verdict -> {
            boolean lasting =
                    verdict == Verdict.CURRENT || (verdict == Verdict.NEVER_SEEN && !isYounger(growth, SPREAD_NANOS));
            if (lasting && growth.toldNanos().size() < MAX_CLIENTS) {
                growth.toldNanos().put(client, nanos.getAsLong() - FLUSH_NANOS);
            }
            return verdict;
        });
    }

    private CompletableFuture<Verdict> ask(Endpoint peer, DescribePartitionsRequest request) {
        return peers.ask(peer, request)
                .thenApply(response -> Verdict.of(response.getWriter()))
                .orTimeout(ANSWER_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(_ -> Verdict.UNANSWERED);
    }
}
