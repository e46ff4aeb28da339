package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.internal.batching.Interrupts;
import org.jspecify.annotations.Nullable;

/**
 * Lets the first poll that meets an interrupt return, so that a loop which tests the flag can commit and end. Later
 * polls throw, because a loop that ignores the flag would spin. Belongs to the polling thread.
 */
public final class PollInterrupts {
    private @Nullable Thread interrupted;

    public void beforePoll() {
        if (interrupted == Thread.currentThread()) {
            Interrupts.check("this poll, and the previous poll has already returned early");
        }
        interrupted = null;
    }

    /** Call it when a poll returns. */
    public void afterPoll() {
        interrupted = Thread.currentThread().isInterrupted() ? Thread.currentThread() : null;
    }
}
