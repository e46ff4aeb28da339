package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.metadata.model.PartitionId;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The surroundings of one term of a coordinator partition: the runtime, or the simulator. A term ends when an append
 * fails or the leadership moves. The host then discards its shard and participant, and runs none of their effects and
 * callbacks. All calls in both directions are on one thread.
 */
public interface CoordinatorHost {
    /** Milliseconds of a monotonic clock, for timeouts. */
    long steadyMillis();

    /** Milliseconds since the epoch, for start times and the age of restored transactions. */
    long wallMillis();

    /** It is this time or later, even if the wall clock is wrong. Idle ids expire by it. */
    long earliestMillis();

    /** It is this time or earlier, even if the wall clock is wrong. The last use of an id is stamped with it. */
    long latestMillis();

    /**
     * Appends the rows behind those of all earlier decisions, and runs the effects of decisions in order. Without rows
     * and earlier uncommitted decisions, the effects may run during this call. No lease is needed: a response that a
     * deposed coordinator could get wrong comes with a row.
     */
    void submit(Decision decision);

    /**
     * Makes one attempt to have a participant store a marker.
     *
     * @param result called once, after this call has returned: true if the marker is replicated or the topic is deleted
     */
    void writeMarker(PartitionId participant, TransactionMarker marker, Consumer<Boolean> result);

    /**
     * Makes one attempt to enlist with a coordinator.
     *
     * @param responses called after this call has returned, with at most one {@link EnlistResponse.Accepted} and then
     *     exactly one other response
     */
    void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses);

    /** A producer id that was never used. If none is at hand, the request that needs it is refused retriably. */
    OptionalLong takeProducerId();

    /** False while the disk is so full that only the open transactions may be finished. */
    default boolean acceptsNewTransactions() {
        return true;
    }

    /** The outcome of an open transaction is committed. */
    default void onDecided(boolean committed) {}

    /** The abort of a transaction after its timeout is committed. */
    default void onTimedOut(TransactionalId id, int timeoutMillis) {}

    /** Reports an event that operators should find in the log. */
    default void note(String line) {}
}
