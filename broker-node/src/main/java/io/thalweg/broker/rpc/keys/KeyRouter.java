package io.thalweg.broker.rpc.keys;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.rpc.queue.leader.CurrentImages;
import io.thalweg.broker.rpc.queue.leader.Retries;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Takes a client's call to the leader of its key's partition. It tries again while the leadership changes, but an
 * append only after a failure that proves that nothing was stored. Thread-safe, never blocks.
 */
public final class KeyRouter {
    /** Outlasts the election that follows a session timeout. */
    private static final long MAX_RETRY_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long MIN_PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final ImageView view;
    private final CurrentImages images;
    private final KeyLeaders leaders;
    private final PlacementCensus placement;
    private final CallMemory memory;
    private final CallMemory watches;
    private final CallMemory bulkReads;
    private final Retries retries;

    public KeyRouter(
            ImageView view,
            CurrentImages images,
            KeyLeaders leaders,
            PlacementCensus placement,
            AppendBudget budget,
            Retries retries) {
        this.view = view;
        this.images = images;
        this.leaders = leaders;
        this.placement = placement;
        this.memory = new CallMemory(budget);
        this.watches = new CallMemory(budget, KeyWatches.MAX_WATCHES);
        // An eighth of the budget, so that slow reads do not stop producers.
        long maxBulkReads = budget.mostBytes() / 8 / MoreKeys.MAX_RESPONSE_BYTES;
        this.bulkReads = new CallMemory(budget, Math.clamp(maxBulkReads, 1, CallMemory.MAX_CALLS));
        this.retries = retries;
    }

    /**
     * Returns the leader's response, which may be a conflict. Any other problem fails the future.
     *
     * @param abandoned whether the client has stopped waiting; the request is not sent after that
     */
    CompletableFuture<PeerKeyResponse> send(KeyCall call, long patienceNanos, BooleanSupplier abandoned) {
        return (KeyWatches.waits(call.request()) ? watches : memory)
                .during(
                        call.bytes(),
                        () -> images.with(call::isValidIn)
                                .thenCompose(caughtUp -> retries.run(
                                        Math.min(patienceNanos, MAX_RETRY_NANOS),
                                        failure -> isMisdirected(failure)
                                                && !abandoned.getAsBoolean()
                                                && call.isValidIn(view.image()),
                                        leftNanos -> attempt(call, leftNanos, abandoned))));
    }

    /** Runs a read of many keys that holds this much memory, or fails with {@code OVERLOADED}. */
    <T> CompletableFuture<T> holding(int bytes, Supplier<CompletableFuture<T>> work) {
        return bulkReads.during(bytes, work);
    }

    private CompletableFuture<PeerKeyResponse> attempt(KeyCall call, long leftNanos, BooleanSupplier abandoned) {
        try {
            ClusterImage image = view.image();
            Topic topic = call.topicIn(image);
            PartitionId partition = call.partitionIn(topic);
            return placement
                    .confirm(topic)
                    .thenCompose(placed -> call.mustNotBeRepeated()
                            ? leaders.probe(image, partition, Math.max(leftNanos, MIN_PROBE_NANOS))
                            : CompletableFuture.allOf())
                    .thenCompose(reachable -> abandoned.getAsBoolean()
                            ? CompletableFuture.failedFuture(new TimeoutException())
                            : leaders.send(image, partition, call.request()))
                    .thenApply(response -> KeyVersions.stamped(call.request(), response, topic));
        } catch (RejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** All these failures are definite. */
    private static boolean isMisdirected(Failure failure) {
        return switch (failure.reason()) {
            case ERROR_REASON_NOT_LEADER,
                    ERROR_REASON_LEASE_EXPIRED,
                    ERROR_REASON_BROKER_NOT_READY,
                    ERROR_REASON_PARTITIONS_CHANGED,
                    ERROR_REASON_TOPIC_NOT_FOUND -> !KeyFailures.isMoved(failure);
            default -> false;
        };
    }
}
