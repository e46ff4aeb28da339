package io.thalweg.broker.simulation;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.runtime.partition.ReplicaLogs;
import io.thalweg.broker.runtime.partition.StoredProducerRows;

/** Puts the store actions of one replica into a write. */
final class SimStoreWriter implements ReplicaAction.Handler {
    private final LogChanges changes;
    private final ReplicaLogs logs;
    private final BatchSeed seed;

    SimStoreWriter(LogChanges changes, ReplicaLogs logs, BatchSeed seed) {
        this.changes = changes;
        this.logs = logs;
        this.seed = seed;
    }

    @Override
    public void append(ReplicaAction.Append action) {
        changes.append(logs.current(), action.batch(), action.chainAfter());
        logs.tracker().appended(action.batch());
        logs.transactions().appended(action.batch());
    }

    @Override
    public void truncate(ReplicaAction.Truncate action) {
        changes.truncate(logs.current(), action.fromOffsetInclusive());
        logs.tracker().truncated(action.fromOffsetInclusive());
        logs.transactions().truncated(action.fromOffsetInclusive());
    }

    @Override
    public void truncateCommitted(ReplicaAction.TruncateCommitted action) {
        long end = action.fromOffsetInclusive();
        changes.state(logs.current(), new LogState(action.logStart(), end, end, action.watermarkEpoch()))
                .truncate(logs.current(), end);
        logs.tracker().rewound(action.logStart(), end, changes);
        logs.transactions().rewound(end, changes);
    }

    @Override
    public void resetLog(ReplicaAction.ResetLog action) {
        logs.tracker().reset(action.logStart());
        logs.transactions().reset();
        changes.reset(
                logs.current(),
                action.logStart(),
                new EpochOffset(
                        action.epochAtStart().epoch(),
                        action.epochAtStart().firstOffset(),
                        action.epochAtStart().chain()),
                action.keptTable());
    }

    @Override
    public void storePositions(ReplicaAction.StorePositions action) {
        logs.tracker().store(action.highWatermark(), changes);
        logs.transactions().store(action.highWatermark(), changes);
        changes.state(
                logs.current(),
                new LogState(
                        action.logStart(), action.highWatermark(), action.highWatermark(), action.watermarkEpoch()));
    }

    @Override
    public void storeProducer(ReplicaAction.StoreProducer action) {
        StoredProducerRows.write(logs.current(), action.row(), changes);
    }

    @Override
    public void setUnsyncedAcks(ReplicaAction.SetUnsyncedAcks action) {
        changes.unsyncedAcks(logs.current(), action.value());
    }

    @Override
    public void setDamaged(ReplicaAction.SetDamaged action) {
        changes.damaged(logs.current(), action.value());
    }

    @Override
    public void storeAdoptedEpoch(ReplicaAction.StoreAdoptedEpoch action) {
        logs.storeAdoptedEpoch(action.epoch(), changes);
    }

    @Override
    public void wipeLog(ReplicaAction.WipeLog action) {
        changes.delete(logs.current()).create(logs.current(), seed);
        logs.tracker().reset(0);
        logs.transactions().reset();
    }

    @Override
    public void changeLogs(ReplicaAction.ChangeLogs action) {
        logs.apply(action.step(), changes);
    }

    @Override
    public void sendToFollower(ReplicaAction.SendToFollower action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void sendToLeader(ReplicaAction.SendToLeader action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void readForFollower(ReplicaAction.ReadForFollower action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void requestLink(ReplicaAction.RequestLink action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void proposeHolders(ReplicaAction.ProposeHolders action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void proposeHandOff(ReplicaAction.ProposeHandOff action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void completeAppend(ReplicaAction.CompleteAppend action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void rejectAppend(ReplicaAction.RejectAppend action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void advanceHighWatermark(ReplicaAction.AdvanceHighWatermark action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void changeRole(ReplicaAction.ChangeRole action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void reportDamage(ReplicaAction.ReportDamage action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void reportLostRecords(ReplicaAction.ReportLostRecords action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void quarantine(ReplicaAction.Quarantine action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void readTierProducers(ReplicaAction.ReadTierProducers action) {
        throw new IllegalStateException("not a store action");
    }

    @Override
    public void stopReplica(ReplicaAction.StopReplica action) {
        throw new IllegalStateException("not a store action");
    }
}
