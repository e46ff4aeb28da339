package io.thalweg.client.api.admin.transaction;

import io.thalweg.client.api.TopicPartition;
import java.util.List;

/**
 * A transactional id with the partitions of its transaction.
 *
 * @param summary the id and its state
 * @param coordinator the broker id of the coordinator
 * @param partitions sorted, and only of topics that the user may describe. A partition of {@code __coordinator} stands
 *     for pending offsets
 */
public record TransactionDescription(TransactionSummary summary, int coordinator, List<TopicPartition> partitions) {
    public TransactionDescription {
        partitions = List.copyOf(partitions);
    }
}
