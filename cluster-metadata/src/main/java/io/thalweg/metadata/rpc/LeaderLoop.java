package io.thalweg.metadata.rpc;

import io.thalweg.metadata.controller.BrokerSession;
import io.thalweg.metadata.controller.LeaderListener;
import io.thalweg.metadata.controller.LeaseExtensions;
import io.thalweg.metadata.controller.Predecessor;
import io.thalweg.metadata.controller.TermStart;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.quorum.Leadership;
import io.thalweg.metadata.quorum.MetadataQuorum;
import io.thalweg.metadata.quorum.PortProbe;
import io.thalweg.metadata.quorum.VoterGroup;
import io.thalweg.metadata.quorum.VoterPosition;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.OpenSession;
import io.thalweg.proto.v1.SessionRequest;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Begins and ends terms of leadership, and hands everything that happens to the current one, all on one thread. Public
 * methods may be called from any thread and never block, but for {@link #close}.
 */
public final class LeaderLoop implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(LeaderLoop.class);
    private static final long PERIOD_MILLIS = 25;
    private static final long OBSERVERS_WAIT_MILLIS = 1_000;
    private static final long TRANSFER_INTERVAL_MILLIS = 10_000;

    private final LeaderSettings settings;
    private final MetadataQuorum quorum;
    private final VoterGroup group;
    private final PortProbe probe;
    private final LeaderListener listener;
    private final LeaderThread thread = new LeaderThread();
    private final AtomicBoolean woken = new AtomicBoolean();
    private final Predecessor predecessor;
    private @Nullable LeaderTerm current;
    private @Nullable Future<?> nextStep;
    private boolean following;
    private long nextTransferMillis = Long.MIN_VALUE;

    /** Starts its thread. */
    public LeaderLoop(
            LeaderSettings settings,
            MetadataQuorum quorum,
            VoterGroup group,
            PortProbe probe,
            LeaderListener listener) {
        this.settings = settings;
        this.quorum = quorum;
        this.group = group;
        this.probe = probe;
        this.listener = listener;
        this.predecessor = new Predecessor(settings.electionTimeout().toMillis());
        quorum.applied().onChange(this::wake);
        thread.after(PERIOD_MILLIS, this::step);
    }

    /** Something was applied, or the leadership changed. */
    public void wake() {
        if (woken.compareAndSet(false, true)) {
            thread.execute(() -> {
                woken.set(false);
                step();
            });
        }
    }

    /** Repeats a short task on the loop's thread until the close, whether or not this voter leads. */
    public void repeat(long periodMillis, Runnable task) {
        thread.after(periodMillis, () -> {
            repeat(periodMillis, task);
            task.run();
        });
    }

    void receive(SessionStream stream, SessionRequest request) {
        thread.execute(() -> {
            if (stream.ended()) {
                return;
            }
            LeaderTerm term = refreshed();
            if (term == null) {
                stream.fail(StatusMapper.notLeader(otherLeader()));
                return;
            }
            switch (request.getRequestCase()) {
                case OPEN -> open(term, stream, request.getOpen());
                case BEAT -> term.heartbeat(stream, request.getBeat());
                case EVIDENCE -> term.evidence(stream, request.getEvidence());
                case REQUEST_NOT_SET -> stream.fail(StatusMapper.invalid("an empty session request"));
            }
        });
    }

    void gone(SessionStream stream, boolean farewell) {
        thread.execute(() -> {
            LeaderTerm term = current;
            if (term == null) {
                stream.gone(farewell);
            } else {
                term.gone(stream, farewell);
            }
        });
    }

    void pump(SessionStream stream) {
        thread.execute(stream::pump);
    }

    /**
     * Runs {@code done} on the loop's thread: see {@link LeaderTerm#whenServed}; at once if this voter does not lead.
     */
    void whenServed(long index, Set<BrokerId> brokers, Runnable done) {
        thread.execute(() -> {
            LeaderTerm term = current;
            if (term == null) {
                done.run();
            } else {
                term.whenServed(index, brokers, done);
            }
        });
    }

    /** Adds the brokers that do not vote. Leaves them out if the loop is stalled or closed. */
    CompletableFuture<DescribeVotersResponse> withObservers(DescribeVotersResponse voters) {
        return CompletableFuture.supplyAsync(() -> addObservers(voters), thread)
                .completeOnTimeout(voters, OBSERVERS_WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }

    private DescribeVotersResponse addObservers(DescribeVotersResponse voters) {
        LeaderTerm term = current;
        if (term == null) {
            return voters;
        }
        ClusterImage image = quorum.applied().image();
        DescribeVotersResponse.Builder all = voters.toBuilder();
        // Raft's own entries follow the last command, and brokers do not receive them.
        long lastCommand = Math.min(image.index(), voters.getCommitIndex());
        for (BrokerSession session : term.sessions()) {
            BrokerId id = session.broker().id();
            if (image.broker(id) != null
                    && voters.getVotersList().stream().noneMatch(voter -> voter.getBrokerId() == id.value())) {
                all.addObserversBuilder()
                        .setBrokerId(id.value())
                        .setAppliedIndex(
                                session.imageIndex() < lastCommand ? session.imageIndex() : voters.getCommitIndex())
                        .setSilentMillis(settings.monotonicMillis().getAsLong() - session.heardMillis());
            }
        }
        return all.build();
    }

    private void open(LeaderTerm term, SessionStream stream, OpenSession request) {
        String expected = settings.clusterId().toString();
        if (!request.getClusterId().equals(expected)) {
            stream.fail(StatusMapper.wrongCluster(expected, request.getClusterId()));
        } else if (!stream.beginOpening()) {
            stream.fail(StatusMapper.invalid("a second open in one session"));
        } else {
            term.open(stream, request);
        }
    }

    private void step() {
        try {
            runTerm();
        } finally {
            if (nextStep != null) {
                nextStep.cancel(false);
            }
            // A follower only notes when it last heard the leader. Winning an election wakes it.
            long delayMillis = following ? predecessor.intervalMillis() : PERIOD_MILLIS;
            nextStep = thread.after(delayMillis, this::step);
        }
    }

    private void runTerm() {
        LeaderTerm term = refreshed();
        if (term != null) {
            term.observeVoters(group.positions());
            term.run();
            term.pump();
            transferIfCutOff(term);
        }
    }

    private void transferIfCutOff(LeaderTerm term) {
        long nowMillis = settings.monotonicMillis().getAsLong();
        if (nowMillis < nextTransferMillis || !term.isCutOff()) {
            return;
        }
        nextTransferMillis = nowMillis + TRANSFER_INTERVAL_MILLIS;
        group.positions().stream()
                .filter(position -> position.peer().brokerId() != settings.self())
                .min(Comparator.comparingLong(VoterPosition::silentMillis))
                .map(VoterPosition::peer)
                .ifPresent(successor -> {
                    LOG.warn(
                            "Most voters have no session with this broker: transferring the metadata leadership to"
                                    + " broker {}. Check that they can reach this broker's peer port",
                            successor.brokerId());
                    group.transferLeadership(successor);
                });
    }

    /** The term that runs now, begun or ended as the quorum says; null when this voter does not lead. */
    private @Nullable LeaderTerm refreshed() {
        Leadership now = quorum.leadership();
        long nowMillis = settings.monotonicMillis().getAsLong();
        predecessor.look(now, nowMillis);
        Voter leader = now.leader();
        // Near the election timeout, a leader that resumes and hands over must not go unnoticed.
        boolean overdue =
                now.silentMillis() != Leadership.FOLLOWS_NONE && now.silentMillis() > 2 * predecessor.intervalMillis();
        following = !overdue && !now.leading() && (leader == null || leader.id() != settings.self());
        LeaderTerm term = current;
        if (term != null && (!now.leading() || now.term() != term.term())) {
            LOG.info("This voter's term {} as metadata leader has ended", term.term());
            term.end(StatusMapper.notLeader(otherLeader()));
            current = null;
            term = null;
        }
        if (term == null && now.leading()) {
            LOG.info("This voter is the metadata leader in term {}", now.term());
            long since = predecessor.silentSince(nowMillis);
            var start = new TermStart(
                    settings.self(),
                    predecessor.takeBroker(),
                    nowMillis,
                    since,
                    quorum.applied().image().index(),
                    LeaseExtensions.inheritedFrom(quorum.applied(), settings.supervision()));
            term = new LeaderTerm(now.term(), settings, quorum, thread, probe, listener, start);
            current = term;
        }
        return term;
    }

    private @Nullable Voter otherLeader() {
        Voter leader = quorum.leadership().leader();
        return leader == null || leader.id() == settings.self() ? null : leader;
    }

    /** Ends all sessions and the thread. */
    @Override
    public void close() {
        thread.execute(() -> {
            LeaderTerm term = current;
            if (term != null) {
                term.end(StatusMapper.notLeader(otherLeader()));
                current = null;
            }
        });
        thread.close();
    }
}
