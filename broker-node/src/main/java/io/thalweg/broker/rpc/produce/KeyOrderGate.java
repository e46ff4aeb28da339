package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.keys.DefaultHash;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.KeyClaim;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.codec.compression.Codec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.GrowthChange;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ErrorReason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Prepares batches for the growth of their topic. It marks a topic before its first key is stored, delays the batches
 * of a closed child, and finds the partition count of a batch that states none. The partition's loop then compares that
 * count with its own. Thread-safe, never blocks.
 */
public final class KeyOrderGate {
    /** Without this delay, the three retries of Sarama would last only 300 ms. */
    private static final long SHORT_HOLD_MILLIS = 1_000;

    private static final long LONG_HOLD_MILLIS = 15_000;
    private static final long RETRY_MILLIS = 250;
    private static final int UNDECIDED = -1;

    private final ImageView view;
    private final PartitionAccess partitions;
    private final RecentGrowths growths;
    private final Function<Command, CompletableFuture<?>> metadata;
    private final LongSupplier nanos;
    private final Map<TopicId, CompletableFuture<?>> marking = new ConcurrentHashMap<>();
    private final Map<PartitionId, Check> checks = new ConcurrentHashMap<>();
    private volatile long firstImageIndex;

    /** The inference of counts in one parent, after one growth. */
    private record Check(int count, long beganNanos, CompletableFuture<StaleKeys> keys) {}

    /** @param metadata completes when this broker's image has the command's result */
    public KeyOrderGate(
            ImageView view,
            PartitionAccess partitions,
            RecentGrowths growths,
            Function<Command, CompletableFuture<?>> metadata,
            LongSupplier nanos) {
        this.view = view;
        this.partitions = partitions;
        this.growths = growths;
        this.metadata = metadata;
        this.nanos = nanos;
        this.firstImageIndex = view.image().index();
        view.subscribe((image, changes) -> {
            if (firstImageIndex == 0) {
                firstImageIndex = image.index();
            }
            if (!changes.empty()) {
                checks.keySet().removeIf(partition -> image.partition(partition) == null);
            }
        });
    }

    /** Returns null if the batch needs nothing but the present count, as in a marked topic that has never grown. */
    @Nullable
    Passage open(Topic topic, AppendRequest request) {
        boolean unmarked = topic.growth().mark() != KeyMark.KEYED
                && !request.claim().keyless()
                && !topic.internal()
                && view.image().counters().featureLevel() >= FeatureLevel.KEY_ORDER;
        if ((!unmarked
                        && topic.growth().splits().isEmpty()
                        && growths.formerCounts(topic).isEmpty())
                || request.batch().isControl()) {
            return null;
        }
        boolean closed = !request.batch().isCopy()
                && topic.growth().isClosed(request.partition().index());
        return new Passage(topic, request, unmarked, closed, check(topic, request));
    }

    private @Nullable CompletableFuture<StaleKeys> check(Topic topic, AppendRequest request) {
        int index = request.partition().index();
        int count = topic.partitions().size();
        if (request.claim().count() != KeyClaim.UNSTATED
                || request.batch().isCopy()
                || !topic.config().keyOrder()
                || topic.config().keyIndex()) {
            return null;
        }
        Split split = topic.growth().originOf(count - 1);
        List<Integer> unsplit = split == null ? growths.formerCounts(topic) : List.of();
        if (split == null ? unsplit.isEmpty() || index >= unsplit.getFirst() : index >= split.formerCount()) {
            return null;
        }
        Check check = checks.get(request.partition());
        if (check == null || check.count() != count) {
            if (!(partitions.positions(request.partition()) instanceof Outcome.Found<PartitionPositions>(var log)
                    && log.leading())) {
                return CompletableFuture.completedFuture(new StaleKeys(topic, index, unsplit, List.of()));
            }
            check = new Check(
                    count,
                    nanos.getAsLong(),
                    CompletableFuture.supplyAsync(
                                    () -> BatchKeyList.latest(partitions, log), Thread::startVirtualThread)
                            .exceptionally(_ -> List.of())
                            .thenApply(keys -> new StaleKeys(topic, index, unsplit, keys)));
            checks.put(request.partition(), check);
        }
        return nanos.getAsLong() - check.beganNanos() < RecentGrowths.RETENTION_NANOS ? check.keys() : null;
    }

    private CompletableFuture<?> mark(TopicId topic) {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        CompletableFuture<?> underWay = marking.putIfAbsent(topic, done);
        if (underWay != null) {
            return underWay;
        }
        metadata.apply(new Command.ChangeGrowth(topic, new GrowthChange.Mark(true)))
                .whenComplete((_, _) -> {
                    marking.remove(topic);
                    done.complete(null);
                });
        return done;
    }

    /** One batch on its way through the gate. For one thread at a time. */
    final class Passage {
        private final Topic topic;
        private final AppendRequest request;
        private final @Nullable CompletableFuture<StaleKeys> staleKeys;
        private final long arrivalNanos = nanos.getAsLong();
        private final boolean closed;
        private boolean unmarked;
        private boolean keyless;
        private boolean proposed;
        private @Nullable CompletableFuture<Integer> inferred;

