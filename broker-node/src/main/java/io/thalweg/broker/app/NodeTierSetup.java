package io.thalweg.broker.app;

import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.bucket.TierLocations;
import io.thalweg.broker.rpc.admin.TierEnabler;
import io.thalweg.broker.rpc.admin.TierProbes;
import io.thalweg.proto.v1.PeerTierServiceGrpc;
import java.util.UUID;

/** Builds what {@code EnableTiering} needs. Probes have their own threads, and are not counted as tier requests. */
final class NodeTierSetup {
    private static final int PROBE_THREADS = 4;

    private NodeTierSetup() {}

    static TierEnabler create(NodeMembership membership, NodeThreads threads) {
        TierProbes probes = new TierProbes(
                membership.self(),
                new Buckets(System.getenv())::open,
                (peer, request, timeoutMillis) -> membership
                        .channels()
                        .call(peer, PeerTierServiceGrpc.getProbeTierMethod(), request, timeoutMillis),
                threads.pool("tier-probe", PROBE_THREADS),
                TierProbes.TIMEOUT_MILLIS);
        return new TierEnabler(
                probes,
                location -> TierLocations.resolve(location, System.getenv()),
                UUID::randomUUID,
                System::currentTimeMillis);
    }
}
