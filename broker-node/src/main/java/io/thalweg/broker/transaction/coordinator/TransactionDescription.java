package io.thalweg.broker.transaction.coordinator;

import io.thalweg.metadata.model.PartitionId;
import java.util.List;

/**
 * A transactional id, for tools. Immutable.
 *
 * @param current the open transaction, or the next one
 * @param startTimeMillis when the open transaction began, in milliseconds since the epoch; 0 if none is open
 * @param user the user who initialized the id
 * @param partitions the participants of the open transaction, and those that still await a marker. A partition of the
 *     coordinator topic stands for pending offsets
 */
public record TransactionDescription(
        TransactionalId id,
        TransactionState state,
        TransactionRef current,
        int timeoutMillis,
        long startTimeMillis,
        String user,
        List<PartitionId> partitions) {
    public TransactionDescription {
        partitions = List.copyOf(partitions);
    }
}
