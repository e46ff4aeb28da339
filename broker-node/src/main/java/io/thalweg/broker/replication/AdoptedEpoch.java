package io.thalweg.broker.replication;

import io.thalweg.broker.replication.action.ReplicaAction;

/**
 * The newest leader epoch that a log has adopted. A log adopts an epoch when it holds everything that the epoch's
 * leader inherited, and nothing that the leader lacks. The store applies writes in order, so a durable adoption also
 * proves that all earlier appends and truncations are durable.
 */
final class AdoptedEpoch {
    /** The epoch of a log that has adopted none. */
    static final long NONE = 0;

    private static final long DURABLE = 0;
    private static final long NOT_WRITTEN = Long.MAX_VALUE;

    private long epoch;
    /** Sequence of the write that holds the epoch. */
    private long writeSequence = DURABLE;

    AdoptedEpoch(long recovered) {
        this.epoch = recovered;
    }

    long epoch() {
        return epoch;
    }

    /** Adopts an epoch, unless it or a later one is adopted already. */
    void adopt(long next, Outbox outbox) {
        if (next > epoch) {
            epoch = next;
            writeSequence = NOT_WRITTEN;
            outbox.add(new ReplicaAction.StoreAdoptedEpoch(next));
        }
    }

    /** The log has lost committed records. */
    void revoke(Outbox outbox) {
        if (epoch != NONE) {
            dropped();
            outbox.add(new ReplicaAction.StoreAdoptedEpoch(NONE));
        }
    }

    /** The store dropped the epoch, together with the log. */
    void dropped() {
        epoch = NONE;
        writeSequence = DURABLE;
    }

    /** Everything requested so far is in the write with this number. */
    void written(long sequence) {
        if (writeSequence == NOT_WRITTEN) {
            writeSequence = sequence;
        }
    }

    /** Every write up to this number is durable. Returns whether that made the adoption durable. */
    boolean synced(long sequence) {
        boolean reached = awaitsSync() && writeSequence <= sequence;
        if (reached) {
            writeSequence = DURABLE;
        }
        return reached;
    }

    boolean awaitsSync() {
        return writeSequence != DURABLE;
    }
}
