package io.thalweg.broker.app;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.VoterSettings;
import io.thalweg.broker.net.EventLoops;
import io.thalweg.broker.net.GenerationFence;
import io.thalweg.broker.net.PeerDialler;
import io.thalweg.broker.net.VoterChannels;
import io.thalweg.metadata.image.StoredMetadata;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Generation;
import io.thalweg.proto.v1.DescribeVoterRequest;
import io.thalweg.proto.v1.DescribeVoterResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Refuses a quorum recovery that the other voters show to be unnecessary. */
final class QuorumProbe implements GenerationFence.Observer {
    private static final long CALL_MILLIS = 5_000;

    private final AtomicInteger foreignRecoveries = new AtomicInteger();

    /** Blocks for a few seconds at most. */
    void requireLost(ServerSettings settings, Generation own, StoredMetadata stored) throws StartRefusal {
        int self = settings.node().broker().value();
        List<Endpoint> addresses = stored.voters().stream()
                .filter(peer -> peer.brokerId() != self)
                .map(peer -> settings.quorum()
                        .voter(new BrokerId(peer.brokerId()))
                        .map(VoterSettings::peer)
                        .orElseGet(() ->
                                new Endpoint(peer.voter().host(), peer.voter().peerPort())))
                .toList();
        List<Integer> intact = describe(settings, own, addresses).stream()
                .filter(response -> response.getFormatted()
                        && response.getClusterId()
                                .equals(settings.node().clusterId().toString()))
                .filter(response -> !response.hasPeer()
                        || stored.voters().stream()
                                .anyMatch(peer ->
                                        peer.peerId().equals(response.getPeer().getPeerId())))
                .map(DescribeVoterResponse::getBrokerId)
                .distinct()
                .toList();
        if (foreignRecoveries.get() >= Math.max(1, own.recoveries())) {
            throw new StartRefusal(
                    "The cluster has already been recovered",
                    "Another voter is running with a later generation.",
                    "Start this broker with an empty data directory, or add --rejoin to keep its records.");
        }
        if (!intact.isEmpty()
                && 2 * (intact.size() + (stored.complete() ? 1 : 0))
                        > stored.voters().size()) {
            throw new StartRefusal(
                    "The cluster has not lost a majority of its voters",
                    "The voters " + intact + " are running with their metadata.",
                    "Start this broker, and start each lost broker with an empty data directory.");
        }
    }

    private List<DescribeVoterResponse> describe(ServerSettings settings, Generation own, List<Endpoint> addresses)
            throws StartRefusal {
        var fence = new GenerationFence(settings.node().clusterId(), own, this);
        NodeTls tls = NodeTls.read(settings);
        try (EventLoops loops = new EventLoops("recover-net", 1, failure -> {});
                var channels =
                        new VoterChannels(new PeerDialler(loops, tls.dialling(), fence)::builder, Runnable::run)) {
            List<CompletableFuture<DescribeVoterResponse>> calls = addresses.stream()
                    .map(address -> channels.describe(address, DescribeVoterRequest.getDefaultInstance(), CALL_MILLIS)
                            .exceptionally(down -> DescribeVoterResponse.getDefaultInstance()))
                    .toList();
            return calls.stream().map(CompletableFuture::join).toList();
        }
    }

    @Override
    public void onForeignResponse(Generation other) {
        foreignRecoveries.accumulateAndGet(other.recoveries(), Math::max);
    }

    @Override
    public void onJoined(Generation generation) {
        // The probe opens no session.
    }

    @Override
    public void onForeignCaller(Generation other, long clusterIndex) {
        // The probe has no port.
    }

    @Override
    public long clusterIndex() {
        return 0;
    }
}
