package io.thalweg.client.api.admin.transaction;

import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A transactional id and the state of its transaction.
 *
 * @param transactionalId the application's name, or for an exactly-once listener a name derived from its membership
 * @param state the state of the current or last transaction
 * @param producerId identifies the producer in the partitions
 * @param producerEpoch increases when an earlier producer or transaction is fenced
 * @param number identifies the current transaction among those of the producer
 * @param timeout the coordinator aborts a transaction that is open for longer
 * @param startTime when the open transaction began, or null if none is open
 * @param user the user who initialized the producer; empty if it was not authenticated
 * @param group the consumer group whose member owns the id, or null
 * @param partitionCount the number of partitions that are in the open transaction or still await an outcome
 */
public record TransactionSummary(
        String transactionalId,
        TransactionState state,
        long producerId,
        int producerEpoch,
        long number,
        Duration timeout,
        @Nullable Instant startTime,
        String user,
        @Nullable String group,
        int partitionCount) {}
