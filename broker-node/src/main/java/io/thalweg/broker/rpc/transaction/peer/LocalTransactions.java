package io.thalweg.broker.rpc.transaction.peer;

import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.metadata.model.PartitionId;
import java.util.function.Consumer;

/** The coordinators and participants that this broker leads. Thread-safe, never blocks. */
public interface LocalTransactions {
    void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses);

    /** @param written receives true once the marker is replicated, or false */
    void writeMarker(PartitionId participant, TransactionMarker marker, Consumer<Boolean> written);
}
