package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.internal.batching.ProducerStamp;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one partition that were sent and have no outcome yet, and the sequence that they carry. Pure and not
 * thread-safe.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>The batches are in the order of their sequences.
 *   <li>After a failure it rewinds: nothing new is sent until every answer is in and all that is left was sent again.
 *   <li>A batch gets another sequence only if no attempt of it may have been stored.
 * </ul>
 */
final class Outstanding {
    /** Maximum number of batches in flight. The leader remembers as many of each producer. */
    static final int MAX_IN_FLIGHT = 16;

    /**
     * Maximum number of bytes in flight, but two batches always may be. It admits {@link #MAX_IN_FLIGHT} batches of the
     * default size, so that a single partition keeps the leader busy while the replicas sync.
     */
    static final long MAX_BYTES_IN_FLIGHT = 4 << 20;

    private static final int ALWAYS_IN_FLIGHT = 2;

    private static final long NO_RESEAL = -1;

    private final ArrayDeque<ProducerBatch> batches = new ArrayDeque<>();
    private final boolean idempotent;
    private @Nullable ProducerIdentity identity;
    private long nextSequence;
    private boolean rewinding;
    private boolean doubtful;
    private boolean sequenceLost;
    private long resealFrom = NO_RESEAL;

    Outstanding(boolean idempotent) {
        this.idempotent = idempotent;
    }

    boolean isEmpty() {
        return batches.isEmpty();
    }

    int size() {
        return batches.size();
    }

    /** The batches in order. */
    List<ProducerBatch> snapshot() {
        return new ArrayList<>(batches);
    }

    /** Nothing new may be sent until everything outstanding was sent again. */
    boolean isRewinding() {
        return rewinding;
    }

    boolean hasRoom() {
        return !rewinding
                && (batches.size() < ALWAYS_IN_FLIGHT
                        || batches.size() < MAX_IN_FLIGHT && bytes() < MAX_BYTES_IN_FLIGHT);
    }

    private long bytes() {
        long bytes = 0;
        for (ProducerBatch batch : batches) {
            bytes += batch.sealed().length();
        }
        return bytes;
    }

    /** Bytes of the producer's memory that the batches hold. */
    long reservedBytes() {
        return batches.stream().mapToLong(ProducerBatch::reservedBytes).sum();
    }

    boolean needsIdentity() {
        return idempotent && identity == null;
    }

    /** Begins a new identity at sequence 0; it must never have been used on this partition. */
    void identify(ProducerIdentity fresh) {
        identity = fresh;
        nextSequence = 0;
    }

    /** The stamp of the next batch; moves the sequence on. */
    ProducerStamp stamp(int records) {
        ProducerIdentity current = identity;
        if (!idempotent || current == null) {
            return ProducerStamp.NONE;
        }
        ProducerStamp stamp =
                new ProducerStamp(current.id(), current.epoch(), nextSequence, current.transactionNumber());
        nextSequence += records;
        return stamp;
    }

    /** A batch goes out for the first time. */
    void add(ProducerBatch batch) {
        batches.add(batch);
    }

    /** A batch is stored, and with it everything before. */
    void succeeded(ProducerBatch batch) {
        batches.remove(batch);
        doubtful = false;
        ended();
    }

    /** An attempt failed and the batch must be sent again. */
    void failedForNow() {
        rewinding = true;
    }

    boolean isFirst(ProducerBatch batch) {
        return batch == batches.peek();
    }

    /** The leader refused the sequence of this batch. It matters for the first one only; others follow a failed one. */
    void refusedSequence(ProducerBatch batch) {
        rewinding = true;
        if (isFirst(batch)) {
            sequenceLost = true;
        }
    }

    /** The user is told that this batch failed. */
    void abandon(ProducerBatch batch) {
        batches.remove(batch);
        if (!idempotent) {
            return;
        }
        if (batch.isSent() || batch.maybeStored()) {
            doubtful = true;
        } else if (!doubtful) {
            long first = batch.stamp().baseSequence();
            resealFrom = resealFrom == NO_RESEAL ? first : Math.min(resealFrom, first);
            rewinding |= !batches.isEmpty();
        }
        ended();
    }

    /** With the last batch gone it is clear where the sequence goes on, or that it needs a new identity. */
    private void ended() {
        if (!batches.isEmpty()) {
            return;
        }
        rewinding = false;
        if (doubtful || sequenceLost) {
            forgetIdentity();
        } else if (resealFrom != NO_RESEAL) {
            nextSequence = resealFrom;
        }
        resealFrom = NO_RESEAL;
    }

    private void forgetIdentity() {
        identity = null;
        doubtful = false;
        sequenceLost = false;
        resealFrom = NO_RESEAL;
    }

    /** Takes all batches out if none can be stored, else none. The sequence goes on as if they had never been sent. */
    List<ProducerBatch> recall() {
        boolean unsure = batches.stream().anyMatch(batch -> batch.isSent() || batch.maybeStored());
        if (batches.isEmpty() || unsure || doubtful || sequenceLost) {
            return List.of();
        }
        if (idempotent) {
            long first = batches.element().stamp().baseSequence();
            nextSequence = resealFrom == NO_RESEAL ? first : Math.min(first, resealFrom);
        }
        resealFrom = NO_RESEAL;
        rewinding = false;
        return takeAll();
    }

    /**
     * As {@link #recall}, if the leader has rejected the first batch as misplaced. It does so only for the sequence
     * that it expects next, so no attempt of that batch or of a later one is stored.
     */
    List<ProducerBatch> recallMisplaced() {
        if (batches.isEmpty() || !batches.element().isMisplaced() || awaitsAnswers()) {
            return List.of();
        }
        long first = batches.element().stamp().baseSequence();
        nextSequence = resealFrom == NO_RESEAL ? first : Math.min(first, resealFrom);
        List<ProducerBatch> all = takeAll();
        resealFrom = NO_RESEAL;
        ended();
        return all;
    }

    /** Takes all batches out. */
    List<ProducerBatch> takeAll() {
        List<ProducerBatch> all = snapshot();
        batches.clear();
        return all;
    }

    /** The batch that was stamped last is not sent. */
    void unstamp(int records) {
        nextSequence -= records;
    }

    boolean awaitsAnswers() {
        for (ProducerBatch batch : batches) {
            if (batch.isSent()) {
                return true;
            }
        }
        return false;
    }

    /** What to do before everything is sent again. */
    enum Rewind {
        /** Send the same bytes. */
        UNCHANGED,
        /** Stamp and seal all batches anew, then send. */
        RESEAL,
        /** The sequence is lost, and some batches may have been stored: they cannot be sent again. Give them up. */
        GIVE_UP
    }

    /** Decides, once every answer is in. */
    Rewind rewind() {
        boolean maybeStored = batches.stream().anyMatch(ProducerBatch::maybeStored);
        if (!idempotent || !sequenceLost && resealFrom == NO_RESEAL) {
            return Rewind.UNCHANGED;
        }
        if (maybeStored) {
            doubtful = true;
            return Rewind.GIVE_UP;
        }
        if (sequenceLost) {
            forgetIdentity();
        } else {
            // A refusal may overtake the answer to an earlier batch.
            nextSequence = Math.min(resealFrom, batches.element().stamp().baseSequence());
            resealFrom = NO_RESEAL;
        }
        return Rewind.RESEAL;
    }

    /** Everything outstanding has been sent again. */
    void rewound() {
        rewinding = false;
    }
}
