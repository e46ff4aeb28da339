package io.thalweg.broker.rpc.keys;

import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.PeerKeyRequest;
import io.thalweg.proto.v1.PeerKeyResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds the history calls that wait for a key's next record, on the leader. A commit in their partition makes them all
 * look again, after a pause that grows with the broker's number of watches. That bounds their lookups per second,
 * however fast other keys are written. They have their own limit, so they never crowd out other calls. Thread-safe,
 * never blocks, and holds no thread while a call waits.
 */
public final class KeyWatches {
    static final int MAX_WATCHES = 10_000;
    static final int MAX_WAIT_MILLIS = 10_000;
    private static final long PAUSE_MICROS_PER_WATCH = 100;
    private static final long MIN_PAUSE_MICROS = 2_000;

    private final BiFunction<PartitionId, Runnable, Subscription> commits;
    private final ScheduledExecutorService timer;
    private final CallMemory memory;
    private final AtomicInteger watches = new AtomicInteger();

    /** Each completes after the next change of its partition. */
    private final Map<PartitionId, CompletableFuture<Void>> rounds = new ConcurrentHashMap<>();

    /** @param commits as {@link PartitionAccess#onCommitted} */
    public KeyWatches(
            BiFunction<PartitionId, Runnable, Subscription> commits,
            ScheduledExecutorService timer,
            AppendBudget budget) {
        this.commits = commits;
        this.timer = timer;
        this.memory = new CallMemory(budget, MAX_WATCHES);
    }

    static boolean waits(PeerKeyRequest request) {
        return request.getHistory().getWaitMillis() > 0 && !request.getInherited();
    }

    /** Repeats a read until it has records or fails, or until the wait of the request is over. */
    CompletableFuture<PeerKeyResponse> await(
            PeerKeyRequest request, Function<PeerKeyRequest, CompletableFuture<PeerKeyResponse>> read) {
        return memory.during(request.getSerializedSize(), () -> {
            var watch = new Watch(read);
            Future<?> end = timer.schedule(watch::expire, request.getHistory().getWaitMillis(), TimeUnit.MILLISECONDS);
            watches.incrementAndGet();
            watch.look(request);
            return watch.result.whenComplete((response, problem) -> {
                watches.decrementAndGet();
                end.cancel(false);
                watch.next = null;
            });
        });
    }

    /** The subscription exists before another thread can get the round, so no commit is missed. */
    private CompletableFuture<Void> nextRound(PartitionId partition) {
        return rounds.computeIfAbsent(partition, id -> {
            var round = new CompletableFuture<Void>();
            var changed = new CompletableFuture<Boolean>();
            Subscription subscription = commits.apply(id, () -> changed.complete(true));
            // The round of an idle partition ends too, or it would collect expired watches for ever.
            Future<?> idle = timer.schedule(() -> changed.complete(false), MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
            Runnable finish = () -> {
                rounds.remove(id, round);
                subscription.close();
                idle.cancel(false);
                round.complete(null);
            };
            changed.thenRun(() -> timer.schedule(
                    finish, MIN_PAUSE_MICROS + watches.get() * PAUSE_MICROS_PER_WATCH, TimeUnit.MICROSECONDS));
            return round;
        });
    }

    private final class Watch {
        private final Function<PeerKeyRequest, CompletableFuture<PeerKeyResponse>> read;
        private final CompletableFuture<PeerKeyResponse> result = new CompletableFuture<>();
        private volatile boolean expired;
        private volatile @Nullable PeerKeyResponse empty;

        /** Null once the call has ended, because the round keeps this watch after its memory is given back. */
        private volatile @Nullable PeerKeyRequest next;

        Watch(Function<PeerKeyRequest, CompletableFuture<PeerKeyResponse>> read) {
            this.read = read;
        }

        void look(@Nullable PeerKeyRequest request) {
            if (request == null || result.isDone()) {
                return;
            }
            CompletableFuture.completedFuture(request)
                    .thenCompose(this::readAndWait)
                    .whenComplete((ignored, problem) -> {
                        if (problem != null) {
                            result.completeExceptionally(problem);
                        }
                    });
        }

        private CompletableFuture<Void> readAndWait(PeerKeyRequest request) {
            var round = nextRound(
                    new PartitionId(TopicId.fromBytes(request.getTopicId().toByteArray()), request.getPartition()));
            return read.apply(request).thenAccept(response -> {
                if (!response.hasHistory() || response.getHistory().getRecordsCount() > 0) {
                    result.complete(response);
                    return;
                }
                empty = response;
                if (expired) {
                    result.complete(response);
                }
                PeerKeyRequest.Builder resumed = request.toBuilder();
                resumed.getHistoryBuilder().setFromOffset(response.getHistory().getResumeOffset());
                next = resumed.build();
                if (result.isDone()) {
                    next = null;
                }
                round.thenRun(() -> look(next));
            });
        }

        /** The first read has its own deadline. */
        void expire() {
            expired = true;
            PeerKeyResponse last = empty;
            if (last != null) {
                result.complete(last);
            }
        }
    }
}
