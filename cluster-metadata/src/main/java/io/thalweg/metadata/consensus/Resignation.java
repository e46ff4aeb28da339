package io.thalweg.metadata.consensus;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.VoterPeer;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives up the leadership if this voter's disk is sick or its broker is degraded. Ratis commits nothing beyond the
 * leader's own flush, but keeps sending heartbeats, so the followers would never replace such a leader. Thread-safe.
 *
 * <p>Neither a transfer nor stepping down writes to the disk. The successor's vote request does, and then holds the
 * lock of the Raft server until the disk recovers. This class therefore has its own thread.
 */
final class Resignation implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Resignation.class);

    /** The leader rejects commands during a transfer, so a degraded leader rarely repeats one. */
    private static final long TRANSFER_INTERVAL_MILLIS = 10_000;

    private final RaftServer.Division division;
    private final Membership membership;
    private final Proposals proposals;
    private final ConsensusSettings settings;
    private final ElectionSlack slack;
    private final Supplier<ClusterImage> image;
    private final Runnable onResigned;
    private final LongSupplier nowMillis;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread thread = new Thread(task, "metadata-resign");
        thread.setDaemon(true);
        return thread;
    });
    private final AtomicBoolean running = new AtomicBoolean();
    private volatile long resignedTerm = -1;

    // Confined to the timer's thread:
    private long term = -1;
    private FlushComparison flushes = new FlushComparison(0);
    private long nextTransferMillis = Long.MIN_VALUE;
    private long stepDownMillis;

    Resignation(
            RaftServer.Division division,
            Membership membership,
            Proposals proposals,
            ConsensusSettings settings,
            ElectionSlack slack,
            Supplier<ClusterImage> image,
            Runnable onResigned,
            LongSupplier nowMillis) {
        this.division = division;
        this.membership = membership;
        this.proposals = proposals;
        this.settings = settings;
        this.slack = slack;
        this.image = image;
        this.onResigned = onResigned;
        this.nowMillis = nowMillis;
    }

    /** Starts the checks, unless they are running. They end when this voter does not lead. */
    void start() {
        if (running.compareAndSet(false, true)) {
            scheduleCheck();
        }
    }

    private void scheduleCheck() {
        try {
            timer.schedule(this::check, FlushComparison.PERIOD_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed: skipping the health check");
        }
    }

    /** Whether this voter has resigned in the term, even if Ratis still regards it as the leader. */
    boolean resignedIn(long currentTerm) {
        return resignedTerm == currentTerm;
    }

    private void check() {
        DivisionInfo info = division.getInfo();
        long currentTerm = info.getCurrentTerm();
        if (!info.isLeader() || !info.isAlive() || timer.isShutdown()) {
            running.set(false);
            return;
        }
        if (term != currentTerm) {
            term = currentTerm;
            flushes = new FlushComparison(settings.timing().electionMin().toMillis());
        }
        try {
            long now = nowMillis.getAsLong();
            if (!resignedIn(term)) {
                checkHealth(now);
            } else if (now >= stepDownMillis) {
                stepDownMillis = now + ServerEnd.TRANSFER_TIMEOUT_MILLIS;
                proposals.stepDown(ServerEnd.TRANSFER_TIMEOUT_MILLIS);
            }
        } catch (IOException | RuntimeException e) {
            if (info.isLeader() && info.isAlive()) {
                LOG.warn("Could not check the health of the metadata leader; retrying at the next interval", e);
            }
        }
        scheduleCheck();
    }

    private void checkHealth(long now) throws IOException {
        RaftLog log = division.getRaftLog();
        long appended = log.getNextIndex() - 1;
        Broker own = image.get().broker(new BrokerId(settings.self()));
        if (log.getFlushIndex() >= appended && (own == null || !own.degraded())) {
            // No follower can be ahead of this disk, and their positions are costly to collect.
            flushes.observe(appended, appended, appended, now);
            return;
        }
        long committed = log.getLastCommittedIndex();
        Successors successors =
                membership.successors(settings.timing().electionMax().toMillis());
        flushes.allowFor(slack.millis());
        switch (flushes.observe(appended, log.getFlushIndex(), successors.majorityIndex(), now)) {
            case PROBE -> proposals.submit(new Command.Barrier());
            case RESIGN -> resign(successors.ofSlowLeader(image.get()).orElseThrow(), now);
            case WAIT -> transferIfDegraded(successors, committed, now);
        }
    }

    private void resign(VoterPeer successor, long now) throws IOException {
        resignedTerm = term;
        // The transfer fails during a change of voters, or if the successor has just failed.
        stepDownMillis = now + settings.timing().electionMin().toMillis();
        onResigned.run();
        transferTo(successor);
        LOG.warn(
                "The metadata leader of term {} resigns in favor of broker {}: its disk is stalled or far slower than"
                        + " those of the other voters. Check the disk of {}.",
                term,
                successor.brokerId(),
                settings.directory());
    }

    private void transferIfDegraded(Successors successors, long committed, long now) throws IOException {
        if (now < nextTransferMillis || !division.getInfo().isLeaderReady()) {
            return;
        }
        Optional<VoterPeer> successor =
                successors.ofDegradedLeader(image.get(), new BrokerId(settings.self()), committed);
        if (successor.isPresent()) {
            nextTransferMillis = now + TRANSFER_INTERVAL_MILLIS;
            transferTo(successor.get());
            LOG.info(
                    "This broker is degraded: transferring the metadata leadership to broker {}",
                    successor.get().brokerId());
        }
    }

    private void transferTo(VoterPeer successor) throws IOException {
        proposals.transferLeadership(RaftPeerId.valueOf(successor.peerId()), ServerEnd.TRANSFER_TIMEOUT_MILLIS);
    }

    @Override
    public void close() {
        timer.shutdown();
    }
}
