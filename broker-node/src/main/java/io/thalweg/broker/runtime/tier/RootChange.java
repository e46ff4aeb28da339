package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.broker.tier.DamagedSegment;
import io.thalweg.broker.tier.SourceChangedException;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.TierProposal;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierRoot;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The change of one partition's root that is in progress, in one leader epoch. A change is a job, then a proposal, and
 * ends when the image shows its outcome. A proposal without a response is sent again.
 */
final class RootChange {

    private static final Logger LOG = LoggerFactory.getLogger(RootChange.class);

    /** Requests have shorter deadlines, but a directory on a hung mount has none. */
    static final long HUNG_MILLIS = 120_000;

    private final TierSettings settings;
    private final Consumer<PartitionUid> onAbandoned;
    private @Nullable CompletableFuture<TierProposal> job;
    private @Nullable TierProposal proposal;
    private @Nullable CompletableFuture<Proposed> response;
    private int item;
    private boolean proposesJob;
    private long startedMillis;

    /** Objects of the root's next version may exist that no root will reference. */
    private boolean abandoned;

    private int failures;
    private long failingSinceMillis;
    private long retryMillis = Long.MIN_VALUE;
    private String error = "";
    private @Nullable DamagedSegment damage;

    RootChange(TierSettings settings, Consumer<PartitionUid> onAbandoned) {
        this.settings = settings;
        this.onAbandoned = onAbandoned;
    }

    /** Whether a job or a proposal may begin. */
    boolean isReady(long nowMillis) {
        return !isInProgress() && nowMillis >= retryMillis;
    }

    boolean isInProgress() {
        return job != null || proposal != null;
    }

    /** The last failure, if it was a damaged segment. */
    @Nullable
    DamagedSegment damage() {
        return failures > 0 ? damage : null;
    }

    /** The proposal whose outcome is not known yet. */
    @Nullable
    TierProposal proposal() {
        return proposal;
    }

    /** The proposal, if it has to be sent. */
    @Nullable
    TierProposal unsent() {
        return response == null ? proposal : null;
    }

    boolean hasAbandoned() {
        return abandoned;
    }

    void abandon() {
        abandoned = true;
    }

    void start(CompletableFuture<TierProposal> started, long nowMillis) {
        job = started;
        startedMillis = nowMillis;
    }

    /** Begins a change that needs no job. */
    void propose(TierProposal next, long nowMillis) {
        proposal = next;
        proposesJob = false;
        startedMillis = nowMillis;
    }

    void sent(CompletableFuture<Proposed> commandResponse, int indexInCommand) {
        response = commandResponse;
        item = indexInCommand;
    }

    /** Turns a finished job into the proposal. The log start may have risen while the job ran. */
    void pollJob(LedPartition led, long logStart, long nowMillis) {
        CompletableFuture<TierProposal> done = job;
        if (done == null || !done.isDone()) {
            return;
        }
        job = null;
        Throwable failure = TierJobs.failureOf(done);
        if (failure == null) {
            TierProposal result = done.join();
            if (led.log().layout().hasWithheld() && !led.log().layout().hasTier()) {
                // The topic was compacted while its first segments were uploaded.
                abandon();
                return;
            }
            proposal = new TierProposal(
                    result.partition(), result.leaderEpoch(), result.root(), Math.max(logStart, result.logStart()));
            proposesJob = true;
        } else if (!(failure instanceof CancellationException)) {
            // A job finds a damaged segment before it stores an object.
            abandoned |= !(failure instanceof DamagedSegment);
            failed(led, failure, nowMillis);
        }
    }

    /** Delays the next change. Rethrows what must stop the broker. */
    void failed(LedPartition led, Throwable failure, long nowMillis) {
        if (failure instanceof Error fatal) {
            throw fatal;
        } else if (failure instanceof StorageFault fault) {
            throw fault;
        } else if (failure instanceof LogDamage damage) {
            led.damaged(damage);
        } else if (failures == 0 && !(failure instanceof TierFailure || failure instanceof SourceChangedException)) {
            LOG.error("Tiering of partition {} failed and will be retried.", led.id(), failure);
        }
        failed(String.valueOf(failure.getMessage()), nowMillis);
        damage = failure instanceof DamagedSegment segment ? segment : null;
    }

    private void failed(String message, long nowMillis) {
        failingSinceMillis = failures == 0 ? nowMillis : failingSinceMillis;
        retryMillis = nowMillis + settings.backoffMillis(++failures);
        error = message;
        damage = null;
    }

    /** Ends the change if the image shows its outcome. */
    void pollProposal(TierRoot root, long imageIndex, long nowMillis) {
        TierProposal open = proposal;
        if (open == null) {
            return;
        }
        if (root.version() >= open.root().version()) {
            if (abandoned || !root.equals(open.root())) {
                onAbandoned.accept(open.partition());
            }
            abandoned = false;
            failures = proposesJob ? 0 : failures;
            proposal = null;
            response = null;
        } else if (response != null && response.isDone()) {
            Proposed result = response.isCompletedExceptionally() ? null : response.join();
            if (result == null || !(result.reply() instanceof CommandReply.Accepted accepted)) {
                failed(
                        "The metadata leader has not confirmed the upload. Check that a majority of the voters is running.",
                        nowMillis);
                response = null;
            } else if (imageIndex >= result.index()) {
                failed(
                        "The metadata leader rejected the upload: "
                                + accepted.items().get(item).rejection(),
                        nowMillis);
                abandoned |= proposesJob;
                proposal = null;
                response = null;
            }
        }
    }

    /** Nothing is due any more, so nothing fails. */
    void idle() {
        failures = 0;
    }

    int failures() {
        return failures;
    }

    long failingMillis(long nowMillis) {
        if (failures > 0) {
            return Math.max(1, nowMillis - failingSinceMillis);
        }
        boolean hung = isInProgress() && nowMillis - startedMillis > HUNG_MILLIS;
        return hung ? nowMillis - startedMillis : 0;
    }

    String error() {
        return failures > 0 ? error : "An upload has not finished. Check the object store and the network.";
    }
}
