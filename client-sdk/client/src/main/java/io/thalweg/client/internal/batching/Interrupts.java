package io.thalweg.client.internal.batching;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.util.Map;

/** Creates the {@link ErrorReason#INTERRUPTED} failures of blocking calls. The thread always remains interrupted. */
public final class Interrupts {
    private Interrupts() {}

    /**
     * Throws if this thread is interrupted. Call it before anything is queued or sent.
     *
     * @param operation completes the sentence "the thread was interrupted before ..."
     */
    public static void check(String operation) {
        if (Thread.currentThread().isInterrupted()) {
            throw ThalwegException.of(ErrorReason.INTERRUPTED, "the thread was interrupted before " + operation);
        }
    }

    /**
     * Sets this thread's interrupt flag again, and returns the failure of a wait.
     *
     * @param awaited completes the sentence "the thread was interrupted while waiting for ..."
     * @param outcomeUnknown whether the call may still take effect
     */
    public static ThalwegException whileWaitingFor(String awaited, boolean outcomeUnknown) {
        Thread.currentThread().interrupt();
        String message = "the thread was interrupted while waiting for " + awaited;
        return outcomeUnknown
                ? ThalwegException.withUnknownOutcome(ErrorReason.INTERRUPTED, message, Map.of(), null)
                : ThalwegException.of(ErrorReason.INTERRUPTED, message);
    }
}
