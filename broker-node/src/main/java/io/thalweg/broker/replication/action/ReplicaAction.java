package io.thalweg.broker.replication.action;

import io.thalweg.broker.producer.ProducerRow;
import io.thalweg.broker.producer.ProducerTable;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Holder;
import io.thalweg.metadata.model.LeaderEpoch;

/**
 * One thing that a replica asks for. The executor works in two passes over all actions of a turn: first every
 * {@link StoreAction}, in order, into one atomic write; after that write has returned, all others in order. Nothing
 * waits for the sync: what needs it comes out of a later {@code onSynced}.
 */
public sealed interface ReplicaAction {
    void dispatch(Handler handler);

    /** One method per action. */
    interface Handler {
        void append(Append action);

        void truncate(Truncate action);

        void truncateCommitted(TruncateCommitted action);

        void resetLog(ResetLog action);

        void storePositions(StorePositions action);

        void storeProducer(StoreProducer action);

        void setUnsyncedAcks(SetUnsyncedAcks action);

        void setDamaged(SetDamaged action);

        void storeAdoptedEpoch(StoreAdoptedEpoch action);

        void wipeLog(WipeLog action);

        void changeLogs(ChangeLogs action);

        void sendToFollower(SendToFollower action);

        void sendToLeader(SendToLeader action);

        void readForFollower(ReadForFollower action);

        void requestLink(RequestLink action);

        void proposeHolders(ProposeHolders action);

        void proposeHandOff(ProposeHandOff action);

        void completeAppend(CompleteAppend action);

        void rejectAppend(RejectAppend action);

        void advanceHighWatermark(AdvanceHighWatermark action);

        void changeRole(ChangeRole action);

        void reportDamage(ReportDamage action);

        void reportLostRecords(ReportLostRecords action);

        void quarantine(Quarantine action);

        void readTierProducers(ReadTierProducers action);

        void stopReplica(StopReplica action);
    }

    /** Changes the store; all of one turn go into one write. */
    sealed interface StoreAction extends ReplicaAction {}

    /**
     * Appends a batch. It is already stamped (base offset, leader epoch, append time), by this leader or by the one it
     * came from, and must not be stamped again.
     *
     * @param chainAfter chain hash of the log after the batch
     */
    record Append(RecordBatch batch, long chainAfter) implements StoreAction {
        @Override
        public void dispatch(Handler handler) {
            handler.append(this);
        }
    }

    /** Removes every batch at or above a batch boundary, which is never below the stored high watermark. */
    record Truncate(long fromOffsetInclusive) implements StoreAction {
        @Override
        public void dispatch(Handler handler) {
            handler.truncate(this);
        }
    }

    /**
     * After a recovery: lowers the stored high watermark and applied offset to a batch boundary below them, and removes
     * every batch from there on. {@link StoreProducer} rows of the same turn make the producer table anew.
     *
     * @param logStart as it is stored from now on
     * @param fromOffsetInclusive the log end, high watermark and applied offset from now on
     * @param watermarkEpoch epoch in which that high watermark was learned
     */
    record TruncateCommitted(long logStart, long fromOffsetInclusive, long watermarkEpoch) implements StoreAction {
        @Override
        public void dispatch(Handler handler) {
            handler.truncateCommitted(this);
        }
    }

    /** Drops the whole log and its derived tables except {@code keptTable}, and begins again at this log start. */
    record ResetLog(long logStart, EpochOffset epochAtStart, byte keptTable) implements StoreAction {
        public ResetLog(long logStart, EpochOffset epochAtStart) {
            this(logStart, epochAtStart, ProducerTable.NO_TABLE);
        }

        @Override
        public void dispatch(Handler handler) {
            handler.resetLog(this);
        }
    }

    /**
     * Stores the positions. The applied offset equals the high watermark: {@link StoreProducer} rows of the same turn
     * bring the producer table there, and whatever else the runtime derives from committed batches must be in the same
     * write.
     *
     * @param watermarkEpoch epoch in which the high watermark was learned
     */
    record StorePositions(long logStart, long highWatermark, long watermarkEpoch) implements StoreAction {
        @Override
        public void dispatch(Handler handler) {
            handler.storePositions(this);
        }
    }

    /** Changes the stored producer table, as the row describes. */
    record StoreProducer(ProducerRow row) implements StoreAction {
        @Override
        public void dispatch(Handler handler) {
            handler.storeProducer(this);
        }
    }

    /** Remembers whether appends of this log are acknowledged before a sync. */
    record SetUnsyncedAcks(boolean value) implements StoreAction {
        @Override
        public void dispatch(Handler handler) {
            handler.setUnsyncedAcks(this);
        }
    }

    /**
     * Stores the flag that the log holds damaged bytes. It stays until the log is dropped, or until an operator's
     * recovery makes this replica the leader in spite of the damage. After a restart the broker registers such a log
     * as lossy, even if it looks intact.
     */
    record SetDamaged(boolean value) implements StoreAction {
        @Override
        public void dispatch(Handler handler) {
            handler.setDamaged(this);
        }
    }

    /** Stores the leader epoch that the log has adopted, or 0 for none. A reset or a wipe removes it too. */
    record StoreAdoptedEpoch(long epoch) implements StoreAction {
        @Override
        public void dispatch(Handler handler) {
            handler.storeAdoptedEpoch(this);
        }
    }

