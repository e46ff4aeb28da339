package io.thalweg.broker.replication;

import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ProducerAppend;
import io.thalweg.broker.replication.action.ProposalOutcome;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.replication.view.FollowerServing;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.LeaderEpoch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Leads one epoch. The leader accepts writes at once, and is established when all holders have its {@link
 * EpochBeginning}.
 * After every call the commit point is computed anew from all its inputs, and what depends on it follows.
 */
final class LeaderState implements ReplicaState {
    private static final int DISK_FULL_FRACTION = 2;

    private final ReplicaContext context;
    private final long beganMillis;
    private final PendingAppends pending;
    private final Admission admission;
    private final FollowerSet followers;
    private final HolderProposals proposals;
    private final HandOff handOff;
    private final LeadershipChange change;
    private final EpochBeginning beginning;
    /** End after the last ProducerExpiry of this leader. */
    private long expiryEnd;

    private boolean established;
    /** What is wrong with the log; null while nothing is known. */
    private @Nullable String damage;

    LeaderState(ReplicaContext context) {
        this.context = context;
        this.beganMillis = context.nowMillis();
        this.pending = new PendingAppends(context.outbox());
        boolean dense = context.denseOffsets();
        this.beginning = new EpochBeginning(context.log().logEnd() + (dense ? 0 : 1), dense);
        this.followers = new FollowerSet(context, beginning);
        this.admission = new Admission(context, pending, followers, () -> established);
        this.proposals = new HolderProposals(context);
        this.handOff = new HandOff(context, admission::admit);
        this.change = new LeadershipChange(context, followers, proposals, handOff);
    }

    @Override
    public ReplicaRole role() {
        return established ? ReplicaRole.LEADER : ReplicaRole.LEADER_STARTING;
    }

    @Override
    public ReplicaContext context() {
        return context;
    }

    @Override
    public boolean readable() {
        return true;
    }

    @Override
    public FollowerServing followerServing() {
        return followers.serving();
    }

    @Override
    public long requestedStart() {
        return followers.requestedStart();
    }

    @Override
    public boolean servesLatest() {
        return established && !handOff.proposed();
    }

    @Override
    public void enter() {
        context.recoveredCuts().beforeLeading();
        if (beginning.byAdoption()) {
            context.adoptEpoch();
        } else {
            appendEpochStart();
        }
        skipLostOffsets();
        announce();
        advanceCommit();
    }

    /** Every leader checks this, because the previous one may have failed before its gap was committed. */
    private void skipLostOffsets() {
        ReplicaLog log = context.log();
        long to = context.view().skipTo();
        if (log.logEnd() < to) {
            while (log.logEnd() < to) {
                appendOwn(CopiedBatches.wideGap(
                        log.logEnd(), to, context.identity().seed(), 0));
            }
            log.persist(context.outbox());
        }
    }

    private void appendEpochStart() {
        ControlRecords.EpochStart content = new ControlRecords.EpochStart(
                context.identity().broker().value(),
                context.identity().brokerEpoch().value());
        // Without a create time: a search by time would stop here, before all older records that are copied in later.
        appendOwn(ControlRecords.epochStart(context.identity().seed(), content, 0));
    }

    /** Appends a control record; returns the end after it. */
    private long appendOwn(RecordBatch batch) {
        ReplicaLog log = context.log();
        batch.stamp(log.logEnd(), context.leaderEpoch().value(), log.appendTime(context.wallMillis()));
        context.beforeAppend();
        log.append(batch, context.outbox());
        return log.logEnd();
    }

    @Override
    public void leave() {
        boolean faulted = context.state() instanceof StoppedState || context.state() instanceof DamagedState;
        handOff.rejectWaiting(context.notLeader());
        pending.fail(
                faulted
                        ? new Rejection.Faulted("the replica stopped", false)
                        : new Rejection.LeadershipLost(context.leader(), context.leaderEpoch()));
    }

    @Override
    public void onView() {
        if (giveUpIfDamaged()) {
            return;
        }
        proposals.onView();
        followers.onView();
        advanceCommit();
        change.review();
    }

    @Override
    public void onAppend(ProducerAppend request) {
        if (handOff.holds(request)) {
            handOff.hold(request);
            return;
        }
        admission.admit(request);
        context.afterAppend();
        advanceCommit();
    }

    @Override
    public void onDamage(String cause) {
        damage = cause;
        giveUpIfDamaged();
    }

