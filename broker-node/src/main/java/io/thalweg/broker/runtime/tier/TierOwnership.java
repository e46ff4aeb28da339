package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.broker.tier.OwnerMarks;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Tiering;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this cluster, and not another with a copy of its disks, may change the bucket.
 *
 * <p>A cluster commits a catalog only if the bucket has no heartbeat with a higher index, so one that has fallen behind
 * stays behind. A broker that has seen no commit since its start first waits for two intervals without a new heartbeat,
 * so a running original always wins. A stopped original cannot, so a cluster that starts at other addresses also waits
 * for a claim. For the thread of the {@link CatalogPass}, except {@link #isOwner}.
 */
final class TierOwnership {
    private static final Logger LOG = LoggerFactory.getLogger(TierOwnership.class);
    private static final int QUIET_CHECKS = 2;

    private final MetadataLink metadata;
    private long startIndex = -1;
    private long committedIndex = -1;
    private long refusedIndex = -1;
    private @Nullable String newestKeys;
    private int quietChecks;
    private boolean copy;
    private boolean claimed;

    /** A command without effect, after which the image is known to be newer than the last listing. */
    private @Nullable CompletableFuture<Proposed> barrier;

    private volatile boolean owner;

    TierOwnership(MetadataLink metadata) {
        this.metadata = metadata;
    }

    boolean isOwner() {
        return owner;
    }

    void observe(ClusterImage image, BrokerId self) {
        Broker broker = image.broker(self);
        if (broker == null) {
            return;
        }
        Tiering tiering = image.tiering();
        if (startIndex < 0) {
            // A broker receives images only after it has registered.
            startIndex = tiering == null ? 0 : broker.epoch().value();
        }
        if (tiering != null && tiering.catalogIndex() != committedIndex) {
            committedIndex = tiering.catalogIndex();
            owner = committedIndex >= startIndex;
            barrier = null;
            copy = false;
            claimed = false;
        }
    }

    /** An outage of the bucket silences the other cluster too. */
    void listingFailed() {
        newestKeys = null;
    }

    /**
     * Returns whether a catalog may be written now. Call it once per interval.
     *
     * @throws TierFailure if a second check finds that another cluster owns the tier, or the bucket fails
     */
    boolean check(OwnerMarks marks) {
        String previous = newestKeys;
        newestKeys = marks.newestHeartbeat() + marks.newestCatalog();
        quietChecks = newestKeys.equals(previous) ? Math.min(quietChecks + 1, QUIET_CHECKS) : 0;
        String foreign = marks.foreignObject();
        if (foreign == null && (owner || committedIndex == 0)) {
            return true;
        }
        boolean moved = foreign == null && quietChecks == QUIET_CHECKS && !claimed && marks.hasMoved();
        if (foreign == null && !moved && (previous == null || quietChecks > 0)) {
            return quietChecks == QUIET_CHECKS;
        }
        owner = false;
        if (marks.isClaimed() && quietChecks == QUIET_CHECKS) {
            LOG.warn("Taking over the tier, as {} requests", marks.claimKey());
            marks.takeOver();
            claimed = true;
            newestKeys = null;
            return false;
        }
        copy |= marks.provesCopy();
        if (!copy && marks.lacksDispute() && isCurrent(marks.image())) {
            try {
                marks.writeDispute();
            } catch (TierFailure e) {
                // A copy should have no write access, so this must not replace the message below.
                LOG.debug("Cannot dispute the tier", e);
            }
        }
        if (refusedIndex != committedIndex) {
            // The listing is newer than the image, so it may show a commit that the next image explains.
            refusedIndex = committedIndex;
            return false;
        }
        String cause = moved
                ? "This cluster has other addresses than the one that last used the tier"
                : "This cluster has not written " + Objects.requireNonNullElse(foreign, marks.newestHeartbeat());
        throw new TierFailure(
                TierFailure.Kind.UNAVAILABLE,
                cause + ", so it does not change the bucket. If this persists, it or another cluster was started"
                        + " from disk snapshots" + (moved ? ", or it has moved" : "")
                        + ". Stop any copy. To give the tier to this cluster, read \"Copies of a"
                        + " cluster\" in docs/operations/tiering.md, and create the empty object " + marks.claimKey());
    }

    private boolean isCurrent(ClusterImage image) {
        if (barrier == null || barrier.isCompletedExceptionally()) {
            barrier = metadata.propose(
                    new TierChange.CommitCatalog(committedIndex).command(), false, MetadataLink.USUAL_TIMEOUT_MILLIS);
        }
        return barrier.handle((result, failure) -> failure == null && result.index() <= image.index())
                .getNow(false);
    }
}
