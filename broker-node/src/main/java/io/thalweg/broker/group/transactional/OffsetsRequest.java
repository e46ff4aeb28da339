package io.thalweg.broker.group.transactional;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.broker.transaction.coordinator.Connections;
import io.thalweg.broker.transaction.coordinator.TransactionRef;
import io.thalweg.metadata.model.PartitionId;
import java.util.Map;

/**
 * Offsets to add to a transaction.
 *
 * @param offsets in partitions that the caller has looked up and authorized
 * @param write as for a batch: VERIFY for TxnOffsetCommit up to version 4 and ADD otherwise, the coordinator partition
 *     of the transactional id, and the user
 * @param connection as in {@link Connections}; used only for VERIFY
 */
public record OffsetsRequest(
        GroupId group,
        Committer committer,
        Map<PartitionId, CommittedOffset> offsets,
        TransactionRef transaction,
        TransactionalWrite write,
        long connection) {}
