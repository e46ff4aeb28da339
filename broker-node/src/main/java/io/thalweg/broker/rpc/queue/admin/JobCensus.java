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

    /** Does not fail. A race only causes a second call. */
    public CompletableFuture<UnfinishedJobs> of(PartitionId partition) {
        CompletableFuture<Listing> listing = latest;
        if (listing == null
                || (listing.isDone() && nanos.getAsLong() - listing.join().receivedNanos() >= REUSE_NANOS)) {
            listing = queues.get().thenApply(found -> new Listing(found, nanos.getAsLong()));
            latest = listing;
        }
        return listing.thenCompose(known -> known.queues().jobs(partition, states));
    }
}
