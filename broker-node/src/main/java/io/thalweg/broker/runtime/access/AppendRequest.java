package io.thalweg.broker.runtime.access;

import io.thalweg.broker.record.BatchKeys;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.ProducerAppend;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.metadata.model.PartitionId;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * One batch to append.
 *
 * @param partition where to
 * @param batch a batch that passed {@code BatchValidator}; its memory belongs to the runtime from here on, which
 *     stamps the leader's fields in place
 * @param acks when to answer
 * @param expectedLogEnd refuse the append unless the log end is this offset; empty for any
 * @param timeoutMillis how long to wait for the outcome before the answer is {@code TIMED_OUT}, above 0
 * @param predecessor refuse the append unless the log ends with this batch; null for any
 * @param mayUseReserve whether the batch serves to free space, and is therefore accepted on a nearly full disk for as
 *     long as followers would accept it
 * @param transaction required for a transactional batch, and null for any other
 * @param keys for an indexed topic, once they are known
 * @param claim the leader rejects the batch if its count is out of date
 */
public record AppendRequest(
        PartitionId partition,
        RecordBatch batch,
        Acks acks,
        OptionalLong expectedLogEnd,
        int timeoutMillis,
        @Nullable RecordBatch predecessor,
        boolean mayUseReserve,
        @Nullable TransactionalWrite transaction,
        @Nullable BatchKeys keys,
        KeyClaim claim) {
    public AppendRequest {
        if (timeoutMillis <= 0) {
            throw new IllegalArgumentException("timeoutMillis must be above 0: " + timeoutMillis);
        }
    }

    /** A batch outside transactions. */
    public AppendRequest(
            PartitionId partition,
            RecordBatch batch,
            Acks acks,
            OptionalLong expectedLogEnd,
            int timeoutMillis,
            @Nullable RecordBatch predecessor,
            boolean mayUseReserve) {
        this(
                partition,
                batch,
                acks,
                expectedLogEnd,
                timeoutMillis,
                predecessor,
                mayUseReserve,
                null,
                null,
                KeyClaim.NONE);
    }

    /** A batch that a nearly full disk refuses. */
    public AppendRequest(
            PartitionId partition,
            RecordBatch batch,
            Acks acks,
            OptionalLong expectedLogEnd,
            int timeoutMillis,
            @Nullable RecordBatch predecessor) {
        this(partition, batch, acks, expectedLogEnd, timeoutMillis, predecessor, false);
    }

    /** The same request for another form of its batch. */
    public AppendRequest withBatch(RecordBatch other) {
        return new AppendRequest(
                partition,
                other,
                acks,
                expectedLogEnd,
                timeoutMillis,
                predecessor,
                mayUseReserve,
                transaction,
                keys,
                claim);
    }

    /** The same request with an expected log end. */
    public AppendRequest atLogEnd(long offset) {
        return new AppendRequest(
                partition,
                batch,
                acks,
                OptionalLong.of(offset),
                timeoutMillis,
                predecessor,
                mayUseReserve,
                transaction,
                keys,
                claim);
    }

    /** The same request as part of a transaction. */
    public AppendRequest in(TransactionalWrite write) {
        return new AppendRequest(
                partition, batch, acks, expectedLogEnd, timeoutMillis, predecessor, mayUseReserve, write, keys, claim);
    }

    /** The same request with the keys of its batch. */
    public AppendRequest withKeys(@Nullable BatchKeys known) {
        return new AppendRequest(
                partition,
                batch,
                acks,
                expectedLogEnd,
                timeoutMillis,
                predecessor,
                mayUseReserve,
                transaction,
                known,
                claim);
    }

    /** The same request with another claim. */
    public AppendRequest with(KeyClaim other) {
        return new AppendRequest(
                partition,
                batch,
                acks,
                expectedLogEnd,
                timeoutMillis,
                predecessor,
                mayUseReserve,
                transaction,
                keys,
                other);
    }

    /** The same request, for keys that were placed by this partition count. */
    public AppendRequest withPartitionCount(int count) {
        return count == claim.count()
                ? this
                : with(new KeyClaim(count, claim.stated(), claim.keyless(), claim.usualHash(), claim.client()));
    }

    /** The request as a replica takes it at this time. */
    public ProducerAppend forReplica(long token, long nowMillis, @Nullable Rejection unlessStored) {
        long logEnd = expectedLogEnd.orElse(ProducerAppend.ANY_LOG_END);
        return new ProducerAppend(
                token, batch, acks, logEnd, nowMillis + timeoutMillis, predecessor, keys, unlessStored);
    }

    /** After whatever batch. */
    public AppendRequest(
            PartitionId partition, RecordBatch batch, Acks acks, OptionalLong expectedLogEnd, int timeoutMillis) {
        this(partition, batch, acks, expectedLogEnd, timeoutMillis, null);
    }
}
