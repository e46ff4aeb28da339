package io.thalweg.broker.rpc.queue.admin;

import io.thalweg.broker.log.UnfinishedJobs;
import io.thalweg.broker.share.SavedState;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.metadata.model.PartitionId;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Finds the jobs that retention must keep. The partitions of one pass share a list of the queues. Thread-safe. */
public final class JobCensus {
    private static final long REUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** As {@code ShareLeaders.rescue}. */
    @FunctionalInterface
    public interface Rescuer {
        CompletableFuture<Long> rescue(ShareKey key, long endOffset);
    }

    private record Listing(ScheduledQueues queues, long receivedNanos) {}

    private final Supplier<CompletableFuture<ScheduledQueues>> queues;
    private final Function<ShareKey, CompletableFuture<SavedState>> states;
    private final LongSupplier nanos;
    private volatile @Nullable CompletableFuture<Listing> latest;

    /** Both calls must have a timeout. */
    public JobCensus(
            Supplier<CompletableFuture<ScheduledQueues>> queues,
            Function<ShareKey, CompletableFuture<SavedState>> states,
            LongSupplier nanos) {
        this.queues = queues;
        this.states = states;
        this.nanos = nanos;
    }

    /** Does not fail. */
    public CompletableFuture<UnfinishedJobs> of(PartitionId partition) {
        return listing().thenCompose(known -> known.queues().jobs(partition, states));
    }

    /**
     * Makes the queues that have a dead-letter topic save their unfinished jobs below an offset. Does not fail.
     *
     * @return the offset below which they have done so
     */
    public CompletableFuture<Long> rescue(PartitionId partition, long endOffset, Rescuer leader) {
        return listing().thenCompose(known -> known.queues().rescue(partition, endOffset, leader));
    }

    /** A race only causes a second call. */
    private CompletableFuture<Listing> listing() {
        CompletableFuture<Listing> listing = latest;
        if (listing == null
                || (listing.isDone() && nanos.getAsLong() - listing.join().receivedNanos() >= REUSE_NANOS)) {
            listing = queues.get().thenApply(found -> new Listing(found, nanos.getAsLong()));
            latest = listing;
        }
        return listing;
    }
}
