package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.keys.KeyedLog;
import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.record.LogId;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.replication.PartitionReplica;
import io.thalweg.broker.replication.action.ProposalOutcome;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.replication.view.PartitionView;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.access.ReplicaReport;
import io.thalweg.broker.runtime.link.DiskSpace;
import io.thalweg.broker.runtime.loop.PartitionLoop;
import io.thalweg.broker.runtime.loop.Turn;
import io.thalweg.broker.runtime.loop.TurnMember;
import io.thalweg.broker.runtime.sending.SendRequest;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.Succession;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TopicConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One replica in the running broker: passes events to its {@link PartitionReplica} and executes the resulting actions.
 * Confined to the thread of one partition loop, unless a method says otherwise.
 *
 * <p>A bug in the replica stops only this replica. A storage failure propagates and stops the process.
 */
public final class HostedPartition implements TurnMember {
    private static final Logger LOG = LoggerFactory.getLogger(HostedPartition.class);

    private final HostedName name;
    private final BrokerIdentity self;
    private final PartitionLoop loop;
    final PartitionEnvironment environment;
    private final PartitionReplica replica;
    private final PartitionResources resources;
    private final ActionExecutor executor;
    private final FollowerReads followerReads;
    private final PartitionTransactions transactions;
    /** What a turn leaves for its end; no list between turns, as there are many partitions that have none. */
    private List<ReplicaAction> deferred = List.of();

    private List<Runnable> releases = List.of();
    private long lastTurn = -1;
    private boolean gone;
    private LeaseState lease = LeaseState.HELD;
    private boolean diskSpace = true;
    private List<BrokerId> replicas = List.of();
    private @Nullable FaultReport report;
    final KeyFence fence = new KeyFence();
    final LeaderSuccession succession = new LeaderSuccession();

    HostedPartition(
            HostedName name,
            BrokerIdentity self,
            PartitionLoop loop,
            PartitionEnvironment environment,
            PartitionReplica replica,
            PartitionResources resources,
            LoopProposals proposals) {
        this.name = name;
        this.self = self;
        this.loop = loop;
        this.environment = environment;
        this.replica = replica;
        this.resources = resources;
        this.executor = new ActionExecutor(this, environment, resources, proposals);
        this.followerReads = new FollowerReads(this, environment, resources);
        this.transactions = new PartitionTransactions(this, resources, environment.coordinators());
    }

    /** The partition's names; from any thread. */
    public HostedName name() {
        return name;
    }

    /** The loop that owns it; from any thread. */
    public PartitionLoop loop() {
        return loop;
    }

    /** What readers see; from any thread. */
    public PartitionReader reader() {
        return resources.reader();
    }

    /** What the key index sees; from any thread. */
    public KeyedLog keyed() {
        return resources.keyed();
    }

    /** From any thread. */
    public FollowerDemand demand() {
        return resources.demand();
    }

    /** Trims and cleans the log; from any thread. */
    public LogShortener shortener() {
        return new LogShortener(this, resources, environment, executor.proposals());
    }

    /** What the replica has; from any thread. */
    public ReplicaReport report() {
        return resources.published().report(self);
    }

    /** The ids of the replica's logs in the store. */
    public List<LogId> logs() {
        return resources.logs().all();
    }

    /** This broker; from any thread. */
    public BrokerIdentity self() {
        return self;
    }

    PartitionReplica replica() {
        return replica;
    }

    FollowerReads followerReads() {
        return followerReads;
    }

    /** Whether no replica of the partition belongs here any more. */
    boolean isGone() {
        return gone;
    }

    /** The image changed in what concerns this partition. */
    public void onImage(Turn turn, ClusterImage image, Partition partition, PartitionView view) {
        resources.config(image.topicOf(partition));
        fence.onTopic(image.topicOf(partition), partition.id().index());
        replicas = partition.replicas();
        // No client sees the offsets of an internal topic, and its applier learns the log end from the EpochStart.
        replica.allowDenseOffsets(!view.internal());
        boolean trimmed = resources.trim().onImage(partition, image.counters().featureLevel());
        if (resources.onTier(partition.tier()) || trimmed) {
            turn.touch(this);
        }
        followerReads.onImage(turn, partition);
        succession.heedIndexes(config().keyIndex());
        succession.want(Succession.of(image, partition), turn.monotonicMillis());
        call(turn, () -> replica.onView(resources.tracker().wasCleaned() ? view.asCompacted() : view));
        if (report != null) {
            report.known(partition.fault(self.id()) > replica.handledFault());
        }
        loop.wake(this);
        requestTickIfNeeded();
    }

