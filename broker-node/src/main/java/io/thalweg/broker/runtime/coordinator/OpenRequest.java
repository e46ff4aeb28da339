package io.thalweg.broker.runtime.coordinator;

import io.thalweg.broker.coordinator.Decision;

/** A request that has no response yet. It gets exactly one outcome. Used on the partition's loop. */
public interface OpenRequest {
    /**
     * Submits the decision, and sends the response after its effects. This is the rule for results and rejections
     * alike. The rows of the decision prove that this broker is the coordinator. Without rows the lease must prove it,
     * or the request fails. In the lease's grace period, the response waits for a renewal or the commit of later rows.
     */
    void respond(Decision decision, Runnable response);

    /** Runs a step at once if this broker holds its lease. Otherwise waits or fails as {@link #respond} does. */
    void withLease(Runnable step);

    /** Returns whether the request was still open. If so, sending its outcome is now up to the caller. */
    boolean close();

    boolean isOpen();
}
