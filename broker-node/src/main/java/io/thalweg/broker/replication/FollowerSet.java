package io.thalweg.broker.replication;

import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.broker.replication.message.ResetCause;
import io.thalweg.broker.replication.view.FollowerServing;
import io.thalweg.broker.replication.view.PartitionView;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Holder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The leader's state for each follower during one leader epoch: the acknowledged offset, the next data to send, and the
 * positions last sent.
 */
final class FollowerSet {
    /** Followers are few, and idle partitions many. */
    private static final int FEW = 4;

    private final ReplicaContext context;
    private final EpochBeginning beginning;
    private final Map<BrokerId, FollowerProgress> matched = new HashMap<>(FEW);
    /** Survives a broken stream: a follower that comes and goes does not look fresh. */
    private final Map<BrokerId, CatchUpClock> clocks = new HashMap<>(FEW);

    /** Followers that gave up because their disk is nearly full, at the epoch in which they said so. */
    private final Map<BrokerId, BrokerEpoch> outOfSpace = new HashMap<>(FEW);

    private final TailRequest tail = new TailRequest();
    private final AckMemory memory;
    private final FollowAttempts attempts;
    private final LaneChoice lanes;
    private final long beganMillis;
    /** Derived from {@link #matched} and the view; null after either has changed. */
    private @Nullable FollowerServing serving;

    FollowerSet(ReplicaContext context, EpochBeginning beginning) {
        this.context = context;
        this.beginning = beginning;
        this.memory = new AckMemory(context);
        this.attempts = new FollowAttempts();
        this.lanes = new LaneChoice(context.log(), context.settings());
        this.beganMillis = context.nowMillis();
    }

    /** Handles a message of this leader epoch. */
    void take(PeerStream stream, FollowerMessage message) {
        message.dispatch(new Take(stream));
    }

    long requestedStart() {
        return tail.offset();
    }

    void gone(PeerStream stream) {
        matched.values().removeIf(progress -> progress.stream().equals(stream));
        serving = null;
    }

    /** The matched followers that have handled their newest fault. */
    FollowerServing serving() {
        if (serving == null) {
            Map<BrokerId, Long> starts = new HashMap<>(FEW);
            for (FollowerProgress progress : matched.values()) {
                if (progress.handledFault() >= context.view().fault(progress.broker())) {
                    starts.put(progress.broker(), progress.logStart());
                }
            }
            serving = new FollowerServing(0, starts);
        }
        return serving;
    }

    private void forget(BrokerId follower) {
        matched.remove(follower);
        serving = null;
    }

    /** The acknowledged end of an entry's broker at the entry's epoch, this leader's own included. */
    long endOf(Holder entry) {
        boolean durable = context.countsDurable();
        if (entry.broker().equals(context.identity().broker())) {
            boolean own = entry.epoch().equals(context.identity().brokerEpoch());
            long end = durable ? context.log().durableEnd() : context.log().announcedEnd();
            return own && counts(context.hasAdoptedEpoch()) ? end : CommitRule.NOTHING;
        }
        FollowerProgress progress = matched.get(entry.broker());
        if (progress == null) {
            return CommitRule.NOTHING;
        }
        boolean same = progress.brokerEpoch().equals(entry.epoch());
        boolean handled = progress.handledFault() >= context.view().fault(entry.broker());
        return same && handled ? countedEnd(progress, durable) : CommitRule.NOTHING;
    }

    private long countedEnd(FollowerProgress progress, boolean durable) {
        return counts(progress.adopted()) ? progress.end(durable) : CommitRule.NOTHING;
    }

    private boolean counts(boolean adopted) {
        return adopted || !beginning.byAdoption();
    }

    /** Whether a broker at an epoch counts in this leader's epoch and has everything committed. */
    boolean joinable(Holder candidate) {
        long end = endOf(candidate);
        return end >= beginning.end() && end >= context.log().highWatermark();
    }