    /** A producer's batch; the listener hears of it on this loop. */
    public void onAppend(Turn turn, AppendRequest request, AppendListener listener) {
        DiskSpace disk = environment.disk();
        if (resources.isLeading() && (request.mayUseReserve() ? disk.tooFullToFollow() : disk.nearlyFull())) {
            AppendListeners.refuse(listener, new Refusal.DiskFull(disk.freeBytes()));
            leadWhereThereIsSpace(turn);
        } else {
            transactions.onAppend(turn, request, listener);
        }
    }

    /** As {@code PartitionAccess.endTransaction}. */
    public void onMarker(Turn turn, TransactionMarker marker, AppendListener listener) {
        transactions.onMarker(turn, marker, listener);
    }

    /** A batch that may use the reserve of the disk, as it serves to give space back. */
    void onOwnAppend(Turn turn, AppendRequest request, AppendListener listener) {
        if (gone || resources.isStopped()) {
            AppendListeners.refuse(listener, resources.refusalOfStopped());
            return;
        }
        long token = resources.pending().add(listener);
        resources.onAcks(request.acks());
        Rejection stale = fence.refusal(request.batch(), request.claim(), turn.monotonicMillis());
        call(turn, () -> replica.onAppend(request.forReplica(token, turn.monotonicMillis(), stale)));
    }

    /** Hands off only to a replica with disk space. Otherwise each new leader would fill its disk in turn. */
    public void leadWhereThereIsSpace(Turn turn) {
        List<BrokerId> withSpace =
                replicas.stream().filter(environment.peerDisks()::haveSpace).toList();
        if (!withSpace.isEmpty()) {
            call(turn, () -> replica.onHandOff(withSpace));
        }
    }

    /** There is a stream to a broker; answers the replica if it wants one to that broker. */
    public void onLeaderConnected(Turn turn, PeerStream stream) {
        if (executor.takeRequestedLink(stream)) {
            call(turn, () -> replica.onLeaderConnected(stream));
        }
    }

    /** A stream is gone, whoever dialled it. */
    public void onDisconnected(Turn turn, PeerStream stream) {
        call(turn, () -> replica.onLeaderGone(stream));
        call(turn, () -> replica.onFollowerGone(stream));
        loop.wake(this);
    }

    /** A message of the leader; its bytes are released when they are stored or dropped. */
    public void onLeaderMessage(Turn turn, PeerStream stream, LeaderMessage message, long bytes) {
        if (bytes > 0) {
            releases = releases.isEmpty() ? new ArrayList<>(1) : releases;
            releases.add(() -> environment.peers().release(stream, bytes));
            turn.touch(this);
        }
        call(turn, () -> replica.onLeaderMessage(stream, message));
    }

    /** A message of a follower. */
    public void onFollowerMessage(Turn turn, PeerStream stream, FollowerMessage message) {
        if (message instanceof FollowerMessage.Ack ack) {
            environment.senders().acked(stream, followerReads.slot(), ack.logEnd());
            turn.atEnd(() -> environment.senders().pump(stream, turn));
        }
        call(turn, () -> replica.onFollowerMessage(stream, message));
    }

    /** Batches were read for a follower. @return the replica's actions */
    List<ReplicaAction> onBatchesRead(Turn turn, SendRequest request, List<RecordBatch> batches) {
        return call(
                turn,
                () -> replica.onBatchesRead(request.stream(), request.leaderEpoch(), request.fromOffset(), batches));
    }

    /** How a submission of the replica ended. */
    void onOutcome(Turn turn, long attempt, ProposalOutcome outcome) {
        call(turn, () -> replica.onProposalOutcome(attempt, outcome));
    }

