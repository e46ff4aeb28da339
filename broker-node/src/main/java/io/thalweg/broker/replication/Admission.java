package io.thalweg.broker.replication;

import io.thalweg.broker.producer.ProducerCheck;
import io.thalweg.broker.producer.SequencedBatch;
import io.thalweg.broker.record.AppendFence;
import io.thalweg.broker.record.BatchKeys;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.replication.action.ProducerAppend;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.replication.view.PartitionView;
import io.thalweg.broker.transaction.TransactionError;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts or rejects an append before anything is stored, so that every rejection is definite. The checks run in this
 * order: the lease (if the append needs one), the end of its transaction, duplicate detection, the append's
 * preconditions, the number of in-sync holders, and the limits on pending appends.
 *
 * <p>An append that is acknowledged before it is committed also requires enough holders that are actively following. A
 * leader without followers gives up its leadership, and its successor would lack the records that only this leader has.
 */
final class Admission {
    private final ReplicaContext context;
    private final PendingAppends pending;
    private final FollowerSet followers;
    private final BooleanSupplier established;

    /** Null until the first conditional append of this leader epoch. */
    private @Nullable RecentKeys recentKeys;

    Admission(ReplicaContext context, PendingAppends pending, FollowerSet followers, BooleanSupplier established) {
        this.context = context;
        this.pending = pending;
        this.followers = followers;
        this.established = established;
    }

    /** Stores the batch, answers, or refuses. */
    void admit(ProducerAppend request) {
        if (request.acks() != Acks.ALL && context.lease() == LeaseState.NONE) {
            context.reject(request, new Rejection.LeaseExpired());
        } else if (followsItsMarker(request.batch())) {
            // The retry asks the coordinator again, and learns how the transaction ended.
            String message = "The batch belongs to a transaction that has ended.";
            context.reject(request, new Rejection.ByTransaction(TransactionError.COORDINATOR_UNAVAILABLE, message));
        } else {
            context.log()
                    .producers()
                    .check(request.batch(), context.view().restoredEpoch())
                    .dispatch(new BySequence(request));
        }
    }

    private boolean followsItsMarker(RecordBatch batch) {
        return batch.isTransactional()
                && batch.transactionNumber() <= context.log().producers().lastEndedNumber(batch.producerId());
    }

    private void fresh(ProducerAppend request) {
        Rejection refusal = refusal(request);
        if (refusal != null) {
            context.reject(request, refusal);
            return;
        }
        ReplicaLog log = context.log();
        RecordBatch batch = request.batch();
        long epoch = context.leaderEpoch().value();
        long appendTime = batch.isCopy() ? batch.appendTimeMillis() : log.appendTime(context.wallMillis());
        batch.stamp(log.logEnd(), epoch, appendTime);
        context.beforeAppend();
        log.append(batch, context.outbox());
        if (recentKeys != null) {
            recentKeys.appended(batch, request.keys(), log.highWatermark(), context.nowMillis());
        }
        pending.add(request, new Appended(batch.baseOffset(), epoch, appendTime, false), batch.nextOffset());
    }

    private @Nullable Rejection refusal(ProducerAppend request) {
        Rejection unlessStored = request.unlessStored();
        if (unlessStored != null) {
            // Until the holders have adopted this epoch, an election can bring back an uncommitted copy of the batch.
            return established.getAsBoolean() ? sure(unlessStored) : new Rejection.Overloaded();
        }
        long logEnd = context.log().logEnd();
        RecordBatch predecessor = request.predecessor();
        if ((request.expectedLogEnd() != ProducerAppend.ANY_LOG_END && request.expectedLogEnd() != logEnd)
                || (predecessor != null && predecessor.crc() != context.log().lastAppendedCrc())) {
            return sure(new Rejection.LogEndMismatch(request.expectedLogEnd(), logEnd));
        }
        BatchKeys keys = request.keys();
        if (keys != null && keys.isConditional() && !isUnchanged(keys)) {
            return sure(new Rejection.LogEndMismatch(keys.checkedEnd(), logEnd));
        }
        if (keys != null && keys.isConditional() && isFenced(request.batch())) {
            return sure(new Rejection.OutOfOrderSequence(-1, request.batch().baseSequence()));
        }
        PartitionView view = context.view();
        int able = request.acks() == Acks.ALL
                ? followers.inSyncWithSpace()
                : Math.min(followers.inSyncWithSpace(), followers.following());
        if (able < view.minIsr()) {
            return new Rejection.NotEnoughReplicas(view.minIsr(), able);
        }
        boolean full = pending.count() >= context.settings().maxPendingAppends()
                || pending.bytes() >= context.settings().maxPendingBytes();
        return full ? new Rejection.Overloaded() : null;
    }

    void onTick() {
        if (recentKeys != null) {
            recentKeys.shrink(context.log().highWatermark(), context.nowMillis());
        }
    }

    private boolean isFenced(RecordBatch batch) {
        return batch.hasProducer()
                && context.log()
                                .producers()
                                .lastEndedNumber(
                                        AppendFence.of(batch.producerId()).producerId())
                        > 0;
    }

    private boolean isUnchanged(BatchKeys conditional) {
        if (recentKeys == null) {
            recentKeys = new RecentKeys(context.log().logEnd());
        }
        return conditional.leaderEpoch() == context.leaderEpoch().value() && recentKeys.isUnchanged(conditional);
    }

    /** A no that a newer leader's log could turn into a yes is only said by who surely leads. */
    private Rejection sure(Rejection refusal) {
        return context.leased() ? refusal : new Rejection.LeaseExpired();
    }

    /** What the producer's sequence leads to. A repetition is answered when the original is committed. */
    private final class BySequence implements ProducerCheck.Handler {
        private final ProducerAppend request;

        BySequence(ProducerAppend request) {
            this.request = request;
        }

        @Override
        public void next(ProducerCheck.Next check) {
            fresh(request);
        }

        @Override
        public void duplicate(ProducerCheck.Duplicate check) {
            SequencedBatch original = check.original();
            Appended result =
                    new Appended(original.baseOffset(), original.leaderEpoch(), original.appendTimeMillis(), true);
            pending.add(request, result, original.nextOffset());
        }

        @Override
        public void oldDuplicate(ProducerCheck.OldDuplicate check) {
            pending.add(request, new Appended(Appended.UNKNOWN_OFFSET, 0, -1, true), 0);
        }

        @Override
        public void outOfOrder(ProducerCheck.OutOfOrder check) {
            context.reject(request, sure(new Rejection.OutOfOrderSequence(check.expected(), check.got())));
        }

        @Override
        public void fenced(ProducerCheck.Fenced check) {
            context.reject(request, new Rejection.ProducerFenced(check.currentEpoch()));
        }
    }
}
