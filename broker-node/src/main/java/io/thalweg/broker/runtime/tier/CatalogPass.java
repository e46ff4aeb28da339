package io.thalweg.broker.runtime.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.CatalogWriter;
import io.thalweg.broker.tier.MoveMarks;
import io.thalweg.broker.tier.OwnerMarks;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.Tiering;
import java.time.Duration;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes and commits the catalog at an interval, on the active broker with the lowest id. The index is also committed
 * when nothing was written, because a deletion may be waiting for it. {@link #run} blocks, and needs its own thread.
 *
 * <p>When the commits stop, the other active brokers stand in, one more after each interval. A stand-in continues until
 * it sees the commit of another broker.
 */
public final class CatalogPass {

    private static final Logger LOG = LoggerFactory.getLogger(CatalogPass.class);
    private static final int INTERVAL_PASSES = 60;
    private static final int GRACE_INTERVALS = 2;
    private static final long NOT_DUE = Long.MAX_VALUE;

    private final BrokerId self;
    private final TierStore store;
    private final MetadataLink metadata;
    private final LongSupplier monotonicMillis;
    private final long intervalMillis;

    private final TierOwnership ownership;
    private final AtomicLong pruneFailures = new AtomicLong();
    private final CatalogWriter writer;
    private long proposedIndex = -1;
    private long committedIndex = -1;
    private long committedMillis;
    private long confirmedEpoch;
    private volatile boolean committedLast;
    private long nextMillis = Long.MIN_VALUE;
    private volatile long dueSinceMillis = NOT_DUE;
    private volatile String error = "";
    private volatile String pruneError = "";

    public CatalogPass(
            BrokerId self,
            TierSettings settings,
            TierStore store,
            MetadataLink metadata,
            LongSupplier monotonicMillis) {
        this.self = self;
        this.store = store;
        this.ownership = new TierOwnership(metadata);
        this.writer = new CatalogWriter(store, settings.undoMillis());
        this.metadata = metadata;
        this.monotonicMillis = monotonicMillis;
        Duration eraseAfter = settings.eraseAfter();
        // An erasure waits for the catalog, which may therefore take only a part of its time.
        this.intervalMillis = Math.min(
                INTERVAL_PASSES * settings.passMillis(),
                eraseAfter == null ? Long.MAX_VALUE : eraseAfter.toMillis() / 8);
    }

    /** How long a tier must have no new heartbeat before its cluster counts as stopped. */
    public static long quietMillis(TierSettings settings) {
        return settings.passMillis() * GRACE_INTERVALS * INTERVAL_PASSES;
    }

    /** @param earliestMillis the earliest that the wall clock time can be */
    public void run(ClusterImage image, long wallMillis, long earliestMillis) {
        ownership.observe(image, self);
        Tiering tiering = image.tiering();
        if (tiering == null) {
            return;
        }
        long now = monotonicMillis.getAsLong();
        boolean ownCommit = tiering.catalogIndex() != committedIndex && tiering.catalogIndex() == proposedIndex;
        observeCommit(tiering.catalogIndex(), now);
        if (confirmsNewBroker(image)) {
            nextMillis = now;
        } else if (!isWriter(image, now)) {
            dueSinceMillis = NOT_DUE;
            pruneError = "";
            return;
        }
        writer.observe(image);
        try {
            if (ownCommit) {
                new OwnerMarks(store, image, List.of()).writeHeartbeat();
            }
            if (now >= nextMillis) {
                nextMillis = now + intervalMillis;
                dueSinceMillis = Math.min(dueSinceMillis, now);
                write(new OwnerMarks(store, image, list(tiering)), wallMillis, earliestMillis);
            }
        } catch (TierFailure e) {
            error = String.valueOf(e.getMessage());
            LOG.warn(
                    "Cannot write the tier's catalog, so deletions wait and a restore would lack recent uploads: {}",
                    error);
        } catch (RuntimeException e) {
            // An unexpected response of the bucket must not stop the broker.
            LOG.error("Cannot write the tier's catalog", e);
        }
    }

    private List<String> list(Tiering tiering) {
        try {
            var keys = new TreeSet<>(Catalog.keys(store, tiering.id().toString()));
            TierLocation target = tiering.target();
            if (target != null) {
                // The original of this cluster may have finished the same move.
                keys.addAll(OwnerMarks.heartbeats(store.at(target), tiering.id().toString()));
            }
            return List.copyOf(keys);
        } catch (TierFailure e) {
            ownership.listingFailed();
            throw e;
        }
    }

    private void write(OwnerMarks marks, long wallMillis, long earliestMillis) {
        if (ownership.check(marks)) {
            writer.write(marks.image(), marks.listed(), wallMillis);
            proposedIndex = marks.image().index();
            // If this proposal is lost, the next one covers it.
            metadata.propose(new TierChange.CommitCatalog(proposedIndex).command());
            prune(marks, earliestMillis);
        }
        dueSinceMillis = NOT_DUE;
        error = "";
    }

    private void prune(OwnerMarks marks, long earliestMillis) {
        String problem = "";
        try {
            marks.deleteOldHeartbeats();
            Tiering tiering = requireNonNull(marks.image().tiering());
            var ofMove = new MoveMarks(store, tiering.id().toString());
            // A write that failed during a move can take effect after it.
            if (tiering.move() == null && ofMove.keys().stream().anyMatch(marks.listed()::contains)) {
                ofMove.clear();
            }
            if (marks.disputes().isEmpty()) {
                writer.prune(marks.listed(), earliestMillis, monotonicMillis.getAsLong());
            } else {
                problem = "Another cluster has a copy of this cluster's disks, and either may be the original. Stop the"
                        + " copy. If this cluster is the original, then delete " + String.join(", ", marks.disputes());
            }
        } catch (TierFailure e) {
            problem = String.valueOf(e.getMessage());
        }
        if (!problem.isEmpty()) {
            pruneFailures.incrementAndGet();
            if (pruneError.isEmpty()) {
                LOG.warn("Deleted records stay in the bucket. {}", problem);
            }
        }
        pruneError = problem;
    }

    /** Whether this broker may upload and release records. For any thread. */
    public boolean ownsTier() {
        return ownership.isOwner();
    }

    /** Counts the uploads as failing while they wait for an overdue catalog. For any thread. */
    public UploadFigures explain(UploadFigures uploads) {
        long overdue = overdueMillis();
        String cause = error;
        return ownsTier() || overdue == 0
                ? uploads
                : new UploadFigures(
                        uploads.backlogBytes(), overdue, cause.isEmpty() ? "The bucket has not responded." : cause);
    }

    /** Why old catalogs, and therefore their segments, are not deleted; empty if they are. For any thread. */
    public String pruneError() {
        return pruneError;
    }

    public long pruneFailures() {
        return pruneFailures.get();
    }

    /** How long a due catalog has not been written, or 0. For any thread. */
    public long overdueMillis() {
        long since = dueSinceMillis;
        return since == NOT_DUE ? 0 : monotonicMillis.getAsLong() - since;
    }

    /** Whether the latest commit is this broker's. For any thread. */
    public boolean committedLast() {
        return committedLast;
    }

    private void observeCommit(long index, long now) {
        if (index == committedIndex) {
            return;
        }
        committedLast = index == proposedIndex;
        if (!committedLast || now - committedMillis > GRACE_INTERVALS * intervalMillis) {
            // The newest catalog may be another broker's, with a change that has since been undone.
            writer.rewrite();
        }
        committedIndex = index;
        committedMillis = now;
    }

    /** A broker's uploads wait for a commit after its start, so the first of the others makes one without delay. */
    private boolean confirmsNewBroker(ClusterImage image) {
        List<Broker> active = image.brokers().stream().filter(Broker::active).toList();
        long newest = active.stream()
                .mapToLong(broker -> broker.epoch().value())
                .max()
                .orElse(0);
        boolean first = active.stream()
                .filter(broker -> broker.epoch().value() <= committedIndex)
                .limit(1)
                .anyMatch(broker -> broker.id().equals(self));
        if (!first || !ownership.isOwner() || newest <= Math.max(committedIndex, confirmedEpoch)) {
            return false;
        }
        confirmedEpoch = newest;
        return true;
    }

    private boolean isWriter(ClusterImage image, long now) {
        int rank = image.brokers().stream()
                .filter(Broker::active)
                .map(Broker::id)
                .toList()
                .indexOf(self);
        boolean stalled = now - committedMillis >= (GRACE_INTERVALS + rank) * intervalMillis;
        return rank == 0 || (rank > 0 && (committedLast || stalled));
    }
}
