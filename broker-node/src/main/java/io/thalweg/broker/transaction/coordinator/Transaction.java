package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.metadata.model.PartitionId;
import java.util.LinkedHashSet;
import java.util.Set;

/** A transaction from its first participant until all participants have stored its marker. */
final class Transaction {
    /** Identifies a transaction in markers, and in the questions of participants. */
    record Key(long producerId, long number) {}

    final IdState owner;
    final TransactionRef ref;
    final Set<PartitionId> participants = new LinkedHashSet<>();
    /** From the decision on, the participants that are not known to have the marker. Not stored. */
    final Set<PartitionId> unmarked = new LinkedHashSet<>();

    /** OPEN, COMMITTING or ABORTING. */
    TransactionState state = TransactionState.OPEN;
    /** Whether the client has added partitions itself, and therefore expects to keep its epoch. */
    boolean versionOne;
    /** By the wall clock. A new coordinator lowers a start time that is in its future. */
    long startTimeMillis;
    /** By the steady clock. Not stored: a new coordinator derives the deadline from the start time. */
    long deadlineMillis;

    Transaction(IdState owner, TransactionRef ref, long startTimeMillis) {
        this.owner = owner;
        this.ref = ref;
        this.startTimeMillis = startTimeMillis;
    }

    Key key() {
        return new Key(ref.producerId(), ref.number());
    }

    TransactionMarker marker() {
        return new TransactionMarker(ref.producerId(), ref.number(), state == TransactionState.COMMITTING);
    }
}
