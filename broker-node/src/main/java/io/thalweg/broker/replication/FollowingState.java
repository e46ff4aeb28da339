package io.thalweg.broker.replication;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaRole;
import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.replication.message.LeaderMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.metadata.model.BrokerId;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Knows its leader and asks to follow it: waits for a stream, then for the answer to its Follow. One Follow is under
 * way at a time, so the first answer belongs to it; data and watermarks mean nothing here (rule R3). A Follow without
 * an answer is given up with its stream: perhaps it went into one that was broken already. It begins on the hot lane;
 * the leader says if it belongs on the bulk one.
 */
final class FollowingState implements ReplicaState, LeaderMessage.Handler {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long WHEN_THERE_IS_SPACE = Long.MAX_VALUE - 1;
    /** Timeout of a Follow without an answer, as a multiple of {@code retryMillis}. */
    private static final int ANSWER_FACTOR = 30;

    private final ReplicaContext context;
    private final BrokerId leader;
    private Lane lane;
    private @Nullable PeerStream stream;
    private long toldFault;
    private @Nullable TableCopy copy;
    private boolean rewinding;
    private long followAtMillis = NEVER;
    private long answerByMillis = NEVER;

    FollowingState(ReplicaContext context, BrokerId leader) {
        this(context, leader, Lane.HOT);
    }

    /** Begins on this lane. */
    FollowingState(ReplicaContext context, BrokerId leader, Lane lane) {
        this.context = context;
        this.leader = leader;
        this.lane = lane;
    }

    /** Begins on a stream that is live, with a pause before the Follow. */
    FollowingState(ReplicaContext context, BrokerId leader, PeerStream stream) {
        this(context, leader, stream.lane());
        this.stream = stream;
        this.followAtMillis = context.nowMillis() + context.settings().retryMillis();
    }

