package io.thalweg.broker.replication;

import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.replication.view.FollowerServing;
import io.thalweg.metadata.model.BrokerId;
import java.util.Map;

/**
 * The state of a follower whose log is a prefix of the leader's log. The follower appends the leader's batches,
 * advances its high watermark and log start to the positions that the leader sends, and acknowledges each advance of
 * its log end as the durability mode counts it. It adopts the leader's epoch when its log reaches the start offset.
 */
final class MatchedState implements ReplicaState, LeaderMessage.Handler {
    private final ReplicaContext context;
    private final BrokerId leader;
    private final PeerStream stream;
    /** As in {@link LeaderMessage.Matched}. */
    private final long startOffset;

    private boolean countsDurable;
    private long ackedEnd;
    private boolean ackedAdoption;
    /** When the last batch arrived, or this state began, on the monotonic clock. */
    private long lastDataMillis;
    /** Begins when the log first has everything that the leader reports as committed. */
    private FollowerServing serving = FollowerServing.NONE;

    MatchedState(ReplicaContext context, BrokerId leader, PeerStream stream, long startOffset) {
        this.context = context;
        this.leader = leader;
        this.stream = stream;
        this.startOffset = startOffset;
        this.lastDataMillis = context.nowMillis();
        this.countsDurable = context.countsDurable();
    }

    @Override
    public ReplicaRole role() {
        return ReplicaRole.FOLLOWER;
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
        return serving;
    }

    @Override
    public void enter() {
        announce();
        adoptIfDue();
        onOwnEnd();
    }

    private void adoptIfDue() {
        boolean reached = context.log().logEnd() >= startOffset;
        if (startOffset != LeaderMessage.Matched.NO_ADOPTION && reached) {
            context.adoptEpoch();
        }
    }

    @Override
    public void onView() {
        if (context.hasUnhandledFault()) {
            askAgain();
            return;
        }
        if (countsDurable != context.countsDurable()) {
            countsDurable = context.countsDurable();
            ackedEnd = 0;
            onOwnEnd();
        }
    }

    @Override
    public void onDamage(String cause) {
        unfollow();
        context.become(new DamagedState(context, cause));
    }

    @Override
    public void onOwnEnd() {
        boolean adopted = context.hasAdoptedEpoch();
        if (context.ownEnd() > ackedEnd || adopted != ackedAdoption) {
            ackedEnd = context.ownEnd();
            ackedAdoption = adopted;
            ReplicaLog log = context.log();
            long chain = log.recentChainAt(log.announcedEnd()).orElse(FollowerMessage.Ack.NO_CHAIN);
            var ack = new FollowerMessage.Ack(
                    context.leaderEpoch(), log.announcedEnd(), log.durableEnd(), chain, adopted);
            context.outbox().add(new ReplicaAction.SendToLeader(stream, ack));
        }
    }

    /**
     * The append times are those of the leader's clock. If that clock is behind this broker's, the follower waits
     * longer by the difference, so it never forgets a producer that the leader considers active.
     */
    @Override
    public void onProducerExpiry(long appendedBeforeMillis) {
        ReplicaLog log = context.log();
        long leaderMillis = log.lastAppendTimeMillis() + context.nowMillis() - lastDataMillis;
        long before = appendedBeforeMillis - Math.max(0, context.wallMillis() - leaderMillis);
        if (startOffset != LeaderMessage.Matched.NO_ADOPTION && log.producers().hasOlderThan(before)) {
            log.producers().expire(before);
            log.persist(context.outbox());
        }
    }

    @Override
    public void onLeaderConnected(PeerStream connected) {
        boolean newer = connected.lane() == stream.lane() && connected.number() > stream.number();
        if (connected.peer().equals(leader) && newer) {
            FollowingState following = new FollowingState(context, leader, stream.lane());
            context.become(following);
            following.onLeaderConnected(connected);
        }
    }

    @Override
    public void onLeaderGone(PeerStream gone) {
        if (gone.equals(stream)) {
            context.become(new FollowingState(context, leader, stream.lane()));
        }
    }

    @Override
    public void onLeaderMessage(PeerStream from, LeaderMessage message) {
        boolean current = context.speaksOfNow(message.leaderEpoch());
        if (from.equals(stream) && current) {
            message.dispatch(this);
        }
    }

