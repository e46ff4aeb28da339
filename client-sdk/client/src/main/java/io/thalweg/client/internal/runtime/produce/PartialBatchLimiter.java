package io.thalweg.client.internal.runtime.produce;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many partial batches are in flight to one broker. A batch costs a broker more than its records do, so the
 * others wait, and fill meanwhile. Kafka's producer has the same effect, since it has five requests in flight. Full
 * batches are not limited here. Belongs to the send loop.
 */
final class PartialBatchLimiter {
    /** Maximum number of partial batches in flight. */
    static final int MAX_IN_FLIGHT = 32;

    /** Has batches for the broker. */
    interface Sender {
        /** Sends whatever may be sent. */
        void pump();
    }

    private final Map<ProducerBatch, Long> inFlight = new LinkedHashMap<>();
    private final Set<Sender> waiting = new LinkedHashSet<>();
    private @Nullable Sender resumed;

    /** Lets a partial batch go now if there is room. If not, the sender waits, and is pumped when there is. */
    boolean admit(Sender sender) {
        if (isResumed(sender) || waiting.isEmpty() && hasRoom()) {
            return true;
        }
        waiting.add(sender);
        return false;
    }

    /** Whether the sender has waited and is being pumped now. */
    boolean isResumed(Sender sender) {
        return sender == resumed;
    }

    /** The sender does not wait here any more. */
    void stopWaiting(Sender sender) {
        waiting.remove(sender);
    }

    /** How many senders wait. */
    int waitingSenders() {
        return waiting.size();
    }

    /** A partial batch was sent. */
    void sent(ProducerBatch batch, long nanos) {
        inFlight.put(batch, nanos);
    }

    /** A batch, full or not, is no longer in flight. */
    void ended(ProducerBatch batch) {
        inFlight.remove(batch);
    }

    /** Batches that were sent before that time are stalled, and must not keep others waiting. */
    void dropSentBefore(long nanos) {
        inFlight.values().removeIf(sent -> sent - nanos < 0);
    }

    /** Pumps the senders that have waited longest, as far as there is room. */
    void resumeWaiting() {
        while (hasRoom() && !waiting.isEmpty()) {
            Sender next = waiting.iterator().next();
            waiting.remove(next);
            resumed = next;
            try {
                next.pump();
            } finally {
                resumed = null;
            }
        }
    }

    /** The connection is gone, with all that was in flight. Returns the senders that waited. */
    List<Sender> clear() {
        List<Sender> all = new ArrayList<>(waiting);
        waiting.clear();
        inFlight.clear();
        return all;
    }

    boolean hasRoom() {
        return inFlight.size() < MAX_IN_FLIGHT;
    }
}