    /** Gives the replica an event in a later turn; from any thread. */
    void tell(Function<PartitionReplica, List<ReplicaAction>> event) {
        loop.post(turn -> call(turn, () -> event.apply(replica)));
    }

    /** The stored log should begin at this batch boundary, or at the oldest open transaction if that is lower. */
    void onLogStart(Turn turn, long logStart) {
        call(
                turn,
                () -> replica.onLogStart(
                        resources.transactions(replica.positions()).stableUpTo(logStart)));
    }

    /** Producers that were silent for longer may be forgotten. */
    public void onProducerExpiry(Turn turn, long appendedBeforeMillis) {
        call(turn, () -> replica.onProducerExpiry(appendedBeforeMillis));
    }

    /** The store found damaged bytes in this log. */
    public void onDamage(Turn turn, LogDamage damage) {
        String cause = String.valueOf(damage.getMessage());
        if (!gone && !resources.isStopped() && resources.isNewDamage(cause)) {
            LOG.error("Partition {} is damaged on this broker: {}.", name.text(), cause);
            environment.listener().faulted(name.id(), cause);
        }
        // Damage in the previous log is met again if that log ever leads.
        if (damage.log().equals(resources.logs().current())) {
            call(turn, () -> replica.onDamage(cause));
        }
    }

    /** Runs a task of the applier's services in the partition's turn. An inactive applier must still refuse it. */
    void run(Turn turn, Runnable task) {
        if (gone || resources.isStopped()) {
            try {
                task.run();
            } catch (RuntimeException bug) {
                LOG.error("Failed to refuse a request to partition {}.", name.text(), bug);
            }
            return;
        }
        call(turn, () -> {
            task.run();
            turn.touch(this);
            return List.of();
        });
    }

    /** The broker stops: store what a clean stop should not lose, answer who waits. */
    public void onClose(Turn turn) {
        call(turn, replica::onClose);
        turn.atEnd(() -> resources.pending().rejectAll(lostLeadership()));
        turn.atEnd(transactions::close);
    }

    /** No replica of the partition belongs here any more. */
    public void onRemoved(Turn turn, boolean deleteData) {
        gone = true;
        loop.remove(this);
        deferred = List.of();
        resources.remove(lostLeadership());
        if (deleteData) {
            logs().forEach(turn.changes()::delete);
        }
        turn.touch(this);
    }

    @Override
    public Next onTick(Turn turn) {
        call(turn, replica::onTick);
        // Some changes cause no action, such as the loss of an idle follower or the end of a failed hand-off.
        if (resources.isLeading() && !resources.published().describes(replica)) {
            turn.touch(this);
        }
        BrokerId target = resources.isLeading() ? succession.due(turn.monotonicMillis()) : null;
        if (target != null && (succession.isUrgent() || environment.peerDisks().haveSpace(target))) {
            call(turn, () -> replica.onHandOff(target));
        }
        call(turn, () -> {
            resources.tick(turn.monotonicMillis());
            transactions.onTick(turn);
            executor.proposeFence(turn);
            return List.of();
        });
        if (report != null && !gone && report.due(turn.monotonicMillis())) {
            executor.reportFault(report.cause());
        }
        if (needsNextTick()
                || (lease == LeaseState.GRACE && !resources.pending().isEmpty())) {
            return Next.AT_ONCE;
        }
        Next idle = lease == LeaseState.HELD && diskSpace && !resources.hasTimers() ? Next.RARELY : Next.LATER;
        return resources.pending().isEmpty() ? idle : Next.SOON;
    }

    /** Whether something is to be tried, or tried again, as time passes. */
    private boolean needsNextTick() {
        boolean handsOver = resources.isLeading() && (succession.isWanted() || fence.isSwitching());
        boolean waits = replica.awaitsOutcome() || transactions.needsNextTick() || (report != null && report.isOpen());
        return !gone && (handsOver || !resources.isStable() || waits);
    }

    @Override
    public void onSynced(Turn turn, long sequence) {
        call(turn, () -> replica.onSynced(sequence));
        // Also when nothing follows from it: others may wait to see how much is durable.
        turn.touch(this);
    }

    @Override
    public void afterWrite(Turn turn) {
        carryOut(turn);
        transactions.review();
        requestTickIfNeeded();
    }

