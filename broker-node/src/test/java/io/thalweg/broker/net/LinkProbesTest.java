package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.rpc.fetch.ResponseBudget;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.ProbeLinkRequest;
import io.thalweg.proto.v1.ProbeLinkResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counts the gRPC calls that probes cost. The clock moves only when a test moves it. */
@Timeout(60)
final class LinkProbesTest {
    private static final BrokerIdentity PEER = new BrokerIdentity(new BrokerId(2), new BrokerEpoch(1));

    private final EventLoops loops = new EventLoops("test-net", 1, fatal -> {});
    private final PeerDialler dialler = new PeerDialler(loops, null, new RecordingFence(null).fence);
    private final VoterChannels channels = new VoterChannels(dialler::builder, Runnable::run);
    private final AtomicLong nowMillis = new AtomicLong();
    private final AtomicInteger calls = new AtomicInteger();
    private final List<ManagedChannel> streams = new ArrayList<>();
    private final List<Server> servers = new ArrayList<>();
    private final LinkProbes probes = new LinkProbes(channels, this::openStream, nowMillis::get);

    @AfterEach
    void close() throws Exception {
        probes.close();
        channels.close();
        for (Server server : servers) {
            server.shutdownNow().awaitTermination(10, TimeUnit.SECONDS);
        }
        loops.close();
    }

    @Test
    void shouldProbeAHealthyLinkWithFewCalls() throws Exception {
        Endpoint peer = withStream(listen(null));

        assertThat(callsOf(peer, 2 * LinkProbes.PROBES_PER_UPKEEP)).isLessThanOrEqualTo(3);
    }

    @Test
    void shouldUseCallsForAWhileAfterASlowProbe() throws Exception {
        Endpoint peer = withStream(listen(null));

        probeSlowly(peer, 100);

        assertThat(callsOf(peer, 40)).isBetween(LinkProbes.CALLS_AFTER_SLOW_PROBE, 22);
        assertThat(lastStream().isShutdown()).isFalse();
    }

    @Test
    void shouldReplaceASilentStreamWithoutFailingAProbe() throws Exception {
        Endpoint peer = withStream(listen(null));

        probeSlowly(peer, LinkProbes.TIMEOUT_MILLIS);

        assertThat(lastStream().isShutdown()).isTrue();
        withStream(peer);
        assertThat(lastStream().isShutdown()).isFalse();
    }

    @Test
    void shouldCloseTheStreamToABrokerThatIsNoLongerProbed() throws Exception {
        withStream(listen(null));

        nowMillis.addAndGet(60_000);
        probes.expire();

        assertThat(lastStream().isShutdown()).isTrue();
    }

    /** A client port rejects the stream. */
    @Test
    void shouldKeepCallingAPeerThatRejectsTheStream() throws Exception {
        Endpoint peer = listen(new ClientConnections(new ResponseBudget(1 << 20), evicted -> {}));
        int count = LinkProbes.PROBES_PER_UPKEEP + 1;

        assertThat(callsOf(peer, count)).isEqualTo(count);
        assertThat(streams).as("one attempt per upkeep").hasSize(2);
    }

    private void probeSlowly(Endpoint peer, long millis) throws Exception {
        CompletableFuture<Boolean> blocked = new CompletableFuture<>();
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        loops.group().execute(() -> {
            blocked.complete(true);
            released.join();
        });
        blocked.get();
        CompletableFuture<?> probe = probes.probe(PEER, peer);
        nowMillis.addAndGet(millis);
        probes.expire();
        released.complete(true);
        probe.get();
    }

    private Endpoint withStream(Endpoint peer) throws Exception {
        for (int probe = 0; probe < 2_000; probe++) {
            if (callsOf(peer, 1) == 0) {
                return peer;
            }
            // On a starved machine, the greeting can time out, and the stream then stays silent.
            if (probe % 500 == 499) {
                nowMillis.addAndGet(LinkProbes.TIMEOUT_MILLIS);
                probes.expire();
            }
        }
        throw new AssertionError("every probe was a call");
    }

    private int callsOf(Endpoint peer, int count) throws Exception {
        int before = calls.get();
        for (int probe = 0; probe < count; probe++) {
            probes.probe(PEER, peer).get();
        }
        return calls.get() - before;
    }

    private ManagedChannel openStream(Endpoint peer) {
        streams.add(dialler.streams(Runnable::run).open(peer));
        return lastStream();
    }

    private ManagedChannel lastStream() {
        return streams.get(streams.size() - 1);
    }

    private Endpoint listen(@Nullable ClientConnections clients) throws Exception {
        var service = new MetadataServiceGrpc.MetadataServiceImplBase() {
            @Override
            public void probeLink(ProbeLinkRequest request, StreamObserver<ProbeLinkResponse> response) {
                calls.incrementAndGet();
                response.onNext(ProbeLinkResponse.getDefaultInstance());
                response.onCompleted();
            }
        };
        var port = new GrpcPorts.Port(
                new HostPort("127.0.0.1", 0), new ConnectionBound(10), 1 << 20, 1 << 20, Runnable::run, null, clients);
        Server server = GrpcPorts.open(port, loops, List.of(service), List.of());
        servers.add(server);
        return new Endpoint("127.0.0.1", server.getPort());
    }
}
