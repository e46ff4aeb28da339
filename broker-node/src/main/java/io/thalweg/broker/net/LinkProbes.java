package io.thalweg.broker.net;

import io.thalweg.broker.rpc.peer.PeerChannels;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.ProbeLinkRequest;
import io.thalweg.proto.v1.ProbeLinkResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes round trips to the peer ports of other brokers. A healthy link is probed over an open {@link ProbeStream},
 * which wakes one thread at each end. A probe is a gRPC call instead:
 *
 * <ul>
 *   <li>while there is no stream, so that opening or losing one is neither a delay nor a failure;
 *   <li>after a slow probe. Like a write, a call passes through several threads, so it shows more of a CPU shortage.
 * </ul>
 *
 * <p>One thread probes, with at most one running probe per peer. No method blocks.
 */
public final class LinkProbes implements AutoCloseable {
    static final long TIMEOUT_MILLIS = 5_000;
    static final int CALLS_AFTER_SLOW_PROBE = 20;
    static final int PROBES_PER_UPKEEP = 50;

    /** Half of the delay at which a link counts as slow. */
    private static final long SLOW_MILLIS = 75;

    private static final long UNUSED_MILLIS = 60_000;

    private final VoterChannels calls;
    private final PeerChannels streams;
    private final LongSupplier nowMillis;
    private final Map<BrokerIdentity, Link> links = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** @param nowMillis a monotonic clock, which any thread may read */
    public LinkProbes(VoterChannels calls, PeerChannels streams, LongSupplier nowMillis) {
        this.calls = calls;
        this.streams = streams;
        this.nowMillis = nowMillis;
    }

    public CompletableFuture<?> probe(BrokerIdentity peer, Endpoint endpoint) {
        return links.computeIfAbsent(peer, same -> new Link()).probe(endpoint);
    }

    /** Closes the streams that are silent or unused. The probing thread must call this regularly. */
    public void expire() {
        long now = nowMillis.getAsLong();
        links.forEach((peer, link) -> {
            ProbeStream stream = link.stream;
            if (now - link.usedMillis >= UNUSED_MILLIS) {
                links.remove(peer);
                link.close();
            } else if (stream != null) {
                stream.closeIfWaitingSince(now - TIMEOUT_MILLIS);
            }
        });
    }

    @Override
    public void close() {
        closed = true;
        links.values().forEach(Link::close);
    }

    private CompletableFuture<ProbeLinkResponse> call(Endpoint peer) {
        return calls.call(
                peer, MetadataServiceGrpc.getProbeLinkMethod(), ProbeLinkRequest.getDefaultInstance(), TIMEOUT_MILLIS);
    }

    /** The completion of a probe happens before the next probe, which makes its writes visible. */
    private final class Link {
        private volatile @Nullable ProbeStream stream;
        private long usedMillis;
        private long probes;
        private long minMillis = Long.MAX_VALUE;
        private int callsLeft;

        CompletableFuture<?> probe(Endpoint peer) {
            long start = nowMillis.getAsLong();
            usedMillis = start;
            boolean upkeep = probes++ % PROBES_PER_UPKEEP == 0;
            ProbeStream open = stream;
            if (upkeep && (open == null || open.isClosed())) {
                stream = ProbeStream.open(streams.open(peer), start);
            }
            if (open == null || !open.isReady() || callsLeft > 0) {
                return call(peer).thenRun(() -> completed(start));
            }
            if (upkeep) {
                // Proposals share the connection of the calls, and need it at once after a failover.
                call(peer);
            }
            return open.probe(start)
                    .thenCompose(
                            responded -> responded || closed ? CompletableFuture.completedFuture(null) : call(peer))
                    .thenRun(() -> completed(start));
        }

        private void completed(long startMillis) {
            long millis = nowMillis.getAsLong() - startMillis;
            minMillis = Math.min(minMillis, millis);
            callsLeft = millis - minMillis >= SLOW_MILLIS ? CALLS_AFTER_SLOW_PROBE : Math.max(0, callsLeft - 1);
        }

        void close() {
            ProbeStream open = stream;
            if (open != null) {
                open.close();
            }
        }
    }
}
