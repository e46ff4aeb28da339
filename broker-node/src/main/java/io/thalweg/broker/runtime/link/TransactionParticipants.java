package io.thalweg.broker.runtime.link;

import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.metadata.model.PartitionId;
import java.util.concurrent.CompletableFuture;

/** The way from a coordinator to the participants of its transactions, on this broker or another. */
@FunctionalInterface
public interface TransactionParticipants {
    /**
     * Makes one attempt to have the participant's leader store a marker, without blocking.
     *
     * @return completes within seconds, on any thread, and never exceptionally: true if the marker is replicated or the
     *     participant's topic is known to be deleted, false if the caller must try again
     */
    CompletableFuture<Boolean> writeMarker(PartitionId participant, TransactionMarker marker);
}
