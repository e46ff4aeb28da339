package io.thalweg.broker.app;

import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.runtime.BrokerRuntime;
import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.tier.EnabledTierStore;
import io.thalweg.broker.runtime.tier.TierPass;
import io.thalweg.broker.runtime.tier.TierPorts;
import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.broker.runtime.tier.UploadFigures;
import io.thalweg.broker.tier.TierStore;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;

/** The components of tiering on one broker. They do nothing until the image has a location. */
final class NodeTiering {

    private final Buckets buckets = new Buckets(System.getenv());
    private final TierSettings settings;
    private final TierStore store;
    private final TierPass uploads;

    /** Create it before the runtime, so that its threads end after the last pass. */
    NodeTiering(NodeSettings node, ImageView view, MetadataLink metadata, NodeThreads threads) {
        settings = TierSettings.defaults(node.eraseAfter());
        store = new EnabledTierStore(view::image, at -> buckets.open(at.place(), at.endpoint(), at.region()));
        Executor executor = threads.uninterruptedPool("tier-upload", TierSettings.PARALLEL_SEGMENTS);
        var ports =
                new TierPorts(store, executor, metadata, () -> UUID.randomUUID().getLeastSignificantBits(), uid -> {});
        uploads = new TierPass(node.broker(), settings, ports, Set.of());
    }

    /** Call it before the first image. */
    void start(BrokerRuntime runtime) {
        runtime.readTierFrom(store);
        runtime.startUploads(uploads, settings.passMillis());
    }

    Buckets buckets() {
        return buckets;
    }

    UploadFigures uploadFigures() {
        return uploads.figures();
    }
}
