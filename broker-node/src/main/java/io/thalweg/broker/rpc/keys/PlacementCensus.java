package io.thalweg.broker.rpc.keys;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.PeerKeyRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Finds out whether a topic has records in another partition than that of their key. A lookup asks only one partition,
 * and would call such a key absent.
 *
 * <p>The records of a topic can be older than its index, so a broker asks all leaders before it serves the first call.
 * It does not wait for a topic whose settings have never changed. Restores and mirrors may add misplaced records at any
 * time, so it repeats the question while there are calls. Thread-safe, never blocks.
 */
public final class PlacementCensus {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** After a census that has not confirmed the placement. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final int PARALLEL_CALLS = 16;
    private static final CompletableFuture<Void> CONFIRMED = CompletableFuture.allOf();
    private static final PeerKeyRequest CHECK = PeerKeyRequest.newBuilder()
            .setCheckPlacement(PeerKeyRequest.CheckPlacement.getDefaultInstance())
            .build();

    /** @param verdict what calls wait for; while the next census runs, a confirmation stays in force */
    private record Census(CompletableFuture<Void> verdict, CompletableFuture<Void> done, long beganNanos) {
        boolean isConfirmed() {
            return verdict.isDone() && !verdict.isCompletedExceptionally();
        }
    }

    private final ImageView view;
    private final KeyLeaders leaders;
    private final LongSupplier nanos;
    private final Map<TopicId, Census> topics = new ConcurrentHashMap<>();

    public PlacementCensus(ImageView view, KeyLeaders leaders, LongSupplier nanos) {
        this.view = view;
        this.leaders = leaders;
        this.nanos = nanos;
    }

    /** Forgets the topics that are not indexed. */
    public void onImage(ClusterImage image, ImageChanges changes) {
        if (changes.everything()
                || !changes.altered().isEmpty()
                || !changes.deleted().isEmpty()) {
            topics.keySet().removeIf(id -> {
                Topic topic = image.topic(id);
                return topic == null || !topic.config().keyIndex();
            });
        }
    }

    /** Fails if the topic has misplaced records, or if a leader cannot tell yet. */
    CompletableFuture<Void> confirm(Topic topic) {
        Census last = topics.get(topic.id());
        long now = nanos.getAsLong();
        if (last != null
                && (!last.done().isDone()
                        || now - last.beganNanos() < (last.isConfirmed() ? INTERVAL_NANOS : RETRY_NANOS))) {
            return last.verdict();
        }
        boolean trusted = last == null ? topic.version() == topic.createdIndex() : last.isConfirmed();
        var done = new CompletableFuture<Void>();
        Census next = new Census(trusted ? CONFIRMED : done, done, now);
        if (last == null ? topics.putIfAbsent(topic.id(), next) != null : !topics.replace(topic.id(), last, next)) {
            return confirm(topic);
        }
        askFrom(topic, 0).whenComplete((placed, problem) -> {
            if (problem == null) {
                done.complete(null);
                return;
            }
            if (KeyFailures.isMisplaced(Replies.failure(problem))) {
                topics.replace(topic.id(), next, new Census(done, done, now));
            }
            done.completeExceptionally(problem);
        });
        return next.verdict();
    }

    private CompletableFuture<Void> askFrom(Topic topic, int first) {
        int count = topic.partitions().size();
        int end = Math.min(count, first + PARALLEL_CALLS);
        var calls = IntStream.range(first, end)
                .mapToObj(index -> leaders.send(view.image(), new PartitionId(topic.id(), index), CHECK))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture<Void> all = CompletableFuture.allOf(calls);
        return end == count ? all : all.thenCompose(placed -> askFrom(topic, end));
    }
}
