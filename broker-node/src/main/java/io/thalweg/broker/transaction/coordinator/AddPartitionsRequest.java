package io.thalweg.broker.transaction.coordinator;

import io.thalweg.metadata.model.PartitionId;
import java.util.List;

/**
 * A version 1 client adds participants to its transaction: AddPartitionsToTxn, or AddOffsetsToTxn with the coordinator
 * partition of the group.
 *
 * @param partitions partitions that the caller has looked up and authorized
 * @param connection as in {@link Connections}
 */
public record AddPartitionsRequest(
        TransactionalId id, TransactionRef transaction, List<PartitionId> partitions, String user, long connection) {
    public AddPartitionsRequest {
        partitions = List.copyOf(partitions);
    }
}