    /** Number of entries whose brokers follow in the entry's life, this leader's own included. */
    int following() {
        BrokerId self = context.identity().broker();
        int count = 0;
        for (Holder entry : context.view().holders()) {
            count += entry.broker().equals(self) || follows(entry) ? 1 : 0;
        }
        return count;
    }

    private boolean follows(Holder entry) {
        FollowerProgress progress = matched.get(entry.broker());
        return progress != null && progress.brokerEpoch().equals(entry.epoch());
    }

    /** Whether an entry's broker takes records, as far as it said. */
    boolean hasSpace(Holder entry) {
        return !entry.epoch().equals(outOfSpace.get(entry.broker()));
    }

    /** Number of entries that are in sync and take records. */
    int inSyncWithSpace() {
        int count = 0;
        for (Holder entry : context.view().holders()) {
            count += context.view().electable(entry) && hasSpace(entry) ? 1 : 0;
        }
        return count;
    }

    /** Whether an entry's broker has not had everything for too long, or will not have it. */
    boolean lags(Holder entry) {
        if (!hasSpace(entry)) {
            return true;
        }
        CatchUpClock clock = clocks.get(entry.broker());
        long since = clock == null ? beganMillis : clock.caughtUpMillis();
        return context.nowMillis() - since > context.settings().replicaLagMaxMillis();
    }

    /** Whether a matched follower is not in the committed set at its epoch. */
    boolean anyOutside(PartitionView view) {
        for (FollowerProgress progress : matched.values()) {
            if (!view.holders().contains(new Holder(progress.broker(), progress.brokerEpoch()))) {
                return true;
            }
        }
        return false;
    }

    /** A broker that is no replica any more deletes its log: what it acknowledged must not count if it comes back. */
    void onView() {
        matched.keySet().removeIf(broker -> !mayFollow(broker));
        serving = null;
        reviewLosses();
    }

    private boolean mayFollow(BrokerId broker) {
        PartitionView view = context.view();
        return view.replicas().contains(broker)
                || view.holders().stream().anyMatch(holder -> holder.broker().equals(broker));
    }

    /** Who lost what it had acknowledged must not count. */
    void reviewLosses() {
        memory.review();
    }

    /** Samples who is caught up. */
    void observe() {
        matched.values().forEach(this::observe);
    }

    private void observe(FollowerProgress progress) {
        progress.catchUp()
                .observe(
                        countedEnd(progress, context.countsDurable()),
                        context.log().logEnd(),
                        context.nowMillis());
    }

    /** Sends each follower what it lacks: data if there is any, else the positions if they are new. */
    void inform() {
        ReplicaLog log = context.log();
        for (FollowerProgress progress : matched.values()) {
            if (!progress.moving()) {
                moveIfDue(progress);
            }
            if (progress.moving() || progress.reading()) {
                continue;
            }
            if (progress.nextOffset() < log.logEnd()) {
                progress.readBegan();
                context.outbox()
                        .add(new ReplicaAction.ReadForFollower(
                                progress.stream(), context.leaderEpoch(), progress.nextOffset()));
            } else if (!progress.knows(log.logStart(), log.highWatermark())) {
                progress.told(log.logStart(), log.highWatermark());
                send(
                        progress.stream(),
                        new LeaderMessage.Watermark(context.leaderEpoch(), log.logStart(), log.highWatermark()));
            }
        }
    }

    /** Sends batches that were read for a follower, if it still wants just these. */
    void batchesRead(PeerStream stream, long fromOffset, List<RecordBatch> batches) {
        FollowerProgress progress = current(stream);
        if (progress == null || progress.moving() || !progress.reading() || progress.nextOffset() != fromOffset) {
            return;
        }
        ReplicaLog log = context.log();
        if (batches.isEmpty() || batches.get(0).baseOffset() != fromOffset) {
            progress.readEnded(fromOffset);
            if (fromOffset < log.logStart()) {
                reset(stream);
            }
            return;
        }
        progress.readEnded(batches.get(batches.size() - 1).nextOffset());
        progress.told(log.logStart(), log.highWatermark());
        send(stream, new LeaderMessage.Data(context.leaderEpoch(), log.logStart(), log.highWatermark(), batches));
        inform();
    }

