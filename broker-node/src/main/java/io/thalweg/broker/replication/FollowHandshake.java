package io.thalweg.broker.replication;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.List;
import java.util.OptionalLong;

/** The leader's answer to a Follow: compares the follower's log end with the own log by epoch and chain hash. */
final class FollowHandshake {
    private final ReplicaLog log;
    private final LeaderEpoch leaderEpoch;
    private final EpochBeginning beginning;
    private final int tableBytes;

    FollowHandshake(ReplicaContext context, EpochBeginning beginning) {
        this.beginning = beginning;
        this.log = context.log();
        this.leaderEpoch = context.leaderEpoch();
        this.tableBytes = context.settings().tableBytes();
    }

    /** More rows for a follower that begins at the log start; from the beginning if that has moved. */
    LeaderMessage answer(FollowerMessage.AskRows ask) {
        return ask.logStart() == log.logStart()
                ? new LeaderMessage.Table(
                        leaderEpoch, log.logStart(), log.producers().rows(ask.fromProducer(), tableBytes))
                : belowLogStart();
    }

    /** What to answer; a Matched means that the follower's log is a prefix of this one. */
    LeaderMessage answer(FollowerMessage.Follow follow) {
        if (follow.lastEpoch() == 0 && follow.logEnd() == 0) {
            return log.logStart() == 0 ? matched(0) : belowLogStart();
        }
        if (follow.logEnd() < log.logStart()) {
            return belowLogStart();
        }
        EpochList epochs = log.epochs();
        EpochOffset start = epochs.find(follow.lastEpoch());
        if (start != null && follow.logEnd() <= epochs.endOf(follow.lastEpoch(), log.logEnd())) {
            OptionalLong chain = log.chainAt(follow.logEnd());
            boolean same = chain.isEmpty() || chain.getAsLong() == follow.chain();
            return same ? matched(follow.logEnd()) : LeaderMessage.Reset.of(leaderEpoch, ResetCause.FAULT);
        }
        if (start == null && matchesByChain(follow)) {
            return matched(follow.logEnd());
        }
        return diverged(follow.lastEpoch());
    }

    /**
     * Whether the follower's log is a prefix of this one although this log does not list its last epoch. That happens
     * at the start of either log: the batches before it are deleted, and a truncation may have removed their epoch.
     */
    private boolean matchesByChain(FollowerMessage.Follow follow) {
        return follow.logEnd() <= log.logEnd()
                && follow.lastEpoch() <= epochOfBatchAt(follow.logEnd())
                && log.chainAt(follow.logEnd()).equals(OptionalLong.of(follow.chain()));
    }

    /** The epoch of the batch at an offset; at the log end, that of the next batch. */
    private long epochOfBatchAt(long offset) {
        EpochOffset inForce = offset < log.logEnd() ? log.epochs().inForceAt(offset) : null;
        return inForce == null ? leaderEpoch.value() : inForce.epoch();
    }

    private LeaderMessage matched(long fromOffset) {
        return new LeaderMessage.Matched(
                leaderEpoch, fromOffset, log.logStart(), log.highWatermark(), beginning.startOffset());
    }

    private LeaderMessage diverged(long lastEpoch) {
        List<EpochOffset> entries = log.epochs().newestUpTo(lastEpoch, LeaderMessage.Diverged.MAX_ENTRIES);
        if (entries.isEmpty() && log.logStart() > 0) {
            return belowLogStart();
        }
        long end = entries.isEmpty()
                ? log.logStart()
                : log.epochs().endOf(entries.get(0).epoch(), log.logEnd());
        return new LeaderMessage.Diverged(leaderEpoch, entries, end, log.logStart(), log.highWatermark(), log.logEnd());
    }

    private LeaderMessage belowLogStart() {
        OptionalLong chain = log.chainAt(log.logStart());
        EpochOffset inForce = log.epochs().inForceAt(log.logStart());
        if (chain.isEmpty() || (inForce == null && log.logEnd() > log.logStart())) {
            return LeaderMessage.Reset.of(leaderEpoch, ResetCause.FAULT);
        }
        // A truncation can leave an empty log without an entry. This leader's epoch then begins at the log start.
        long epoch = inForce == null ? leaderEpoch.value() : inForce.epoch();
        EpochOffset atStart = new EpochOffset(epoch, log.logStart(), chain.getAsLong());
        return new LeaderMessage.Reset(
                leaderEpoch,
                ResetCause.BELOW_LOG_START,
                0,
                log.logStart(),
                atStart,
                log.producers().rows(ProducerRows.FIRST, tableBytes));
    }
}
