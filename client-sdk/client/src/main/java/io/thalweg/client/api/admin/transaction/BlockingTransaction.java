package io.thalweg.client.api.admin.transaction;

import java.time.Instant;

/**
 * The oldest open transaction of a partition. Consumers receive no record from its first offset on until it ends.
 *
 * @param producerId the producer; a {@link TransactionQuery} finds its transactional id
 * @param number identifies the transaction among those of the producer
 * @param lastStableOffset the partition's last stable offset, where the transaction begins
 * @param startTime when the partition received the transaction's first batch
 */
public record BlockingTransaction(long producerId, long number, long lastStableOffset, Instant startTime) {}
