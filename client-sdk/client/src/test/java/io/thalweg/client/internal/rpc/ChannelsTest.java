package io.thalweg.client.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.internal.rpc.security.ChannelSecurity;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import io.thalweg.proto.v1.ProduceServiceGrpc;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class ChannelsTest {
    @Test
    void shouldFailACallThatBeginsAfterTheClose() throws IOException {
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            var broker = new BrokerAddress("127.0.0.1", silent.getLocalPort());
            Channels channels = channels();

            channels.close();

            for (Channel channel :
                    List.of(channels.to(broker), channels.forStreams(broker), channels.forFetches(broker))) {
                assertThat(call(channel))
                        .succeedsWithin(Duration.ofMinutes(1))
                        .extracting(Status::getCode)
                        .isIn(Status.Code.UNAVAILABLE, Status.Code.CANCELLED);
            }
        }
    }

    @Test
    @Timeout(60)
    void shouldCloseItsSocketsWhileOtherClientsKeepTheEventLoops() throws IOException {
        int groups = NetworkPools.groups(Runtime.getRuntime().availableProcessors());
        List<Channels> others =
                Stream.generate(ChannelsTest::channels).limit(groups).toList();
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            var broker = new BrokerAddress("127.0.0.1", silent.getLocalPort());
            Channels channels = channels();
            call(channels.to(broker));
            call(channels.forStreams(broker));
            call(channels.forFetches(broker));

            try (Socket first = silent.accept();
                    Socket second = silent.accept();
                    Socket third = silent.accept()) {
                channels.close();

                for (Socket socket : List.of(first, second, third)) {
                    socket.setSoTimeout(30_000);
                    assertThatCode(socket.getInputStream()::readAllBytes).doesNotThrowAnyException();
                }
            }
        } finally {
            others.forEach(Channels::close);
        }
    }

    private static Channels channels() {
        var clocks = new Clocks(System::currentTimeMillis, System::nanoTime);
        return new Channels("test", new ChannelSecurity(null, null, clocks, Random::new, StatusMapper::toError), true);
    }

    private static CompletableFuture<Status> call(Channel channel) {
        var ended = new CompletableFuture<Status>();
        var call = channel.newCall(ProduceServiceGrpc.getProduceStreamMethod(), CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        ended.complete(status);
                    }
                },
                new Metadata());
        return ended;
    }
}
