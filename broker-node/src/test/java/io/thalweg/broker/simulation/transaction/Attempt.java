package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.transaction.coordinator.TransactionRef;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** One transaction as its producer sees it. */
final class Attempt {
    enum Told {
        NOTHING,
        COMMITTED,
        ABORTED
    }

    /** One batch with one record. */
    static final class Send {
        final long recordId;
        final int partition;
        final long sequence;
        /** Whether a leader has acknowledged it, even if that response was lost. */
        boolean acknowledged;

        Send(long recordId, int partition, long sequence) {
            this.recordId = recordId;
            this.partition = partition;
            this.sequence = sequence;
        }
    }

    final TransactionRef ref;
    /** The input offset that the transaction processes; empty if it commits no offset. */
    final OptionalLong position;

    final List<Send> sends = new ArrayList<>();
    /** How many acknowledgements the producer has received. */
    int confirmed;
    /** Whether the producer still waits for acknowledgements. */
    boolean sending = true;

    boolean commitRequested;
    /** Whether a later producer had completed its init of the same id before the commit was requested. */
    boolean fenced;

    Told told = Told.NOTHING;

    long endRequestedMillis = Long.MAX_VALUE;
    long endAcknowledgedMillis = Long.MAX_VALUE;

    Attempt(TransactionRef ref, OptionalLong position) {
        this.ref = ref;
        this.position = position;
    }

    @Override
    public String toString() {
        return "the transaction of " + ref + " with records "
                + sends.stream().map(send -> send.recordId).toList();
    }
}
