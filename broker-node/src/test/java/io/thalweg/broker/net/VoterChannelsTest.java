package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.membership.MetadataTransport;
import io.thalweg.broker.membership.VoterRefusal;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.ProposeRequest;
import io.thalweg.proto.v1.ProposeResponse;
import io.thalweg.proto.v1.SessionEvent;
import io.thalweg.proto.v1.SessionRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A network that was cut in silence: connections look sound and lead nowhere. */
@Timeout(60)
final class VoterChannelsTest {

    private static final long LONG_MILLIS = 50_000;

    private final ExecutorService executor = Executors.newSingleThreadExecutor();
    private final VoterChannels channels = new VoterChannels(
            peer -> NettyChannelBuilder.forAddress(peer.host(), peer.port()).usePlaintext(), executor);
    private Server server;
    private CutProxy proxy;
    private Endpoint voter;

    @BeforeEach
    void open() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .addService(new Voter())
                .build()
                .start();
        proxy = new CutProxy(server.getPort());
        voter = new Endpoint("127.0.0.1", proxy.port());
    }

    @AfterEach
    void close() throws IOException {
        channels.close();
        proxy.close();
        server.shutdownNow();
        executor.shutdownNow();
    }

    private CompletableFuture<ProposeResponse> propose(long millis) {
        return channels.propose(voter, ProposeRequest.getDefaultInstance(), millis);
    }

    @Test
    void shouldConnectAnewAfterACallWithoutAnAnswer() {
        assertThat(propose(LONG_MILLIS)).succeedsWithin(20, TimeUnit.SECONDS);
        assertThat(propose(LONG_MILLIS)).succeedsWithin(20, TimeUnit.SECONDS);
        assertThat(proxy.connections()).isEqualTo(1);

        proxy.cut();

        assertThat(propose(500)).failsWithin(20, TimeUnit.SECONDS);
        assertThat(propose(LONG_MILLIS)).succeedsWithin(20, TimeUnit.SECONDS);
    }

    /** Brokers write it into their log for as long as the voter is down. */
    @Test
    void shouldSayOnOneLineWhyAVoterCannotBeReached() throws IOException {
        proxy.close();

        assertThat(propose(LONG_MILLIS))
                .failsWithin(20, TimeUnit.SECONDS)
                .withThrowableThat()
                .havingCause()
                .isInstanceOf(VoterRefusal.class)
                .withMessageMatching("UNAVAILABLE: .*Connection refused.*" + proxy.port() + "\\)");
    }

    @Test
    void shouldConnectAnewForEachSessionAndEndCallsWithTheOneThatIsGivenUp() {
        Session first = new Session();
        MetadataTransport.Channel channel = channels.openSession(voter, first);
        channel.send(SessionRequest.getDefaultInstance());
        await().until(() -> first.events.get() == 1);
        assertThat(propose(LONG_MILLIS)).succeedsWithin(20, TimeUnit.SECONDS);
        proxy.cut();
        CompletableFuture<ProposeResponse> waiting = propose(LONG_MILLIS);

        channel.cancel();

        assertThat(waiting).failsWithin(20, TimeUnit.SECONDS);
        Session second = new Session();
        channels.openSession(voter, second).send(SessionRequest.getDefaultInstance());
        await().until(() -> second.events.get() == 1);
        assertThat(first.ends.get()).isEqualTo(1);
    }

    private static final class Session implements MetadataTransport.Handler {
        private final AtomicInteger events = new AtomicInteger();
        private final AtomicInteger ends = new AtomicInteger();

        @Override
        public void onEvent(SessionEvent event) {
            events.incrementAndGet();
        }

        @Override
        public void onEnd(VoterRefusal cause) {
            ends.incrementAndGet();
        }
    }

    /** Answers each message with one. */
    private static final class Voter extends MetadataServiceGrpc.MetadataServiceImplBase {
        @Override
        public void propose(ProposeRequest request, StreamObserver<ProposeResponse> response) {
            response.onNext(ProposeResponse.getDefaultInstance());
            response.onCompleted();
        }

        @Override
        public StreamObserver<SessionRequest> session(StreamObserver<SessionEvent> events) {
            return new StreamObserver<>() {
                @Override
                public void onNext(SessionRequest request) {
                    events.onNext(SessionEvent.getDefaultInstance());
                }

                @Override
                public void onError(Throwable problem) {}

                @Override
                public void onCompleted() {
                    events.onCompleted();
                }
            };
        }
    }
}
