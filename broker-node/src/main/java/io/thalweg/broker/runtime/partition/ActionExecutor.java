package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.LogState;
import io.thalweg.broker.log.QuarantinedPart;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.replication.PartitionReplica;
import io.thalweg.broker.replication.action.ProposalOutcome;
import io.thalweg.broker.replication.action.ProposedHandOff;
import io.thalweg.broker.replication.action.ProposedHolders;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.runtime.loop.Turn;
import io.thalweg.broker.runtime.remote.RemoteLog;
import io.thalweg.broker.runtime.sending.SendRequest;
import io.thalweg.metadata.command.HandOffProposal;
import io.thalweg.metadata.command.HolderProposal;
import io.thalweg.metadata.model.BrokerIdentity;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes a replica's actions. Store actions are added to the write of the current turn, and all other actions are
 * executed immediately. The caller controls the order: store actions before the write, all others after it.
 */
final class ActionExecutor implements ReplicaAction.Handler {
    private static final Logger LOG = LoggerFactory.getLogger(ActionExecutor.class);

    private final HostedPartition partition;
    private final PartitionEnvironment environment;
    private final PartitionResources resources;
    private final LoopProposals proposals;
    private @Nullable Turn turn;
    private ReplicaAction.@Nullable RequestLink requestedLink;
    private boolean wrote;

    ActionExecutor(
            HostedPartition partition,
            PartitionEnvironment environment,
            PartitionResources resources,
            LoopProposals proposals) {
        this.partition = partition;
        this.environment = environment;
        this.resources = resources;
        this.proposals = proposals;
    }

    void execute(ReplicaAction action, Turn current) {
        turn = current;
        action.dispatch(this);
    }

    /** Whether something was put into a write since the last call. */
    boolean takeWrote() {
        boolean result = wrote;
        wrote = false;
        return result;
    }

    /** Whether such a stream is wanted; it is not any more after that. */
    boolean takeRequestedLink(PeerStream stream) {
        boolean wanted = requestedLink != null
                && requestedLink.lane() == stream.lane()
                && requestedLink.leader().equals(stream.peer());
        requestedLink = wanted ? null : requestedLink;
        return wanted;
    }

    LoopProposals proposals() {
        return proposals;
    }

    /** Advances the switch of a parent. */
    void proposeFence(Turn turn) {
        if (!partition.fence.isSwitching()) {
            return;
        }
        PartitionReplica replica = partition.replica();
        Published published = resources.published();
        long recordsEnd = published.positions(partition.name().id(), false).recordsEnd();
        var fence = partition.fence.onTick(
                replica.positions(),
                replica.awaitsOutcome(),
                published.positions(),
                recordsEnd,
                turn.monotonicMillis());
        if (fence != null) {
            proposals.fence(turn, partition.self(), partition.name().id().topic(), fence);
        }
    }

    void reportFault(String cause) {
        proposals.fault(
                partition.self(), partition.name().uid(), partition.replica().handledFault(), cause);
    }

    @Override
    public void append(ReplicaAction.Append action) {
        boolean cached = resources.needsPageCache(partition.replica().role().leads());
        changes().append(log(), action.batch(), action.chainAfter(), cached);
        resources.onAppend(action.batch());
    }

    @Override
    public void truncate(ReplicaAction.Truncate action) {
        changes().truncate(log(), action.fromOffsetInclusive());
        resources.onTruncate(action.fromOffsetInclusive());
    }

    @Override
    public void truncateCommitted(ReplicaAction.TruncateCommitted action) {
        long end = action.fromOffsetInclusive();
        LOG.warn(
                "Partition {}: truncating the log at {}, below its high watermark, because the recovered leader has no"
                        + " later records.",
                partition.name().text(),
                end);
        changes()
                .state(log(), new LogState(action.logStart(), end, end, action.watermarkEpoch()))
                .truncate(log(), end);
        resources.onTruncate(end);
        resources.tracker().rewound(action.logStart(), end, changes());
        resources.transactions().rewound(end, changes());
    }

    @Override
    public void resetLog(ReplicaAction.ResetLog action) {
        changes().reset(log(), action.logStart(), action.epochAtStart(), action.keptTable());
        resources.resetMillis = turn().wallMillis();
        resources.onReset(action.logStart());
    }

    @Override
    public void storePositions(ReplicaAction.StorePositions action) {
        long highWatermark = action.highWatermark();
        resources.storeApplied(highWatermark, changes());
        changes().state(log(), new LogState(action.logStart(), highWatermark, highWatermark, action.watermarkEpoch()));
        partition.followerReads().onLogStart(action.logStart());
    }

    @Override
    public void storeProducer(ReplicaAction.StoreProducer action) {
        StoredProducerRows.write(log(), action.row(), changes());
    }

    @Override
    public void setUnsyncedAcks(ReplicaAction.SetUnsyncedAcks action) {
        changes().unsyncedAcks(log(), action.value());
    }

    @Override
    public void setDamaged(ReplicaAction.SetDamaged action) {
        changes().damaged(log(), action.value());
    }

    @Override
    public void storeAdoptedEpoch(ReplicaAction.StoreAdoptedEpoch action) {
        resources.logs().storeAdoptedEpoch(action.epoch(), changes());
    }

    @Override
    public void wipeLog(ReplicaAction.WipeLog action) {
        LOG.warn(
                "Partition {}: deleting the log and replicating it again.",
                partition.name().text());
        changes().delete(log()).create(log(), partition.name().seed());
        resources.resetMillis = turn().wallMillis();
        resources.onReset(0);
    }