    /** Also while it waits for credit: who gets none falls behind. */
    private void moveIfDue(FollowerProgress progress) {
        Lane lane = lanes.of(progress.stream().lane(), progress.nextOffset());
        if (lane != progress.stream().lane()) {
            progress.moves();
            send(progress.stream(), new LeaderMessage.Move(context.leaderEpoch(), lane));
        }
    }

    private @Nullable FollowerProgress current(PeerStream stream) {
        FollowerProgress progress = matched.get(stream.peer());
        return progress != null && progress.stream().equals(stream) ? progress : null;
    }

    private void reset(PeerStream stream) {
        forget(stream.peer());
        send(stream, LeaderMessage.Reset.of(context.leaderEpoch(), ResetCause.FAULT));
    }

    private void send(PeerStream stream, LeaderMessage message) {
        context.outbox().add(new ReplicaAction.SendToFollower(stream, message));
    }

    /** Messages of one stream. */
    private final class Take implements FollowerMessage.Handler {
        private final PeerStream stream;

        Take(PeerStream stream) {
            this.stream = stream;
        }

        @Override
        public void follow(FollowerMessage.Follow message) {
            if (!attempts.admit(stream, message)) {
                return;
            }
            forget(stream.peer());
            outOfSpace.remove(stream.peer());
            if (!mayFollow(stream.peer())) {
                // One of the two has not heard of a change of the replicas yet.
                send(stream, LeaderMessage.Reset.of(context.leaderEpoch(), ResetCause.WAIT_FOR_IMAGE));
                return;
            }
            memory.followed(stream, message);
            if (tail.delays(context, message)) {
                send(stream, LeaderMessage.Reset.of(context.leaderEpoch(), ResetCause.WAIT_FOR_IMAGE));
                return;
            }
            LeaderMessage answer = onItsLane(new FollowHandshake(context, beginning).answer(message));
            send(stream, answer);
            if (answer instanceof LeaderMessage.Matched told) {
                CatchUpClock clock = clocks.computeIfAbsent(
                        stream.peer(),
                        unused -> new CatchUpClock(beganMillis, context.log().logEnd()));
                FollowerProgress progress = new FollowerProgress(stream, message, clock);
                progress.told(told.logStart(), told.highWatermark());
                matched.put(stream.peer(), progress);
                serving = null;
            }
        }

        /** Data goes out on the lane that fits the distance, and whoever begins anew is far by definition. */
        private LeaderMessage onItsLane(LeaderMessage answer) {
            Lane lane = stream.lane();
            if (answer instanceof LeaderMessage.Matched told) {
                lane = lanes.of(stream.lane(), told.fromOffset());
            } else if (answer instanceof LeaderMessage.Reset reset && reset.cause() == ResetCause.BELOW_LOG_START) {
                lane = Lane.BULK;
            }
            return lane == stream.lane() ? answer : new LeaderMessage.Move(context.leaderEpoch(), lane);
        }

        @Override
        public void ack(FollowerMessage.Ack message) {
            FollowerProgress progress = current(stream);
            if (progress == null) {
                return;
            }
            OptionalLong chain = context.log().recentChainAt(message.logEnd());
            boolean sameChain = message.chain() == FollowerMessage.Ack.NO_CHAIN
                    || chain.isEmpty()
                    || chain.getAsLong() == message.chain();
            if (!sameChain || !progress.acknowledge(message)) {
                reset(stream);
                return;
            }
            memory.acknowledged(stream.peer(), progress.durableEnd());
            observe(progress);
        }

        @Override
        public void askRows(FollowerMessage.AskRows message) {
            send(stream, new FollowHandshake(context, beginning).answer(message));
        }

        @Override
        public void unfollow(FollowerMessage.Unfollow message) {
            if (current(stream) != null) {
                forget(stream.peer());
                if (message.noRoom()) {
                    outOfSpace.put(stream.peer(), stream.peerEpoch());
                }
            }
        }
    }
}
