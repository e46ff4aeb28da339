package io.thalweg.broker.app;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.TlsSettings;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.admin.FreshImages;
import io.thalweg.broker.rpc.admin.MetadataChanges;
import io.thalweg.broker.rpc.peer.BackupGate;
import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.runtime.tier.BackupPass;
import io.thalweg.broker.runtime.tier.EnabledTierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import java.util.ServiceLoader;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** Starts the pass that hosts the continuous backup. The writer's thread exists only while this broker writes. */
final class NodeBackup {

    private NodeBackup() {}

    static void start(
            ServerSettings settings,
            ClientServices.Sources sources,
            NodeTiering tiering,
            NodeThreads threads,
            Assembly assembly) {
        // Found now, because an upgrade may remove its jar.
        var provider = ServiceLoader.load(BackupProvider.class, BackupProvider.class.getClassLoader()).stream()
                .findFirst();
        ImageView view = sources.view();
        MetadataLink metadata = sources.membership().proposer();
        var ports = new BackupPass.Ports(
                metadata,
                view::image,
                new FreshImages(new MetadataChanges(metadata, view, UUID::randomUUID))::next,
                tiering::ownsTier,
                image -> new EnabledTierStore(image, tiering.buckets()::shared),
                threads.pool("backup", 1),
                () -> UUID.randomUUID().toString(),
                (secret, term) -> provider.orElseThrow(
                                () -> new IllegalStateException("it was not started by `thalweg server`"))
                        .get()
                        .open(site(settings, view.image(), tiering, secret), term));
        long passMillis = tiering.settings().passMillis();
        var pass = new BackupPass(settings.node().broker(), passMillis, ports);
        assembly.add("backup", pass, pass::close);
        threads.timer("backup-timer")
                .scheduleWithFixedDelay(
                        () -> pass.run(TimeUnit.NANOSECONDS.toMillis(System.nanoTime())),
                        passMillis,
                        passMillis,
                        TimeUnit.MILLISECONDS);
    }

    private static BackupProvider.Site site(
            ServerSettings settings, ClusterImage image, NodeTiering tiering, String secret) {
        TlsSettings tls = settings.security().tls();
        Broker self = requireNonNull(image.broker(settings.node().broker()));
        return new BackupProvider.Site(
                requireNonNull(self.listener("peer")),
                () -> BackupGate.CLIENT_ID + secret,
                tls == null || tls.mode() == TlsSettings.Mode.OPTIONAL ? null : tls.peer(),
                tiering.settings().undoMillis(),
                tiering.settings().eraseAfter(),
                tiering::earliestMillis);
    }
}