    /** With damaged bytes it leads only while nobody else could. */
    private boolean giveUpIfDamaged() {
        String cause = damage;
        if (cause == null || !change.otherCouldLead()) {
            return false;
        }
        context.become(new DamagedState(context, cause));
        return true;
    }

    /** A replaced leader commits nothing, so producers with acks leader would wait until their timeout. */
    void onGraceEnded() {
        pending.failLeaderAcks(new Rejection.LeadershipLost(null, context.leaderEpoch()));
    }

    @Override
    public void onOwnEnd() {
        advanceCommit();
    }

    @Override
    public void onFollowerMessage(PeerStream stream, FollowerMessage message) {
        if (message instanceof FollowerMessage.Follow follow && !context.speaksOfNow(follow.leaderEpoch())) {
            context.park(stream, follow);
            return;
        }
        if (context.speaksOfNow(message.leaderEpoch())) {
            followers.take(stream, message);
            advanceCommit();
            if (message instanceof FollowerMessage.Unfollow unfollow && unfollow.noRoom()) {
                change.review();
            }
            change.reviewIfJoinable();
        }
    }

    @Override
    public void onFollowerGone(PeerStream stream) {
        context.forgetParked(stream);
        followers.gone(stream);
    }

    @Override
    public void onBatchesRead(PeerStream stream, LeaderEpoch leaderEpoch, long fromOffset, List<RecordBatch> batches) {
        if (context.speaksOfNow(leaderEpoch)) {
            followers.batchesRead(stream, fromOffset, batches);
        }
    }

    @Override
    public void onProposalOutcome(long attempt, ProposalOutcome outcome) {
        proposals.onOutcome(attempt, outcome);
        handOff.onOutcome(attempt, outcome);
        advanceCommit();
    }

    @Override
    public void onLeaderConnected(PeerStream stream) {
        change.onReached(stream.peer());
        advanceCommit();
    }

    @Override
    public void onHandOff(List<BrokerId> targets) {
        change.handOffToOneOf(targets);
        advanceCommit();
    }

    /** Not at once after it was elected: where all disks are full, leadership must not go round in circles. */
    @Override
    public void onDiskFull() {
        if (context.nowMillis() - beganMillis >= context.settings().replicaLagMaxMillis() / DISK_FULL_FRACTION) {
            change.handOffToBest();
            advanceCommit();
        }
    }

    @Override
    public void onLogStart(long offset) {
        if (context.log().startAt(offset)) {
            context.log().persist(context.outbox());
            followers.inform();
        }
    }

    @Override
    public void onProducerExpiry(long appendedBeforeMillis) {
        ReplicaLog log = context.log();
        boolean before = expiryEnd > log.highWatermark();
        if (!established || before || handOff.underWay() || !log.producers().hasOlderThan(appendedBeforeMillis)) {
            return;
        }
        if (beginning.byAdoption()) {
            log.producers().expire(appendedBeforeMillis);
        } else {
            expiryEnd = appendOwn(ControlRecords.producerExpiry(
                    context.identity().seed(),
                    new ControlRecords.ProducerExpiry(appendedBeforeMillis),
                    context.wallMillis()));
        }
        log.persist(context.outbox());
        advanceCommit();
    }

    @Override
    public void onTick() {
        pending.expire(context.nowMillis());
        proposals.onTick();
        handOff.onTick();
        admission.onTick();
        followers.observe();
        followers.reviewLosses();
        change.surrenderIfLonely();
        change.review();
        advanceCommit();
    }

    /** A follower that has everything was caught up until now, so the idle time must not count as its lag. */
    @Override
    public void afterIdleTime() {
        followers.observe();
    }

    @Override
    public boolean awaitsOutcome() {
        return !proposals.idle() || handOff.underWay();
    }

    /** Computes the commit point from its inputs as they are now, and does what follows from it. */
    private void advanceCommit() {
        ReplicaLog log = context.log();
        long end = CommitRule.committedEnd(
                context.view().holders(),
                proposals.unresolved(),
                context.view().minIsr(),
                beginning.end(),
                followers::endOf);
        log.commit(end, context.leaderEpoch().value(), context.outbox());
        // What is committed may be acknowledged in any mode; the end of this log alone, only by who surely leads.
        pending.reached(log.highWatermark(), context.leased() ? context.ownEnd() : log.highWatermark());
        if (!established && end != CommitRule.NOTHING) {
            established = true;
            context.servesAsLeader();
            announce();
        }
        change.handOffIfReady();
        followers.inform();
    }
}