    /** Asks for the next tick if something is to be retried. Retries of one tick share a metadata command. */
    private void requestTickIfNeeded() {
        if (needsNextTick()) {
            loop.requestTick(this);
        }
    }

    private void carryOut(Turn turn) {
        releases.forEach(Runnable::run);
        releases = List.of();
        if (gone || resources.isStopped()) {
            return;
        }
        try {
            if (executor.takeWrote()) {
                long bytes = resources.onWritten(turn, replica.role().leads());
                followerReads.onWritten(turn, bytes);
                absorb(turn, replica.onWritten(turn.writtenSequence()));
                if (replica.awaitsSync()) {
                    loop.awaitSync(this, resources.isFsync() || replica.awaitsAdoption());
                }
            }
            // Before any answer goes out: who hears that a batch is committed must be able to read it.
            resources.publish(replica);
            List<ReplicaAction> due = deferred;
            deferred = List.of();
            due.forEach(action -> executor.execute(action, turn));
            if (!gone) {
                resources.wakeReaders();
            }
        } catch (StorageFault fault) {
            throw fault;
        } catch (LogDamage damage) {
            onDamageInside(turn, damage);
        } catch (RuntimeException bug) {
            fail(turn, bug);
        }
    }

    /** Damage met while actions were carried out: those that are left go no further, and nobody waits for them. */
    private void onDamageInside(Turn turn, LogDamage damage) {
        onDamage(turn, damage);
        if (replica.role() == ReplicaRole.DAMAGED) {
            resources.pending().rejectAll(new Rejection.Faulted(String.valueOf(damage.getMessage()), false));
        } else {
            fail(turn, damage);
        }
    }

    /** A bug or damaged bytes: this replica stops, keeps its bytes and answers nothing but rejections. */
    void fail(Turn turn, RuntimeException cause) {
        LOG.error("Partition {} is stopped on this broker: its replica failed.", name.text(), cause);
        stop(turn, String.valueOf(cause.getMessage()));
    }

    /** The replica asked to be stopped, or failed. */
    void stop(Turn turn, String cause) {
        if (!gone && !resources.isStopped()) {
            deferred = List.of();
            resources.stop(cause);
            report = new FaultReport(cause);
            environment.listener().faulted(name.id(), cause);
            turn.touch(this);
        }
    }

    /**
     * Gives the replica an event, unless it is gone or stopped, and carries out what it asks for: changes of the store
     * now, the rest after the write.
     *
     * @return what it asked for
     */
    private List<ReplicaAction> call(Turn turn, Supplier<List<ReplicaAction>> event) {
        List<ReplicaAction> actions = List.of();
        if (gone || resources.isStopped()) {
            return actions;
        }
        try {
            if (lastTurn != turn.number()) {
                lastTurn = turn.number();
                replica.onTime(turn.monotonicMillis(), turn.wallMillis());
                lookAtLease(turn);
                lookAtDisk(turn);
            }
            actions = event.get();
            absorb(turn, actions);
        } catch (StorageFault fault) {
            throw fault;
        } catch (RuntimeException bug) {
            fail(turn, bug);
        }
        return actions;
    }

    private void lookAtLease(Turn turn) {
        LeaseState now = environment.lease().get();
        if (now != lease) {
            lease = now;
            absorb(turn, replica.onLease(now));
        }
    }

    private void lookAtDisk(Turn turn) {
        boolean there = !environment.disk().tooFullToFollow();
        if (there != diskSpace) {
            diskSpace = there;
            absorb(turn, replica.onDiskSpace(there));
        }
    }

    private void absorb(Turn turn, List<ReplicaAction> actions) {
        for (ReplicaAction action : actions) {
            turn.touch(this);
            if (action instanceof ReplicaAction.StoreAction) {
                executor.execute(action, turn);
            } else {
                deferred = deferred.isEmpty() ? new ArrayList<>() : deferred;
                deferred.add(action);
            }
        }
    }

    private Rejection lostLeadership() {
        return new Rejection.LeadershipLost(null, replica.positions().leaderEpoch());
    }

    /** Settings of the partition's topic; from any thread. */
    public TopicConfig config() {
        return resources.config();
    }
}
