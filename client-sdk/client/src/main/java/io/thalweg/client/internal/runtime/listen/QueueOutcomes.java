package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.runtime.port.QueueAck.Outcome;

/** Where a {@link QueueProcessor} reports. Called by workers and by the callbacks of producers; must not block. */
public interface QueueOutcomes {

    /** The record has its final outcome. */
    void finish(RecordLock lock, Outcome outcome, String message);

    /** A record of a failed batch needs a call of its own. */
    void split(QueueTask single);

    /** The task has unacknowledged output or awaits the schema registry, and must be processed again after a delay. */
    void resend(QueueTask task, ThalwegException problem);

    /** The output of the task has been acknowledged or given up. */
    void sent(QueueTask task);

    /** The handler was called, and took this long. */
    void attempted(long nanos);

    /** The listener must stop. */
    void fail(ThalwegException cause);
}
