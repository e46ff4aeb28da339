package io.thalweg.broker.app;

import io.thalweg.broker.membership.Watchdog;
import io.thalweg.broker.metrics.CpuWait;
import io.thalweg.broker.net.EventLoops;
import io.thalweg.broker.net.LinkProbes;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.broker.storage.folder.DiskProbe;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Endpoint;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Connects the {@link Watchdog} to this broker's disk, CPU and peers. */
record NodeProbes(
        DiskProbe file,
        Executor diskThread,
        SyncObservingStore store,
        LinkProbes links,
        EventLoops peerLoops,
        LeaseGrace grace)
        implements Watchdog.Probes {

    @Override
    public CompletableFuture<?> disk() {
        return CompletableFuture.runAsync(file::run, diskThread);
    }

    @Override
    public CompletableFuture<?> ping(Broker peer) {
        try {
            Endpoint endpoint = Objects.requireNonNull(peer.listener(PeerSettings.LISTENER));
            return links.probe(peer.identity(), endpoint).thenRun(grace::onPeerResponse);
        } catch (RuntimeException e) {
            // A peer that advertises an invalid address must not stop this broker.
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<?> networkThreads() {
        return peerLoops.drained();
    }

    @Override
    public long storeOperation() {
        return store.oldestOperation();
    }

    @Override
    public long cpuWaitMillis() {
        return CpuWait.millis();
    }
}
