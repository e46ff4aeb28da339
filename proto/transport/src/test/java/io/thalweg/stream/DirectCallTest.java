package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchServiceGrpc;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * A call that falls back to gRPC while its user goes on. gRPC may call the listener inside {@code start}, and the
 * listener may wait for a lock that the user holds while it sends. No connection is made.
 */
final class DirectCallTest {
    private final List<String> steps = new CopyOnWriteArrayList<>();
    private final Queue<Runnable> lookups = new ArrayDeque<>();
    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ManagedChannel channel = new DirectChannel(
            new Dialler(loops, ByteBufAllocator.DEFAULT, 1_000, lookups::add),
            () -> {
                throw new UnknownHostException();
            },
            NettyChannelBuilder.forAddress("127.0.0.1", 1)
                    .usePlaintext()
                    .intercept(new Recording())
                    .build());
    private final ClientCall<FetchCommand, FetchEvent> call =
            channel.newCall(FetchServiceGrpc.getFetchStreamMethod(), CallOptions.DEFAULT);
    private Runnable duringStart = () -> {};

    @AfterEach
    void close() {
        channel.shutdownNow();
        loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }

    @Test
    void shouldLetItsUserSendWhileGrpcStarts() {
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        call.sendMessage(credit(1));
        duringStart = () -> {
            call.request(3);
            call.sendMessage(credit(2));
            call.halfClose();
        };

        lookups.remove().run();

        assertThat(steps).containsExactly("start", "send 1", "request 3", "send 2", "half close");
    }

    @Test
    void shouldLetItsUserCancelWhileGrpcStarts() {
        call.start(new ClientCall.Listener<>() {}, new Metadata());
        duringStart = () -> call.cancel("enough", null);

        lookups.remove().run();

        assertThat(steps).containsExactly("start", "cancel: enough");
    }

    private static FetchCommand credit(int bytes) {
        FetchCommand.Builder command = FetchCommand.newBuilder();
        command.getCreditBuilder().setBytes(bytes);
        return command.build();
    }

    /** Stands in for gRPC's calls. */
    private final class Recording implements ClientInterceptor {
        @Override
        public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
            return new ClientCall<>() {
                @Override
                public void start(Listener<A> listener, Metadata headers) {
                    CompletableFuture.runAsync(duringStart)
                            .orTimeout(5, TimeUnit.SECONDS)
                            .join();
                    steps.add("start");
                }

                @Override
                public void request(int messages) {
                    steps.add("request " + messages);
                }

                @Override
                public void sendMessage(Q message) {
                    steps.add("send " + ((FetchCommand) message).getCredit().getBytes());
                }

                @Override
                public void halfClose() {
                    steps.add("half close");
                }

                @Override
                public void cancel(@Nullable String message, @Nullable Throwable cause) {
                    steps.add("cancel: " + message);
                }
            };
        }
    }
}
