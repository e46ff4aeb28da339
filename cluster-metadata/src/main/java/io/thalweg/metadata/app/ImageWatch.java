package io.thalweg.metadata.app;

import io.thalweg.metadata.consensus.RaftVoter;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.VoterPeer;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.metadata.quorum.DigestVote;
import io.thalweg.metadata.quorum.FatalListener;
import io.thalweg.metadata.quorum.ImageCheck;
import io.thalweg.metadata.quorum.ImageStanding;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an {@link ImageCheck} regularly on its own thread, and acts on the result.
 *
 * <ul>
 *   <li>A confirmed digest is passed on. A leader logs only such digests, because a voter stands back at a logged
 *       digest that differs from its own.
 *   <li>An outvoted voter abandons its Raft directory and halts. After a restart, it rejoins with the leader's image.
 *   <li>Without a majority, {@link ImageStanding} decides. A voter that halts then keeps its directory.
 * </ul>
 */
final class ImageWatch implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ImageWatch.class);
    private static final long CONFIRMED_PAUSE_MILLIS = 5_000;
    private static final long PAUSE_MILLIS = 500;
    private static final long CLOSE_TIMEOUT_SECONDS = 10;

    private final RaftVoter voter;
    private final ImageCheck.Peers peers;
    private final FatalListener fatal;
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor(task -> {
        Thread checker = new Thread(task, "metadata-check");
        checker.setDaemon(true);
        return checker;
    });

    /** The index of a logged digest that differs from this voter's; 0 if there is none, or a majority rejects it. */
    private final AtomicLong leaderDiffersAt = new AtomicLong();

    // Confined to the thread:
    private final ImageStanding standing = new ImageStanding();
    private DigestVote lastVote = DigestVote.UNKNOWN;

    ImageWatch(RaftVoter voter, ImageCheck.Peers peers, FatalListener fatal) {
        this.voter = voter;
        this.peers = peers;
        this.fatal = fatal;
    }

    void start() {
        schedule(0);
    }

    /** May be called from any thread. */
    void onLeaderDiffers(long imageIndex) {
        leaderDiffersAt.set(imageIndex);
    }

    private void schedule(long delayMillis) {
        try {
            thread.schedule(this::checkAndRepeat, delayMillis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("The image is not checked again, because the voter has closed", e);
        }
    }

    private void checkAndRepeat() {
        try {
            if (!check()) {
                return;
            }
        } catch (IOException e) {
            fatal.onFatal("this voter's metadata is wrong, and its Raft directory cannot be marked as such", e);
            return;
        } catch (RuntimeException e) {
            LOG.error("Could not compare the metadata with the other voters; retrying", e);
        }
        boolean settled = lastVote == DigestVote.CONFIRMED && leaderDiffersAt.get() == 0;
        schedule(settled ? CONFIRMED_PAUSE_MILLIS : PAUSE_MILLIS);
    }

    /** Returns false if the process must halt. */
    private boolean check() throws IOException {
        long differsAt = leaderDiffersAt.get();
        VoterSet voters = voter.voters();
        ClusterImage image = voter.applied().image();
        if (voters.isUnknown() || image.index() == 0 || !voters.contains(voter.peerId())) {
            return true;
        }
        List<VoterPeer> others = voters.peers().stream()
                .filter(peer -> !peer.peerId().equals(voter.peerId()))
                .toList();
        ImageCheck check = ImageCheck.run(image, others, peers);
        long index = check.own().imageIndex();
        if (check.vote() == DigestVote.OUTVOTED) {
            voter.setDisputed(true);
            voter.abandonDirectory();
            fatal.onFatal(
                    "this voter's metadata at entry " + index + " differs from that of the majority of the voters."
                            + " Start this broker again: it then copies their metadata, and keeps its records",
                    null);
            return false;
        }
        if (check.vote() == DigestVote.CONFIRMED) {
            voter.onConfirmed(check.own());
            if (differsAt > 0 && index >= differsAt && leaderDiffersAt.compareAndSet(differsAt, 0)) {
                LOG.error("The metadata leader of entry {} had wrong metadata: upgrade or stop that broker", differsAt);
            }
        }
        return continuesAfter(check);
    }

    private boolean continuesAfter(ImageCheck check) {
        if (check.vote() == DigestVote.DISPUTED && lastVote != DigestVote.DISPUTED) {
            LOG.error(
                    "The metadata of two voters differs at entry {}, and no majority decides which is right: start or"
                            + " upgrade the other voters. See docs/operations/troubleshooting.md#voters-that-differ",
                    check.own().imageIndex());
        }
        lastVote = check.vote();
        ImageStanding.Action action = standing.after(check, leaderDiffersAt.get() > 0);
        voter.setDisputed(action != ImageStanding.Action.CONTINUE);
        if (action == ImageStanding.Action.STAND_BACK) {
            handOverIfLeading();
        } else if (action == ImageStanding.Action.HALT) {
            fatal.onFatal(
                    "this voter's metadata at entry " + leaderDiffersAt.get() + " differs from the leader's, and no"
                            + " majority confirms it. Start or upgrade the other voters, and then this broker",
                    null);
        }
        return action != ImageStanding.Action.HALT;
    }

    private void handOverIfLeading() {
        voter.positions().stream()
                .filter(position -> position.live() && !position.peer().peerId().equals(voter.peerId()))
                .findFirst()
                .ifPresent(successor -> voter.transferLeadership(successor.peer()));
    }

    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("A check of the metadata is still running after {} s", CLOSE_TIMEOUT_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