        private Passage(
                Topic topic,
                AppendRequest request,
                boolean unmarked,
                boolean closed,
                @Nullable CompletableFuture<StaleKeys> staleKeys) {
            this.topic = topic;
            this.request = request;
            this.unmarked = unmarked;
            this.closed = closed;
            this.staleKeys = staleKeys;
            this.keyless = request.claim().keyless();
        }

        boolean readsKeys() {
            return unmarked || staleKeys != null;
        }

        /**
         * Returns what the batch must wait for before the next call, or null if it may go on.
         *
         * @param followed whether a later batch of the same writer and partition waits behind it
         */
        @Nullable
        CompletableFuture<?> obstacle(BooleanSupplier followed) throws RejectedException {
            if (unmarked && !proposed && !BatchKeyList.hasKey(request.batch())) {
                unmarked = false;
                keyless = true;
                if (request.batch().codecId() != Codec.NONE.id()) {
                    // Otherwise every later batch would be decompressed too. A growth can still scan the topic.
                    var _ = mark(topic.id());
                }
            }
            if (unmarked && !holds(now -> now.growth().mark() == KeyMark.KEYED)) {
                long waitedMillis = TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong() - arrivalNanos);
                require(
                        waitedMillis < request.timeoutMillis(),
                        "The broker could not record that topic " + topic.name() + " has keys");
                CompletableFuture<?> marked = mark(topic.id());
                boolean repeated = proposed;
                proposed = true;
                return repeated
                        ? new CompletableFuture<Boolean>().completeOnTimeout(true, RETRY_MILLIS, TimeUnit.MILLISECONDS)
                        : marked;
            }
            if (closed && !isOpen()) {
                long leftNanos = holdNanos(followed) - (nanos.getAsLong() - arrivalNanos);
                require(leftNanos > 0, "The partition is new, and waits for its parent to hand over its keys");
                return opening(Math.min(leftNanos, TimeUnit.MILLISECONDS.toNanos(SHORT_HOLD_MILLIS)));
            }
            if (keyless || staleKeys == null) {
                return null;
            }
            if (inferred == null && staleKeys.isDone()) {
                inferred = infer(staleKeys.join());
            }
            if (inferred == null || !inferred.isDone()) {
                return inferred == null ? staleKeys : inferred;
            }
            require(inferred.join() != UNDECIDED, "A broker has not told which partition count the client uses");
            return null;
        }

        private boolean isOpen() {
            return holds(now -> !now.growth().isClosed(request.partition().index()));
        }

        /** The leader rejects a batch of a deleted topic. */
        private boolean holds(Predicate<Topic> condition) {
            Topic now = view.image().topic(topic.id());
            return now == null || condition.test(now);
        }

        /**
         * A delayed batch can hold up the stale batches on its connection, so it is rejected soon. However, without
         * sequence numbers a later batch could overtake its retry. Sarama keeps the order by itself, and an unknown
         * library may be Sarama.
         */
        private long holdNanos(BooleanSupplier followed) {
            DefaultHash usual = request.claim().usualHash();
            boolean retriesInOrder = request.batch().hasProducer()
                    || usual == DefaultHash.FNV1A
                    || (usual == null && request.acks() != Acks.NONE && !followed.getAsBoolean());
            long millis = retriesInOrder ? SHORT_HOLD_MILLIS : LONG_HOLD_MILLIS;
            return TimeUnit.MILLISECONDS.toNanos(Math.min(request.timeoutMillis(), millis));
        }

        private CompletableFuture<?> opening(long leftNanos) {
            CompletableFuture<Boolean> opened = new CompletableFuture<>();
            Runnable look = () -> {
                if (isOpen()) {
                    opened.complete(true);
                }
            };
            Runnable unsubscribe = view.subscribe((_, _) -> look.run());
            look.run();
            return opened.completeOnTimeout(false, leftNanos, TimeUnit.NANOSECONDS)
                    .whenComplete((_, _) -> unsubscribe.run());
        }

        /** The count of a batch that states none, once there is no obstacle. */
        int inferredCount() {
            return inferred != null
                    ? inferred.join()
                    : keyless ? 0 : topic.partitions().size();
        }

        private CompletableFuture<Integer> infer(StaleKeys known) {
            int present = topic.partitions().size();
            KeyClaim claim = request.claim();
            List<byte[]> keys = BatchKeyList.of(request.batch());
            int count = known.countOf(keys, claim.usualHash());
            // A growth from before this broker's start may be years old, so a guess must not reject a batch.
            boolean recent = topic.growth().grownIndex() > firstImageIndex
                    || !topic.growth().isFenced();
            if (count == present || !(recent || known.isRecognized())) {
                return CompletableFuture.completedFuture(present);
            }
            if (!known.mayBeCurrent(keys, claim.usualHash())) {
                return CompletableFuture.completedFuture(count);
            }
            return growths.judge(topic, claim.client()).thenApply(verdict -> switch (verdict) {
                case CURRENT, NEVER_SEEN -> present;
                case OUTDATED -> count;
                // Before the fence, a parent accepts both counts.
                case UNANSWERED ->
                    topic.growth().unfencedSplitOf(request.partition().index()) == null ? UNDECIDED : count;
            });
        }
    }

    private static void require(boolean condition, String problem) throws RejectedException {
        if (!condition) {
            throw new RejectedException(
                    Failure.of(ErrorReason.ERROR_REASON_OVERLOADED, problem + "; send the batch again later."));
        }
    }
}