    @Override
    public void changeLogs(ReplicaAction.ChangeLogs action) {
        String name = partition.name().text();
        switch (action.step()) {
            case SET_ASIDE ->
                LOG.info("Partition {} is copied again; its previous log is kept until the new one is complete.", name);
            case RESTORE -> LOG.warn("Partition {} leads with its previous log: the new one is incomplete.", name);
            case DELETE_PREVIOUS -> LOG.info("Partition {}: the previous log is deleted.", name);
            case MARK_INCOMPLETE, MARK_COMPLETE -> {}
        }
        resources.changeLogs(action.step(), changes());
        resources.resetMillis = turn().wallMillis();
    }

    @Override
    public void sendToFollower(ReplicaAction.SendToFollower action) {
        LeaderMessage message = action.message();
        boolean begins = message instanceof LeaderMessage.Matched || message instanceof LeaderMessage.Reset;
        if (begins || message instanceof LeaderMessage.Move) {
            environment
                    .senders()
                    .forget(action.stream(), partition.followerReads().slot());
        }
        environment.peers().send(action.stream(), partition.name().uid(), message);
    }

    @Override
    public void sendToLeader(ReplicaAction.SendToLeader action) {
        environment.peers().send(action.stream(), partition.name().uid(), action.message());
    }

    @Override
    public void readForFollower(ReplicaAction.ReadForFollower action) {
        SendRequest request = new SendRequest(action.stream(), action.leaderEpoch(), action.fromOffset());
        partition.followerReads().request(turn(), request);
    }

    @Override
    public void requestLink(ReplicaAction.RequestLink action) {
        requestedLink = action;
        environment.peers().requestLink(action.leader(), action.lane());
    }

    @Override
    public void proposeHolders(ReplicaAction.ProposeHolders action) {
        ProposedHolders proposal = action.proposal();
        var item = new HolderProposal(
                partition.name().uid(), proposal.leaderEpoch(), proposal.version(), proposal.holders());
        proposals.holders(turn(), partition.self(), item, outcome -> onOutcome(proposal.attempt(), outcome));
    }

    @Override
    public void proposeHandOff(ReplicaAction.ProposeHandOff action) {
        ProposedHandOff proposal = action.proposal();
        var item = new HandOffProposal(
                partition.name().uid(),
                proposal.leaderEpoch(),
                proposal.version(),
                new BrokerIdentity(proposal.target().broker(), proposal.target().epoch()));
        proposals.handOff(turn(), partition.self(), item, outcome -> onOutcome(proposal.attempt(), outcome));
    }

    @Override
    public void completeAppend(ReplicaAction.CompleteAppend action) {
        // A fetch session reads only the partitions that have woken it, and its next request may follow this response.
        resources.wakeReaders();
        resources.pending().complete(action.token(), action.result());
    }

    @Override
    public void rejectAppend(ReplicaAction.RejectAppend action) {
        resources.pending().reject(action.token(), action.rejection());
    }

    @Override
    public void advanceHighWatermark(ReplicaAction.AdvanceHighWatermark action) {
        resources.onCommitted(action.to());
    }

    @Override
    public void changeRole(ReplicaAction.ChangeRole action) {
        resources.onRole(
                action.role(),
                action.leaderEpoch(),
                partition.replica().positions().highWatermark());
    }

    @Override
    public void reportDamage(ReplicaAction.ReportDamage action) {
        reportFault(action.cause());
    }

    @Override
    public void reportLostRecords(ReplicaAction.ReportLostRecords action) {
        BrokerIdentity follower =
                new BrokerIdentity(action.follower().broker(), action.follower().epoch());
        LOG.error("Partition {}: {}.", partition.name().text(), action.cause());
        proposals.fault(follower, partition.name().uid(), action.handledFault(), action.cause());
        environment.listener().faulted(partition.name().id(), action.cause());
    }

    @Override
    public void quarantine(ReplicaAction.Quarantine action) {
        QuarantinedPart part = new QuarantinedPart(
                resources.topic(), partition.name().seed(), action.from(), action.to(), action.recoveryEpoch());
        var source = new QuarantineCopy.Source(
                environment.store(),
                action.previous() ? log().twin() : log(),
                environment.quarantine(),
                environment.readers().of(Lane.BULK));
        new QuarantineCopy(source, part, new QuarantineOutcome(partition, environment, source, part, action.previous()))
                .begin();
    }

    @Override
    public void readTierProducers(ReplicaAction.ReadTierProducers action) {
        HostedName name = partition.name();
        var log = new RemoteLog(name.uid(), name.text(), name.seed(), resources.tier(), () -> {});
        environment.remote().producers(log, rows -> partition.tell(replica -> replica.onTierProducers(action, rows)));
    }

    @Override
    public void stopReplica(ReplicaAction.StopReplica action) {
        partition.stop(turn(), action.cause());
    }

    private LogId log() {
        return resources.logs().current();
    }

    private LogChanges changes() {
        wrote = true;
        return turn().changes();
    }

    private void onOutcome(long attempt, ProposalOutcome outcome) {
        partition.loop().post(later -> partition.onOutcome(later, attempt, outcome));
    }

    private Turn turn() {
        Turn current = turn;
        if (current == null) {
            throw new IllegalStateException("an action outside a turn");
        }
        return current;
    }
}
