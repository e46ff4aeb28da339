package io.thalweg.broker.rpc.keys;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.KeyPlacementState;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.PeerKeyRequest;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;

/**
 * Finds out whether a topic has records in another partition than that of their key. A lookup asks only one partition,
 * and would call such a key absent.
 *
 * <p>The records of a topic can be older than its index, so a broker needs a confirmation from all leaders before it
 * serves the first call. Restores and mirrors may add misplaced records at any time, so it repeats the question while
 * there are calls. Once a topic is confirmed, here or in the metadata, or if it was never altered, a leader that cannot
 * respond stops no call. Thread-safe, never blocks.
 */
public final class PlacementCensus {
    static final String MISPLACED_COPIES = "A restore or a mirror has copied records that are not in the murmur2"
            + " partition of their key. Copy the records to a new topic; or trim them, and disable and enable key.index.";

    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** After a census that has not confirmed the placement. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long MAX_TRUSTING_WAIT_MILLIS = 1_000;
    private static final int PARALLEL_CALLS = 16;
    private static final CompletableFuture<Void> CONFIRMED = CompletableFuture.allOf();
    static final PeerKeyRequest CHECK = PeerKeyRequest.newBuilder()
            .setCheckPlacement(PeerKeyRequest.CheckPlacement.getDefaultInstance())
            .build();

    /** @param verdict what calls wait for; while the next census runs, a confirmation stays in force */
    private record Census(CompletableFuture<Void> verdict, CompletableFuture<Void> done, long beganNanos) {
        boolean isConfirmed() {
            return verdict.isDone() && !verdict.isCompletedExceptionally();
        }
    }

    private final Function<PartitionId, CompletableFuture<Void>> leaders;
    private final LongSupplier nanos;
    private final Map<TopicId, Census> topics = new ConcurrentHashMap<>();

    public PlacementCensus(ImageView view, KeyLeaders leaders, LongSupplier nanos) {
        this(partition -> leaders.send(view.image(), partition, CHECK).thenAccept(placed -> {}), nanos);
    }

    /** @param leaders asks the leader of a partition */
    PlacementCensus(Function<PartitionId, CompletableFuture<Void>> leaders, LongSupplier nanos) {
        this.leaders = leaders;
        this.nanos = nanos;
    }

    /** Forgets the topics that are not indexed. */
    public void onImage(ClusterImage image, ImageChanges changes) {
        if (changes.everything()
                || !changes.altered().isEmpty()
                || !changes.deleted().isEmpty()) {
            topics.entrySet().removeIf(known -> {
                Topic topic = image.topic(known.getKey());
                boolean verified = topic != null && topic.keyPlacement() == KeyPlacementState.VERIFIED;
                return topic == null
                        || !topic.config().keyIndex()
                        || (verified && !known.getValue().isConfirmed());
            });
        }
    }

    /** Fails if the topic has misplaced records, or if a leader cannot tell yet. */
    CompletableFuture<Void> confirm(Topic topic) {
        if (topic.keyPlacement() == KeyPlacementState.MISPLACED) {
            return KeyFailures.failed(new Failure(
                    ErrorReason.ERROR_REASON_KEY_INDEX_UNUSABLE,
                    "Lookups would miss records of " + topic.name() + ". " + MISPLACED_COPIES,
                    Map.of("topic", topic.name(), "cause", "misplaced")));
        }
        Census last = topics.get(topic.id());
        long now = nanos.getAsLong();
        if (last != null
                && (!last.done().isDone()
                        || now - last.beganNanos() < (last.isConfirmed() ? INTERVAL_NANOS : RETRY_NANOS))) {
            return last.verdict();
        }
        boolean trusted = last == null
                ? topic.version() == topic.createdIndex() || topic.keyPlacement() == KeyPlacementState.VERIFIED
                : last.isConfirmed();
        var done = new CompletableFuture<Void>();
        boolean recent = last != null && now - last.beganNanos() < 2 * INTERVAL_NANOS;
        Census next = new Census(!trusted ? done : recent ? CONFIRMED : briefly(done), done, now);
        if (last == null ? topics.putIfAbsent(topic.id(), next) != null : !topics.replace(topic.id(), last, next)) {
            return confirm(topic);
        }
        askFrom(topic, 0, trusted).whenComplete((placed, problem) -> {
            if (problem == null) {
                done.complete(null);
            } else {
                topics.replace(topic.id(), next, new Census(done, done, now));
                done.completeExceptionally(problem);
            }
        });
        return next.verdict();
    }

    /** Succeeds only if the leaders of all partitions confirm the placement now. */
    CompletableFuture<Void> askAll(Topic topic) {
        return askFrom(topic, 0, false);
    }

    private static CompletableFuture<Void> briefly(CompletableFuture<Void> census) {
        return census.copy().completeOnTimeout(null, MAX_TRUSTING_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** @param trusted whether to fail only for misplaced records */
    private CompletableFuture<Void> askFrom(Topic topic, int first, boolean trusted) {
        int count = topic.partitions().size();
        int end = Math.min(count, first + PARALLEL_CALLS);
        var calls = IntStream.range(first, end)
                .mapToObj(index -> leaders.apply(new PartitionId(topic.id(), index)))
                .map(call -> call.exceptionallyCompose(
                        problem -> trusted && !KeyFailures.isMisplaced(Replies.failure(problem))
                                ? CONFIRMED
                                : CompletableFuture.failedFuture(problem)))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture<Void> all = CompletableFuture.allOf(calls);
        return end == count ? all : all.thenCompose(placed -> askFrom(topic, end, trusted));
    }
}
