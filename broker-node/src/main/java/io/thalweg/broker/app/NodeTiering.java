package io.thalweg.broker.app;

import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.BrokerRuntime;
import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.tier.CatalogPass;
import io.thalweg.broker.runtime.tier.EnabledTierStore;
import io.thalweg.broker.runtime.tier.MovePass;
import io.thalweg.broker.runtime.tier.TierPass;
import io.thalweg.broker.runtime.tier.TierPorts;
import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.broker.runtime.tier.TierSweeper;
import io.thalweg.broker.runtime.tier.UploadFigures;
import io.thalweg.broker.tier.ObjectCopies;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionUid;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** The components of tiering on one broker. They do nothing until the image has a location. */
final class NodeTiering {

    private final Buckets buckets = new Buckets(System.getenv());
    private final TierSettings settings;
    private final TierStore store;
    private final TierPass uploads;
    private final CatalogPass catalogs;
    private final TierSweeper sweeper;
    private final MovePass moves;
    private volatile LongSupplier earliestMillis = () -> 0;

    /** Create it before the runtime, so that its threads end after the last pass. */
    NodeTiering(NodeSettings node, ImageView view, MetadataLink metadata, NodeThreads threads) {
        settings = TierSettings.defaults(node.eraseAfter(), node.tierDeletionDelay())
                .withLimits(
                        node.tierLimits().uploadBytesPerSecond(),
                        node.tierLimits().tailBytes())
                .withScrub(node.tierLimits().scrubInterval());
        store = new EnabledTierStore(view::image, buckets::shared);
        Executor executor = threads.uninterruptedPool("tier-upload", TierSettings.PARALLEL_SEGMENTS);
        sweeper = new TierSweeper(node.broker(), store, threads.pool("tier-sweep", 2), settings, this::requestCommit);
        catalogs = new CatalogPass(
                node.broker(), settings, store, metadata, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        var ports = new TierPorts(
                store,
                executor,
                metadata,
                () -> UUID.randomUUID().getLeastSignificantBits(),
                sweeper::request,
                catalogs::ownsTier);
        uploads = new TierPass(node.broker(), settings, ports);
        threads.timer("tier-catalog")
                .scheduleWithFixedDelay(
                        () -> catalogs.run(view.image(), System.currentTimeMillis(), earliestMillis.getAsLong()),
                        0,
                        settings.passMillis(),
                        TimeUnit.MILLISECONDS);
        var copies = new ObjectCopies(
                threads.pool("tier-copy", ObjectCopies.THREADS),
                Runtime.getRuntime().maxMemory() / 8,
                uploads::turn);
        moves = new MovePass(
                node.broker(),
                settings.passMillis(),
                view::image,
                buckets::shared,
                metadata,
                catalogs::ownsTier,
                copies);
        threads.timer("tier-move").scheduleWithFixedDelay(this::move, 0, settings.passMillis(), TimeUnit.MILLISECONDS);
        ScheduledExecutorService timer = threads.timer("tier-timer");
        timer.scheduleWithFixedDelay(
                () -> sweep(view.image()), settings.passMillis(), settings.passMillis(), TimeUnit.MILLISECONDS);
    }

    private void sweep(ClusterImage image) {
        uploads.requestRepairs(sweeper.damage());
        sweeper.standIn(catalogs.committedLast());
        sweeper.run(image, TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    private void move() {
        boolean more = true;
        while (more && !Thread.currentThread().isInterrupted()) {
            more = moves.run(TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
        }
    }

    private void requestCommit(PartitionUid uid) {
        uploads.requestCommit(uid);
    }

    /** Call it before the first image. */
    void start(BrokerRuntime runtime) {
        earliestMillis = runtime::earliestMillis;
        runtime.readTierFrom(store);
        runtime.startUploads(uploads, settings.passMillis());
    }

    long catalogOverdueMillis() {
        return catalogs.overdueMillis();
    }

    long deletionFailures() {
        return sweeper.failures() + catalogs.pruneFailures();
    }

    String deletionError() {
        String error = catalogs.pruneError();
        return error.isEmpty() ? sweeper.lastError() : error;
    }

    Buckets buckets() {
        return buckets;
    }

    TierSweeper sweeper() {
        return sweeper;
    }

    List<String> pressureWarnings() {
        return uploads.pressureWarnings();
    }

    String adoptionError() {
        return uploads.adoptionError();
    }

    UploadFigures uploadFigures() {
        return catalogs.explain(uploads.figures());
    }

    String moveStatus() {
        return moves.status();
    }

    boolean ownsTier() {
        return catalogs.ownsTier();
    }

    TierSettings settings() {
        return settings;
    }

    long earliestMillis() {
        return earliestMillis.getAsLong();
    }
}