    /** Begins on a stream that is live, with a Follow when the disk has room. */
    static FollowingState waitingForSpace(ReplicaContext context, BrokerId leader, PeerStream stream) {
        FollowingState state = new FollowingState(context, leader, stream);
        state.followAtMillis = WHEN_THERE_IS_SPACE;
        return state;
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
    public void enter() {
        announce();
        if (stream == null) {
            context.outbox().add(new ReplicaAction.RequestLink(leader, lane));
        }
    }

    @Override
    public void onLeaderConnected(PeerStream connected) {
        boolean wanted = connected.peer().equals(leader) && connected.lane() == lane;
        if (wanted && (stream == null || connected.number() > stream.number())) {
            stream = connected;
            follow();
        }
    }

    @Override
    public void onLeaderGone(PeerStream gone) {
        if (gone.equals(stream)) {
            askForLink();
        }
    }

    private void askForLink() {
        stream = null;
        followAtMillis = NEVER;
        answerByMillis = NEVER;
        context.outbox().add(new ReplicaAction.RequestLink(leader, lane));
    }

    @Override
    public void onTick() {
        boolean room = followAtMillis == WHEN_THERE_IS_SPACE && context.diskSpace();
        if (room || context.nowMillis() >= followAtMillis) {
            follow();
        } else if (context.nowMillis() >= answerByMillis) {
            askForLink();
        }
    }

    @Override
    public void onLeaderMessage(PeerStream from, LeaderMessage message) {
        boolean current = context.speaksOfNow(message.leaderEpoch());
        boolean asked = followAtMillis == NEVER && !context.recoveredCuts().copying();
        if (from.equals(stream) && current && asked) {
            message.dispatch(this);
        }
    }

    private void follow() {
        PeerStream link = stream;
        if (link == null || context.recoveredCuts().copying()) {
            return;
        }
        copy = null;
        rewinding = false;
        context.log().producers().dropStaged();
        followAtMillis = NEVER;
        context.handleFault();
        toldFault = context.handledFault();
        awaitAnswer();
        ReplicaLog log = context.log();
        context.outbox()
                .add(new ReplicaAction.SendToLeader(
                        link,
                        new FollowerMessage.Follow(
                                context.leaderEpoch(),
                                log.logStart(),
                                log.highWatermark(),
                                log.logEnd(),
                                log.durableEnd(),
                                log.epochs().lastEpoch(),
                                log.chain(),
                                toldFault,
                                context.nextFollow())));
    }

    @Override
    public void matched(LeaderMessage.Matched message) {
        if (message.fromOffset() != context.log().logEnd() || stream == null || context.hasUnhandledFault()) {
            retryLater();
        } else if (!context.recoveredCuts().mayAdoptStart(message.logStart())) {
            waitForCopy();
        } else if (context.recoveredCuts().startsTooLate(message.logStart())
                || context.recoveredCuts().tablesMayDiffer(message.logStart())) {
            beginAnew();
        } else if (context.recoveredCuts().producersAhead()) {
            long kept = Math.min(context.log().highWatermark(), message.highWatermark());
            if (isPlace(kept)) {
                rewind(kept, message.logStart());
            } else {
                beginAnew();
            }
        } else {
            MatchedState matched = new MatchedState(context, leader, stream, message.startOffset());
            context.become(matched);
            matched.positions(message.logStart(), message.highWatermark());
        }
    }

    @Override
    public void diverged(LeaderMessage.Diverged message) {
        ReplicaLog log = context.log();
        long cut = TruncationPoint.of(log, message);
        OptionalLong epochBelowStart =
                cut > log.logStart() || context.recoveredCuts().mayCutBelowWatermark()
                        ? OptionalLong.empty()
                        : TruncationPoint.epochBelowStart(log, message);
        if (epochBelowStart.isPresent()) {
            truncateToStart(epochBelowStart.getAsLong());
        } else if (cut == log.logEnd() && log.epochs().endsWithEmptyEpoch(cut)) {
            // The log began again here, in an epoch that this leader lacks. Without it the leader sends a new Reset.
            log.truncate(cut, context.outbox());
            follow();
        } else if (cut >= log.logEnd()) {
            retryLater();
        } else if (cut < log.highWatermark()) {
            cutBelowWatermark(cut, message);
        } else if (!context.recoveredCuts().mayCut(cut)) {
            waitForCopy();
        } else {
            log.truncate(cut, context.outbox());
            follow();
        }
    }

    private void truncateToStart(long epochBelowStart) {
        if (context.recoveredCuts().mayCut(context.log().logStart())) {
            context.log().truncateToStart(epochBelowStart, context.outbox());
            follow();
        } else {
            waitForCopy();
        }
    }

    /**
     * Cuts the log below this replica's high watermark: at {@code cut}, or at the leader's high watermark if that is
     * lower. Takes over the leader's producer rows, which cover everything below the leader's high watermark. If this
     * log has no batch boundary there, or the topic is internal or compacted (its other derived state cannot go back),
     * drops the log and copies it anew.
     */
    private void cutBelowWatermark(long cut, LeaderMessage.Diverged message) {
        ReplicaLog log = context.log();
        if (!context.recoveredCuts().mayCutBelowWatermark()) {
            stopBelowWatermark("requests truncation at " + cut);
            return;
        }
        long kept = Math.min(cut, message.highWatermark());
        boolean keeps = isPlace(kept);
        if (!context.recoveredCuts().mayCut(keeps ? kept : log.logStart())) {
            waitForCopy();
        } else if (keeps) {
            rewind(kept, message.logStart());
        } else {
            beginAnew();
        }
    }

    private boolean isPlace(long offset) {
        ReplicaLog log = context.log();
        return offset >= log.logStart()
                && log.chainAt(offset).isPresent()
                && !context.view().internal()
                && !context.view().compacted();
    }

    /** Asks for the leader's producer rows, to cut here when they are there. */
    private void rewind(long kept, long leaderLogStart) {
        TableCopy begun = new TableCopy(leaderLogStart, rows -> context.log().rewind(kept, rows, context.outbox()));
        copy = begun;
        rewinding = true;
        context.log().producers().dropStaged();
        ask(begun);
    }

    private void beginAnew() {
        if (context.replacement().isReady()) {
            context.replacement().beginAgain(() -> context.log().forget(context.outbox()));
            follow();
        } else {
            retryLater();
        }
    }

    private void stopBelowWatermark(String what) {
        context.stop("leader epoch " + context.leaderEpoch() + " " + what + ", below the high watermark "
                + context.log().highWatermark() + " that was learned in epoch "
                + context.log().watermarkEpoch() + "; no later recovery explains it");
    }

    /** Waits while the batches to be cut are copied to quarantine. {@link #onQuarantined} then sends a new Follow. */
    private void waitForCopy() {
        copy = null;
        followAtMillis = NEVER;
        answerByMillis = NEVER;
    }

    @Override
    public void onQuarantined() {
        follow();
    }

    @Override
    public void onQuarantineFailed(String cause) {
        context.stop(cause);
    }

    @Override
    public void reset(LeaderMessage.Reset message) {
        switch (message.cause()) {
            case BELOW_LOG_START -> startAnew(message.logStart(), message.epochAtStart(), message.producerRows());
            case NOT_LEADER, OLD_EPOCH, WAIT_FOR_IMAGE, FAULT -> retryLater();
        }
    }

    @Override
    public void move(LeaderMessage.Move message) {
        lane = message.lane();
        askForLink();
    }

    private void startAnew(long logStart, @Nullable EpochOffset epochAtStart, ProducerRows producerRows) {
        ReplicaLog log = context.log();
        TableCopy running = copy;
        if (rewinding && running != null && running.moveTo(logStart)) {
            ask(running);
        } else if (rewinding || epochAtStart == null || !context.replacement().isReady()) {
            retryLater();
        } else if (log.highWatermark() > logStart && !context.recoveredCuts().mayCutBelowWatermark()) {
            stopBelowWatermark("begins at " + logStart);
        } else if (!context.recoveredCuts().mayCut(log.logStart())) {
            waitForCopy();
        } else {
            long epoch = context.leaderEpoch().value();
            Consumer<List<byte[]>> installation = rows -> context.replacement()
                    .beginAgain(() -> context.log().reset(logStart, epochAtStart, epoch, rows, context.outbox()));
            if (running != null && running.moveTo(logStart)) {
                running.installWith(installation);
                ask(running);
            } else {
                log.producers().dropStaged();
                copy = new TableCopy(logStart, installation);
                take(copy, producerRows);
            }
        }
    }

    @Override
    public void table(LeaderMessage.Table message) {
        TableCopy begun = copy;
        if (begun != null && begun.expects(message.logStart(), message.producerRows())) {
            take(begun, message.producerRows());
        }
    }

    /** Asks for the next rows, or drops the log and begins anew with all of them. */
    private void take(TableCopy begun, ProducerRows rows) {
        boolean changesLog = !rewinding && context.replacement().wouldSetAside();
        if (changesLog && begun.isStaged()) {
            // The topic has become compacted, so the rows are staged in the wrong log.
            follow();
        } else if (begun.add(rows)) {
            begun.install();
            context.recoveredCuts().rowsTaken();
            follow();
        } else if (begun.fitsInMemory(context.log())) {
            ask(begun);
        } else if (begun.needsDiskSpace() && !context.diskSpace()) {
            context.log().producers().dropStaged();
            copy = null;
            answerByMillis = NEVER;
            followAtMillis = WHEN_THERE_IS_SPACE;
        } else {
            if (changesLog) {
                // Rows are staged in the log that will use them. The replica can still lead with the previous log.
                context.replacement().beginAgain(() -> {});
            }
            begun.stage(context.log(), context.outbox());
            ask(begun);
        }
    }

    private void ask(TableCopy begun) {
        PeerStream link = stream;
        if (link != null) {
            awaitAnswer();
            context.outbox()
                    .add(new ReplicaAction.SendToLeader(
                            link, new FollowerMessage.AskRows(context.leaderEpoch(), begun.logStart(), begun.next())));
        }
    }

    private void awaitAnswer() {
        answerByMillis =
                context.nowMillis() + ANSWER_FACTOR * context.settings().retryMillis();
    }

    /** Means nothing before the leader has matched the logs (rule R3). */
    @Override
    public void data(LeaderMessage.Data message) {}

    /** Means nothing before the leader has matched the logs (rule R3). */
    @Override
    public void watermark(LeaderMessage.Watermark message) {}

    private void retryLater() {
        answerByMillis = NEVER;
        followAtMillis = context.nowMillis() + context.settings().retryMillis();
    }
}
