package io.thalweg.broker.membership;

import io.thalweg.codec.retry.Backoff;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.LocalVote;
import io.thalweg.metadata.model.VoterSet;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.DescribeVotersResponse;
import io.thalweg.proto.v1.VoterInfo;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks this broker's vote, and restores it after the loss of its Raft directory.
 *
 * <p>The broker sends the request of {@code thalweg cluster voters replace ID} for itself, so the metadata leader
 * applies the same checks. The request is sent only if:
 *
 * <ul>
 *   <li>the broker is registered and active, which a second process with the same broker id is not;
 *   <li>the leader lists the broker as a voter, so a broker that was removed from the voters never adds itself;
 *   <li>the listed peer id is not that of this broker's Raft server; and
 *   <li>the listed voter does not respond to the leader.
 * </ul>
 *
 * <p>Nothing is stored: after a crash on either side, the same conditions lead to another attempt. All state belongs to
 * the session's executor.
 */
public final class VoteKeeper {

    private static final Logger LOG = LoggerFactory.getLogger(VoteKeeper.class);
    private static final Backoff PAUSE_MILLIS = new Backoff(1_000, 30_000);

    private final BrokerId self;
    private final Supplier<LocalVote> local;
    private final Supplier<VoterSet> voters;
    private final VoterRequests leader;
    private final Executor executor;
    private final LongSupplier nowMillis;

    private boolean requesting;
    private boolean reportedUnreachable;
    private long nextRequestMillis;
    private long pauseMillis = PAUSE_MILLIS.first();
    private String lastFailure = "";

    /**
     * @param voters the voter set that the session last delivered
     * @param nowMillis a monotonic clock
     */
    public VoteKeeper(
            BrokerId self,
            Supplier<LocalVote> local,
            Supplier<VoterSet> voters,
            VoterRequests leader,
            Executor executor,
            LongSupplier nowMillis) {
        this.self = self;
        this.local = local;
        this.voters = voters;
        this.leader = leader;
        this.executor = executor;
        this.nowMillis = nowMillis;
        this.nextRequestMillis = nowMillis.getAsLong();
    }

    /** Returns the current status, without sending a request. */
    public VoteStatus status() {
        VoterSet known = voters.get();
        if (known.ofBroker(self.value()) == null) {
            return VoteStatus.OK;
        }
        LocalVote vote = local.get();
        if (!known.contains(vote.peerId())) {
            return VoteStatus.MISSING;
        }
        if (vote.inContact()) {
            return VoteStatus.OK;
        }
        return reportedUnreachable ? VoteStatus.UNREACHABLE : VoteStatus.UNCONFIRMED;
    }

    /** Consults the metadata leader if the vote is in doubt. Call it regularly while the broker is active. */
    public void poll() {
        if (status() == VoteStatus.OK) {
            reportedUnreachable = false;
            pauseMillis = PAUSE_MILLIS.first();
            lastFailure = "";
        } else if (!requesting && !local.get().starting() && nowMillis.getAsLong() - nextRequestMillis >= 0) {
            requesting = true;
            leader.list()
                    .thenComposeAsync(this::onListed, executor)
                    .whenCompleteAsync((nothing, failure) -> onFinished(failure), executor);
        }
    }

    private CompletableFuture<?> onListed(DescribeVotersResponse listed) {
        String peerId = local.get().peerId();
        List<VoterInfo> entries = listed.getVotersList().stream()
                .filter(voter -> voter.getBrokerId() == self.value())
                .toList();
        boolean ownIsListed =
                entries.stream().anyMatch(voter -> voter.getPeerId().equals(peerId));
        boolean live = entries.stream().anyMatch(VoterInfo::getLive);
        reportedUnreachable = ownIsListed && !live;
        if (entries.isEmpty() || ownIsListed || live) {
            return CompletableFuture.completedFuture(listed);
        }
        String lost = entries.get(0).getPeerId();
        return leader.change(ChangeVotersRequest.newBuilder()
                        .setAddBroker(self.value())
                        .setRemoveBroker(self.value())
                        .build())
                .thenRun(() -> LOG.info("Broker {} votes again: it has replaced the lost voter {}", self, lost));
    }

    private void onFinished(@Nullable Throwable failure) {
        requesting = false;
        boolean replacementFailed = failure != null && status() == VoteStatus.MISSING;
        pauseMillis = replacementFailed ? PAUSE_MILLIS.after(pauseMillis) : PAUSE_MILLIS.first();
        nextRequestMillis = nowMillis.getAsLong() + pauseMillis;
        if (failure != null && replacementFailed) {
            warnOnce(failure);
        }
    }

    private void warnOnce(Throwable failure) {
        Throwable cause =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        String message = String.valueOf(cause.getMessage());
        if (!message.equals(lastFailure)) {
            lastFailure = message;
            LOG.warn("Broker {} cannot rejoin the voters yet, and keeps trying: {}", self, message);
        }
    }
}
