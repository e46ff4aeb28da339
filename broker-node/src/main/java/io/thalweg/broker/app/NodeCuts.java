package io.thalweg.broker.app;

import io.grpc.BindableService;
import io.thalweg.broker.membership.ProcessClock;
import io.thalweg.broker.net.VoterChannels;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.cut.Barriers;
import io.thalweg.broker.rpc.cut.CutCensus;
import io.thalweg.broker.rpc.cut.CutEndpoint;
import io.thalweg.broker.rpc.cut.CutPeer;
import io.thalweg.broker.rpc.cut.CutThread;
import io.thalweg.broker.rpc.cut.LocalCutPeer;
import io.thalweg.broker.rpc.cut.PeerCutEndpoint;
import io.thalweg.broker.rpc.cut.RemoteCutPeer;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Wires the services with which brokers take cuts. Their threads and connections start with the first cut. */
final class NodeCuts {
    private final BrokerId self;
    private final VoterChannels steps;
    private final VoterChannels reports;
    private final CutPeer own;
    private final BindableService forClients;

    private record TimerThread(ScheduledExecutorService timer, ProcessClock clock) implements CutThread {
        @Override
        public void schedule(long delayMillis, Runnable task) {
            timer.schedule(task, delayMillis, TimeUnit.MILLISECONDS);
        }

        @Override
        public long steadyMillis() {
            return TimeUnit.NANOSECONDS.toMillis(clock.nanos().getAsLong());
        }

        @Override
        public long wallMillis() {
            return clock.wallMillis().getAsLong();
        }
    }

    NodeCuts(
            BrokerId self, NodeStatistics.Sources sources, ProcessClock clock, NodeThreads threads, Assembly assembly) {
        this.self = self;
        var timer = new TimerThread(threads.timer("barrier"), clock);
        var worker = new TimerThread(threads.timer("cut"), clock);
        this.steps = new VoterChannels(sources.dialler()::builder, timer);
        assembly.add("barrier channels", steps, steps::close);
        this.reports = new VoterChannels(sources.dialler()::builder, worker);
        assembly.add("cut channels", reports, reports::close);
        ImageView view = sources.view();
        var barriers = new Barriers(
                view::image, this::peers, timer, () -> UUID.randomUUID().getLeastSignificantBits());
        this.own = new LocalCutPeer(view::image, sources.groups(), sources.partitions(), barriers, timer, worker);
        this.forClients = new CutEndpoint(view, scope -> new CutCensus(view, this::peers, worker, scope));
    }

    /** A demoted broker may be unreachable for long, and is needed only while it leads a partition. */
    private Map<BrokerId, CutPeer> peers(ClusterImage image) {
        Map<BrokerId, CutPeer> peers = new TreeMap<>();
        for (Broker broker : image.brokers()) {
            Endpoint peer = broker.listener(PeerSettings.LISTENER);
            if (broker.id().equals(self)) {
                peers.put(self, own);
            } else if (peer != null
                    && broker.active()
                    && (!broker.degraded()
                            || !image.partitionsLedBy(broker.id()).isEmpty())) {
                peers.put(broker.id(), new RemoteCutPeer(peer, steps, reports));
            }
        }
        return peers;
    }

    BindableService forClients() {
        return forClients;
    }

    BindableService forPeers() {
        return new PeerCutEndpoint(own);
    }
}