    /** The leader's positions; never above what this log has. */
    void positions(long logStart, long highWatermark) {
        ReplicaLog log = context.log();
        log.commit(Math.min(highWatermark, log.logEnd()), context.leaderEpoch().value(), context.outbox());
        boolean caughtUp = log.logEnd() >= highWatermark;
        if (caughtUp) {
            context.replacement().completed();
        }
        if (caughtUp && !serving.serves()) {
            serving = new FollowerServing(context.lastFollow(), Map.of());
        }
        // What lies below the start of a compacted or internal log goes only when its copy further on is here.
        boolean mayStart =
                caughtUp || !(context.view().compacted() || context.view().internal() || log.isIncomplete());
        if (mayStart && log.startAt(logStart)) {
            // The aborts below the start are forgotten next, so a crash must not bring their batches back.
            log.persist(context.outbox());
        }
    }

    /** Stores all batches or none (rule R4). */
    @Override
    public void data(LeaderMessage.Data message) {
        if (!continuesLog(message)) {
            askAgain();
        } else if (!context.diskSpace() && message.batches().stream().anyMatch(MatchedState::needsSpace)) {
            waitForSpace();
        } else {
            append(message);
        }
    }

    private static boolean needsSpace(RecordBatch batch) {
        return !batch.isControl() || CompactionRecords.isWithheld(batch);
    }

    /** Whether the batches follow the log end without a gap, in epochs that never fall nor exceed the leader's. */
    private boolean continuesLog(LeaderMessage.Data message) {
        long end = context.log().logEnd();
        long epoch = context.log().epochs().lastEpoch();
        for (RecordBatch batch : message.batches()) {
            if (batch.baseOffset() != end
                    || batch.nextOffset() <= end
                    || batch.leaderEpoch() < epoch
                    || batch.leaderEpoch() > message.leaderEpoch().value()) {
                return false;
            }
            end = batch.nextOffset();
            epoch = batch.leaderEpoch();
        }
        return true;
    }

    private void append(LeaderMessage.Data message) {
        for (RecordBatch batch : message.batches()) {
            context.beforeAppend();
            context.log().append(batch, context.outbox());
        }
        adoptIfDue();
        positions(message.logStart(), message.highWatermark());
        if (!message.batches().isEmpty()) {
            lastDataMillis = context.nowMillis();
            context.afterAppend();
        }
        if (context.log().isIncomplete() && message.batches().stream().anyMatch(MatchedState::closesCleaning)) {
            context.replacement().completed();
        }
    }

    private static boolean closesCleaning(RecordBatch batch) {
        return CompactionRecords.content(batch, CompactionRecords.Kind.CLEAN_SECTION) != null;
    }

    @Override
    public void watermark(LeaderMessage.Watermark message) {
        positions(message.logStart(), message.highWatermark());
    }

    @Override
    public void reset(LeaderMessage.Reset message) {
        askAgain();
    }

    @Override
    public void table(LeaderMessage.Table message) {
        askAgain();
    }

    @Override
    public void matched(LeaderMessage.Matched message) {
        askAgain();
    }

    @Override
    public void diverged(LeaderMessage.Diverged message) {
        askAgain();
    }

    /** Everything that the leader sent here was taken; it goes on from the log end on the other lane. */
    @Override
    public void move(LeaderMessage.Move message) {
        context.become(new FollowingState(context, leader, message.lane()));
    }

    /** The leader goes on without this replica. Its own control records, which are few and small, are still taken. */
    private void waitForSpace() {
        context.replacement().needsSpace();
        context.outbox()
                .add(new ReplicaAction.SendToLeader(stream, new FollowerMessage.Unfollow(context.leaderEpoch(), true)));
        context.become(FollowingState.waitingForSpace(context, leader, stream));
    }

    /** Something does not fit: store nothing, and begin with a new Follow in a moment. */
    private void askAgain() {
        unfollow();
        context.become(new FollowingState(context, leader, stream));
    }

    private void unfollow() {
        context.outbox()
                .add(new ReplicaAction.SendToLeader(stream, new FollowerMessage.Unfollow(context.leaderEpoch())));
    }
}
