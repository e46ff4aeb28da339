package io.thalweg.broker.rpc.produce;

import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.proto.v1.ProduceResponse;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** Takes batches to the leaders of their partitions, on this broker or another. Thread-safe, never blocks. */
public interface Forwarder {
    /** The first producer id of dead letters, far above the ids that the metadata allocates. */
    long FIRST_RESERVED_PRODUCER_ID = 1L << 62;

    /** Returns this broker's image: at once if it meets the condition, and otherwise after trying to catch up. */
    CompletableFuture<ClusterImage> imageWith(Predicate<ClusterImage> condition);

    /**
     * Appends a validated batch at most once. Fails with a {@code RejectedException}.
     *
     * @param patienceNanos how long to wait for a leader that takes the batch
     * @param abandoned whether the client has stopped waiting; the batch is not sent after that
     */
    CompletableFuture<ProduceResponse> append(AppendRequest request, long patienceNanos, BooleanSupplier abandoned);
}
