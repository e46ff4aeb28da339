package io.thalweg.broker.replication.action;

import io.thalweg.broker.record.BatchKeys;
import io.thalweg.broker.record.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * A producer's batch for the leader.
 *
 * @param token the caller's name for the request; it comes back in exactly one {@link ReplicaAction.CompleteAppend} or
 *     {@link ReplicaAction.RejectAppend}
 * @param batch validated and writable; the replica stamps it, and it must not change afterwards
 * @param expectedLogEnd the append is refused unless the log ends there; {@link #ANY_LOG_END} for no condition
 * @param deadlineMillis on the clock of the replica's calls; then the answer is {@link Rejection.TimedOut}
 * @param predecessor the append is refused unless the log ends with this batch; null for no condition. The log end
 *     alone does not tell it from another batch with as many records, such as a new leader's EpochStart
 * @param keys for an indexed topic; null if they are unknown. A failed condition is a {@link Rejection.LogEndMismatch}
 * @param unlessStored the outcome, unless the batch is the retry of a stored one; null to append it
 */
public record ProducerAppend(
        long token,
        RecordBatch batch,
        Acks acks,
        long expectedLogEnd,
        long deadlineMillis,
        @Nullable RecordBatch predecessor,
        @Nullable BatchKeys keys,
        @Nullable Rejection unlessStored) {
    /** No condition on the log end. */
    public static final long ANY_LOG_END = -1;

    /** For a partition that accepts the keys of the batch. */
    public ProducerAppend(
            long token,
            RecordBatch batch,
            Acks acks,
            long expectedLogEnd,
            long deadlineMillis,
            @Nullable RecordBatch predecessor,
            @Nullable BatchKeys keys) {
        this(token, batch, acks, expectedLogEnd, deadlineMillis, predecessor, keys, null);
    }

    /** For a topic without a key index. */
    public ProducerAppend(
            long token,
            RecordBatch batch,
            Acks acks,
            long expectedLogEnd,
            long deadlineMillis,
            @Nullable RecordBatch predecessor) {
        this(token, batch, acks, expectedLogEnd, deadlineMillis, predecessor, null);
    }

    /** After whatever batch. */
    public ProducerAppend(long token, RecordBatch batch, Acks acks, long expectedLogEnd, long deadlineMillis) {
        this(token, batch, acks, expectedLogEnd, deadlineMillis, null);
    }
}
