package io.thalweg.broker.replication;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.producer.ProducerStore;
import io.thalweg.broker.producer.ProducerTable;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ProducerAppend;
import io.thalweg.broker.replication.action.ProposalOutcome;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.replication.view.FollowerServing;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.replication.view.LogHistory;
import io.thalweg.broker.replication.view.LogOffer;
import io.thalweg.broker.replication.view.PartitionView;
import io.thalweg.broker.replication.view.RecoveredLog;
import io.thalweg.broker.replication.view.ReplicaIdentity;
import io.thalweg.broker.replication.view.ReplicaPositions;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replication state machine for one broker's replica of one partition. The metadata determines whether it is the
 * leader, a follower or neither. Each call reports an event and returns the resulting actions; the class performs no
 * I/O itself.
 *
 * <p><b>Threading</b>: confined to the partition loop that owns it. {@link #positions} returns an immutable value for
 * other threads.
 *
 * <p><b>One turn</b> of the loop: {@link #onTime}, then any other calls; then all {@link ReplicaAction.StoreAction}s,
 * in order, in one atomic write; then {@link #onWritten} for each replica that requested store actions; then all other
 * actions in order, including those of {@code onWritten}. The sync runs concurrently on another thread. When it
 * completes, {@link #onSynced} is called for each replica with unsynced writes ({@link #awaitsSync}). Sends do not wait
 * for the sync. A failed write or sync stops the process.
 *
 * <p><b>Invariants</b>: {@code logStart <= highWatermark <= logEnd} and {@code durableEnd <= logEnd}. The high
 * watermark never decreases, and records below it are removed only by advancing the log start. The one exception is
 * truncation after a recovery, once the removed records are in quarantine.
 *
 * <p><b>Transitions</b> are listed in {@link ReplicaTransitions}.
 */
public final class PartitionReplica {
    private static final long IDLE_MILLIS = 500;

    private final ReplicaContext context;

    public PartitionReplica(ReplicaIdentity identity, Logs logs, ReplicationSettings settings) {
        this.context = new ReplicaContext(identity, logs, settings);
    }

    /**
     * The logs of a replica as the store recovered them.
     *
     * @param history of the stored log that is current now, also after it has changed places
     * @param previous null if there is none; see {@link LogReplacement}
     * @param secondHistory of the other stored log, which need not exist yet
     */
    public record Logs(
            RecoveredLog current,
            LogHistory history,
            @Nullable RecoveredLog previous,
            LogHistory secondHistory,
            ProducerStore producers,
            ProducerStore secondProducers) {}

    /**
     * Whether epochs begin by adoption, without an EpochStart batch. False until told otherwise. A leader reads
     * this when its epoch begins; a follower obeys its leader.
     */
    public void allowDenseOffsets(boolean allowed) {
        context.denseOffsets(allowed);
    }

    /**
     * Sets the time for the calls that follow; once per turn.
     *
     * @param monotonicMillis for timers and deadlines; never goes back
     * @param wallMillis for append times, milliseconds since the epoch
     */
    public void onTime(long monotonicMillis, long wallMillis) {
        boolean idle = monotonicMillis - context.nowMillis() > IDLE_MILLIS;
        context.time(monotonicMillis, wallMillis);
        if (idle) {
            context.state().afterIdleTime();
        }
    }

    /**
     * The state of this broker's lease, which is held until told otherwise. Without the lease a leader promises only
     * what its holders confirm. Appends with acks all go on; other appends are accepted only in the grace period.
     */
    public List<ReplicaAction> onLease(LeaseState lease) {
        boolean graceEnded = context.lease() == LeaseState.GRACE && lease == LeaseState.NONE;
        context.lease(lease);
        if (graceEnded && context.state() instanceof LeaderState leader) {
            leader.onGraceEnded();
        }
        context.state().onOwnEnd();
        return context.takeActions();
    }

    /**
     * Whether the disk has space for records. True until told otherwise. Without space a follower takes no records: it
     * lets the leader go on without it, and follows again when there is space.
     */
    public List<ReplicaAction> onDiskSpace(boolean there) {
        context.diskSpace(there);
        return context.takeActions();
    }

    /** An append was refused because the disk is full: a leader hands over to a holder with space. */
    public List<ReplicaAction> onDiskFull() {
        context.state().onDiskFull();
        return context.takeActions();
    }

    /**
     * The image changed in what concerns this partition: its record, its topic's settings, or a broker with a replica.
     * Views arrive in image order; an older one is ignored.
     */
    public List<ReplicaAction> onView(PartitionView view) {
        context.view(view);
        return context.takeActions();
    }

    /** A producer's batch. */
    public List<ReplicaAction> onAppend(ProducerAppend request) {
        context.state().onAppend(request);
        return context.takeActions();
    }

    /**
     * Every store action returned so far is written (not synced).
     *
     * @param sequence the store's number of that write; grows
     */
    public List<ReplicaAction> onWritten(long sequence) {
        context.replacement().written(sequence);
        context.state().onOwnEnd();
        return context.takeActions();
    }

    /** Every write up to this number is durable. */
    public List<ReplicaAction> onSynced(long sequence) {
        if (context.replacement().synced(sequence)) {
            context.state().onOwnEnd();
        }
        context.dropFlagIfDurable();
        return context.takeActions();
    }

    /** Whether {@link #onSynced} would tell the replica something new. */
    public boolean awaitsSync() {
        return context.log().awaitsSync();
    }

    /** Whether a leader waits for the next sync, whatever the topic's durability. */
    public boolean awaitsAdoption() {
        return context.log().adopted().awaitsSync();
    }

    /** There is a live stream to the leader that a RequestLink asked for. Not to be called once that stream is gone. */
    public List<ReplicaAction> onLeaderConnected(PeerStream stream) {
        context.state().onLeaderConnected(stream);
        return context.takeActions();
    }

    /** A stream that this broker had dialled is gone; any number of replicas may have used it, or none. */
    public List<ReplicaAction> onLeaderGone(PeerStream stream) {
        context.state().onLeaderGone(stream);
        return context.takeActions();
    }

    /** A message of the leader, from a stream that this broker dialled. Batches in it have good checksums. */
    public List<ReplicaAction> onLeaderMessage(PeerStream stream, LeaderMessage message) {
        context.state().onLeaderMessage(stream, message);
        return context.takeActions();
    }

    /** A message of a follower, from a stream that the follower dialled. */
    public List<ReplicaAction> onFollowerMessage(PeerStream stream, FollowerMessage message) {
        context.state().onFollowerMessage(stream, message);
        return context.takeActions();
    }

    /** A stream that a follower had dialled is gone. */
    public List<ReplicaAction> onFollowerGone(PeerStream stream) {
        context.state().onFollowerGone(stream);
        return context.takeActions();
    }

    /**
     * The batches that a {@link ReplicaAction.ReadForFollower} asked for. Dropped if they are no longer wanted.
     *
     * @param leaderEpoch as in the action
     * @param fromOffset as in the action, base offset of the first batch
     * @param batches whole batches in offset order, as stored; empty if there was nothing to read
     */
    public List<ReplicaAction> onBatchesRead(
            PeerStream stream, LeaderEpoch leaderEpoch, long fromOffset, List<RecordBatch> batches) {
        context.state().onBatchesRead(stream, leaderEpoch, fromOffset, batches);
        return context.takeActions();
    }

    /**
     * How a submission ended.
     *
     * @param attempt as in the proposal
     */
    public List<ReplicaAction> onProposalOutcome(long attempt, ProposalOutcome outcome) {
        context.state().onProposalOutcome(attempt, outcome);
        return context.takeActions();
    }

    /** Asks a leader to hand its leadership to a holder; ignored unless it leads and the target could. */
    public List<ReplicaAction> onHandOff(BrokerId target) {
        return onHandOff(List.of(target));
    }

    /** As above, to any of these holders: where it cannot reach one, the next call tries another. */
    public List<ReplicaAction> onHandOff(List<BrokerId> targets) {
        context.state().onHandOff(targets);
        return context.takeActions();
    }

    /**
     * Retention wants the log to begin here; done by the leader only, never above the high watermark, and replicated.
     *
     * @param offset a batch boundary
     */
    public List<ReplicaAction> onLogStart(long offset) {
        context.state().onLogStart(offset);
        return context.takeActions();
    }

    /**
     * Producers whose last append is older may be forgotten. With dense offsets each replica forgets them by itself.
     * Otherwise the leader writes the decision to the log.
     *
     * @param appendedBeforeMillis milliseconds since the epoch, on the clock of {@link #onTime}
     */
    public List<ReplicaAction> onProducerExpiry(long appendedBeforeMillis) {
        context.state().onProducerExpiry(appendedBeforeMillis);
        return context.takeActions();
    }

    /**
     * The store found damaged bytes in this log. The replica does not count until it has copied the log anew; a leader
     * goes on if no other holder could lead, since what is not damaged is better than nothing.
     *
     * @param cause for the operator
     */
    public List<ReplicaAction> onDamage(String cause) {
        context.state().onDamage(cause);
        return context.takeActions();
    }

    /** What a {@link ReplicaAction.Quarantine} asked for is copied, and the copy is durable. */
    public List<ReplicaAction> onQuarantined() {
        context.recoveredCuts().copied();
        context.state().onQuarantined();
        return context.takeActions();
    }

    /** The response to a request; it has no rows if the bucket cannot be read. */
    public List<ReplicaAction> onTierProducers(ReplicaAction.ReadTierProducers request, ProducerRows rows) {
        context.tierAlignment().onProducers(context, request.leaderEpoch(), rows);
        return context.takeActions();
    }

    /** The epoch of the partition's last recovery; 0 for none. */
    public long recoveryEpoch() {
        return context.hasView() ? context.view().recoveryEpoch() : 0;
    }

    /**
     * What a {@link ReplicaAction.Quarantine} asked for could not be copied: the replica stops with all it has.
     *
     * @param cause for the operator
     */
    public List<ReplicaAction> onQuarantineFailed(String cause) {
        if (context.recoveredCuts().failed()) {
            context.state().onQuarantineFailed(cause);
        } else {
            context.state().onQuarantined();
        }
        return context.takeActions();
    }

    /**
     * The copy of the previous log that a {@link ReplicaAction.Quarantine} asked for has ended.
     *
     * @param mayDelete whether the copy is durable; otherwise it is tried again later
     */
    public List<ReplicaAction> onPreviousQuarantined(boolean mayDelete) {
        context.replacement().copyEnded(mayDelete);
        return context.takeActions();
    }

    /** The previous log cannot be copied completely. It is kept, and no longer delays a new copy of the partition. */
    public List<ReplicaAction> onPreviousDamaged() {
        context.replacement().copyFoundDamage();
        return context.takeActions();
    }

    /** Timers, after {@link #onTime}; every 50 ms or so while it has something to retry, else less often. */
    public List<ReplicaAction> onTick() {
        context.state().onTick();
        context.replacement().disposeIfDue();
        context.log().producers().continueExpiry();
        context.persistIfDue();
        return context.takeActions();
    }

    /** Whether {@link #onTick} may have to ask the metadata again, so that it should come soon. */
    public boolean awaitsOutcome() {
        return context.state().awaitsOutcome();
    }

    /** Stores what a clean stop should not lose: the high watermark and the producer rows. No call follows. */
    public List<ReplicaAction> onClose() {
        context.persist();
        return context.takeActions();
    }

    /** Image index of the newest reported fault of this replica that it has handled in this life, 0 for none. */
    public long handledFault() {
        return context.handledFault();
    }

    /** What the replica is now. */
    public ReplicaRole role() {
        return context.state().role();
    }

    /** The leader epochs of the log, ascending; immutable. */
    public List<EpochOffset> epochs() {
        return context.log().epochs().all();
    }

    /** The committed rows of the producer table from a producer ID on, up to about that size. */
    public ProducerRows producerRows(long fromProducer, int maxBytes) {
        return context.log().producers().rows(fromProducer, maxBytes);
    }

    /** As {@link ProducerTable#lastEndedNumber}. */
    public long lastEndedNumber(long producerId) {
        return context.log().producers().lastEndedNumber(producerId);
    }

    /** The evidence for a recovery. */
    public LogOffer offer() {
        return context.replacement().offer();
    }

    /** Whether this replica may serve consumers as a follower, or which of its followers may. */
    public FollowerServing followerServing() {
        return context.state().followerServing();
    }

    /** Where the replica stands. */
    public ReplicaPositions positions() {
        return context.state().positions();
    }
}
