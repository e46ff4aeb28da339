package io.thalweg.broker.replication;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.view.TierEnd;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a leader's log consistent with the partition's records in object storage.
 *
 * <p>Uploaded records are final, but a recovery may elect a replica that lacks them or has other records in their
 * place. Such a replica copies its log to quarantine, and restarts it at the tier end before it leads. It takes its
 * producers from the uploaded batches: with other sequences, it would append a retried batch that is already uploaded.
 *
 * <p>The first leader of an attached partition starts its empty log at the tier end, without producers.
 */
final class TierAlignment {
    /** The leader epoch for which the producers were requested; 0 for none. The tier end is fixed until it leads. */
    private long requestedEpoch;

    private @Nullable ProducerRows producers;

    /** Returns the state of a replica that is entitled to lead. It is idle until it has the copy and the producers. */
    ReplicaState lead(ReplicaContext context) {
        if (continuesTier(context)) {
            return leaderAfterTier(context);
        }
        ReplicaLog log = context.log();
        TierEnd end = context.view().tierEnd();
        if (end.inherited() && log.logEnd() == 0) {
            return restart(context, List.of());
        }
        if (!precedesRecovery(context)) {
            return new StoppedState(
                    context,
                    "the log ends at " + log.logEnd() + ", but object storage has the records up to " + end.offset()
                            + "; the disk has lost acknowledged writes");
        }
        if (context.recoveredCuts().copying() || !context.recoveredCuts().mayCut(log.logStart())) {
            return new IdleState(context, true);
        }
        long epoch = context.leaderEpoch().value();
        if (requestedEpoch != epoch) {
            requestedEpoch = epoch;
            producers = null;
            context.outbox().add(new ReplicaAction.ReadTierProducers(epoch));
        }
        if (producers == null) {
            return new IdleState(context, true);
        }
        List<byte[]> rows = producers.rows();
        producers = null;
        requestedEpoch = 0;
        return restart(context, rows);
    }

    private static LeaderState restart(ReplicaContext context, List<byte[]> rows) {
        ReplicaLog log = context.log();
        TierEnd end = context.view().tierEnd();
        long epoch = context.leaderEpoch().value();
        log.producers().dropStaged();
        log.reset(end.offset(), new EpochOffset(epoch, end.offset(), end.chain()), epoch, rows, context.outbox());
        return leaderAfterTier(context);
    }

    private static LeaderState leaderAfterTier(ReplicaContext context) {
        context.log().stayBehindTier(context.view().tierEnd().appendMillis());
        return new LeaderState(context);
    }

    void onProducers(ReplicaContext context, long leaderEpoch, ProducerRows rows) {
        if (leaderEpoch == requestedEpoch
                && leaderEpoch == context.leaderEpoch().value()) {
            producers = rows;
            if (context.state() instanceof IdleState) {
                context.reconsider();
            }
        }
    }

    private static boolean continuesTier(ReplicaContext context) {
        TierEnd end = context.view().tierEnd();
        // Only a recovery can elect a log with another history, so other elections need not read from the disk.
        return end.retained() && precedesRecovery(context)
                ? context.log().logStart() <= end.offset()
                        && context.log().chainAt(end.offset()).equals(OptionalLong.of(end.chain()))
                : context.log().logEnd() >= end.offset();
    }

    private static boolean precedesRecovery(ReplicaContext context) {
        return context.log().reachedEpoch() < context.view().recoveryEpoch();
    }
}
