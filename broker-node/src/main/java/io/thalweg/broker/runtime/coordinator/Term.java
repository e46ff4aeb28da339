package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.metadata.model.PartitionId;
import java.util.function.Consumer;

/**
 * What a {@link Shard} sees of its partition. A term lasts until an append fails, a shard throws an exception, or the
 * leadership ends. That can happen during any submission; an ended term ignores all decisions and steps.
 */
public interface Term {
    PartitionId partition();

    long leaderEpoch();

    /** Milliseconds of a monotonic clock. */
    long nowMillis();

    /** Appends the rows, and runs the effects when they and all earlier rows are committed. Needs no lease. */
    void submit(Decision decision);

    /** Defers the effects of later decisions until the returned task runs. Their rows are replicated meanwhile. */
    Runnable deferEffects();

    /** Opens a request, which fails if the term ends first. */
    OpenRequest open(Consumer<CoordinatorFailure> failed);

    /** Runs a step on the partition's loop. Only this method may be called from another thread. */
    void post(Runnable step);

    /** Runs a task when all decisions submitted so far are committed or have failed. */
    void afterPending(Runnable cleanup);

    /** Whether the disk is nearly full, so that no new work may begin. */
    boolean isDraining();

    /** Logs an event at a limited rate. */
    void note(String line);
}