    /** Drops the whole log, its derived tables and its flags, as if the partition had just been created. */
    record WipeLog() implements StoreAction {
        @Override
        public void dispatch(Handler handler) {
            handler.wipeLog(this);
        }
    }

    /** A step in replacing the log of a compacted partition. All other store actions apply to the current log. */
    record ChangeLogs(Step step) implements StoreAction {
        /** The steps. */
        public enum Step {
            /** The current log becomes the previous one, and a new, empty log becomes the current one. */
            SET_ASIDE,
            /** The current log and the previous one change places. */
            RESTORE,
            DELETE_PREVIOUS,
            /** Marks the current log as lacking its clean section. A reset or a wipe removes the mark too. */
            MARK_INCOMPLETE,
            MARK_COMPLETE
        }

        @Override
        public void dispatch(Handler handler) {
            handler.changeLogs(this);
        }
    }

    /** Sends to a follower, in order with all other messages of the stream; dropped if the stream is gone. */
    record SendToFollower(PeerStream stream, LeaderMessage message) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.sendToFollower(this);
        }
    }

    /** Sends to the leader, in order with all other messages of the stream; dropped if the stream is gone. */
    record SendToLeader(PeerStream stream, FollowerMessage message) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.sendToLeader(this);
        }
    }

    /**
     * A follower needs batches. The executor takes credit from the stream's {@code SendScheduler}, reads whole batches
     * in {@code [fromOffset, log end)} from the tail cache or the store, on any thread, and gives them to
     * {@code onBatchesRead} on the loop; without credit it does so later. One read per follower is under way at a time;
     * with the stream gone it is forgotten. Several may be asked for the same offset after a new match: each must be
     * answered or forgotten, and a stale answer is ignored.
     */
    record ReadForFollower(PeerStream stream, LeaderEpoch leaderEpoch, long fromOffset) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.readForFollower(this);
        }
    }

    /**
     * The follower needs a stream of this lane to its leader: answer with {@code onLeaderConnected}, at once if there
     * is a live one or as soon as one could be made. The request ends with {@code onLeaderConnected} or the next
     * RequestLink.
     */
    record RequestLink(BrokerId leader, Lane lane) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.requestLink(this);
        }
    }

    /**
     * Submits the command and answers with {@code onProposalOutcome}, exactly once, also for a failure. The replica
     * itself repeats proposals whose outcome is unknown; the executor must not.
     */
    record ProposeHolders(ProposedHolders proposal) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.proposeHolders(this);
        }
    }

    /** As {@link ProposeHolders}. */
    record ProposeHandOff(ProposedHandOff proposal) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.proposeHandOff(this);
        }
    }

    /** The good answer to the append with this token. */
    record CompleteAppend(long token, Appended result) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.completeAppend(this);
        }
    }

    /** The bad answer to the append with this token. */
    record RejectAppend(long token, Rejection rejection) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.rejectAppend(this);
        }
    }

    /** Everything below {@code to} is committed: wake readers, run appliers over [from, to). */
    record AdvanceHighWatermark(long from, long to) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.advanceHighWatermark(this);
        }
    }

    /** The replica's role, epoch, or its being established as leader has changed: see {@code positions()}. */
    record ChangeRole(ReplicaRole role, LeaderEpoch leaderEpoch) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.changeRole(this);
        }
    }

    /**
     * This replica holds damaged bytes, and a durable flag says so: tell the metadata with ReportFault. The replica
     * repeats it.
     */
    record ReportDamage(String cause) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.reportDamage(this);
        }
    }

    /**
     * A follower lost what it had acknowledged, and its entry still counts: raise the alarm, tell the metadata with
     * ReportFault in the follower's name. The replica repeats it.
     *
     * @param handledFault of the follower's Follow; goes into the command
     */
    record ReportLostRecords(Holder follower, long handledFault, String cause) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.reportLostRecords(this);
        }
    }

    /**
     * Copies the batches in {@code [from, to)} as they are to where they outlive this log, and forces the copy. Answer
     * with {@code onQuarantined}, or with {@code onQuarantineFailed} if not all of them could be copied; nothing is cut
     * before. The batches stay as they are meanwhile. What was copied before need not be copied again.
     *
     * @param from a batch boundary
     * @param to the log end
     * @param recoveryEpoch the recovery that may have declared them lost
     * @param previous whether the batches are those of the previous log; answer with {@code onPreviousQuarantined}
     */
    record Quarantine(long from, long to, long recoveryEpoch, boolean previous) implements ReplicaAction {
        /** Copies batches of the current log. */
        public Quarantine(long from, long to, long recoveryEpoch) {
            this(from, to, recoveryEpoch, false);
        }

        @Override
        public void dispatch(Handler handler) {
            handler.quarantine(this);
        }
    }

    /** Derives the producer rows at the tier end from the uploaded batches. Answer with {@code onTierProducers}. */
    record ReadTierProducers(long leaderEpoch) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.readTierProducers(this);
        }
    }

    /**
     * The replica stopped for good and keeps its bytes: raise the alarm, tell the metadata with ReportFault. It answers
     * nothing but rejections from now on.
     */
    record StopReplica(String cause) implements ReplicaAction {
        @Override
        public void dispatch(Handler handler) {
            handler.stopReplica(this);
        }
    }
}
