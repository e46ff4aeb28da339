package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.tier.CatalogWriter;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Tiering;
import java.time.Duration;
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
    private CatalogWriter writer;
    private long proposedIndex = -1;
    private long committedIndex = -1;
    private long committedMillis;
    private volatile boolean committedLast;
    private long nextMillis = Long.MIN_VALUE;
    private volatile long dueSinceMillis = NOT_DUE;

    public CatalogPass(
            BrokerId self,
            TierSettings settings,
            TierStore store,
            MetadataLink metadata,
            LongSupplier monotonicMillis) {
        this.self = self;
        this.store = store;
        this.writer = new CatalogWriter(store);
        this.metadata = metadata;
        this.monotonicMillis = monotonicMillis;
        Duration eraseAfter = settings.eraseAfter();
        // An erasure waits for the catalog, which may therefore take only a part of its time.
        this.intervalMillis = Math.min(
                INTERVAL_PASSES * settings.passMillis(),
                eraseAfter == null ? Long.MAX_VALUE : eraseAfter.toMillis() / 8);
    }

    public void run(ClusterImage image, long wallMillis) {
        Tiering tiering = image.tiering();
        if (tiering == null) {
            return;
        }
        long now = monotonicMillis.getAsLong();
        observeCommit(tiering.catalogIndex(), now);
        if (!isWriter(image, now)) {
            dueSinceMillis = NOT_DUE;
            return;
        }
        if (now < nextMillis) {
            return;
        }
        nextMillis = now + intervalMillis;
        dueSinceMillis = Math.min(dueSinceMillis, now);
        try {
            writer.write(image, wallMillis);
        } catch (TierFailure e) {
            LOG.warn(
                    "Cannot write the tier's catalog, so deletions wait and a restore would lack recent uploads: {}",
                    e.getMessage());
            return;
        } catch (RuntimeException e) {
            // An unexpected response of the bucket must not stop the broker.
            LOG.error("Cannot write the tier's catalog", e);
            return;
        }
        dueSinceMillis = NOT_DUE;
        proposedIndex = image.index();
        // If this proposal is lost, the next one covers it.
        metadata.propose(new TierChange.CommitCatalog(image.index()).command());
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
            writer = new CatalogWriter(store);
        }
        committedIndex = index;
        committedMillis = now;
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
