package io.thalweg.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class InlineWriterTest {
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final Outgoing outgoing = new Outgoing();

    @AfterEach
    void close() throws InterruptedException {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).await(10, TimeUnit.SECONDS);
    }

    @Test
    void shouldSendWhileTheEventLoopIsBusyAlsoFromAnInterruptedThread() throws IOException {
        CompletableFuture<Void> busy = new CompletableFuture<>();
        try (Socket peer = connect()) {
            loop.execute(busy::join);

            Thread.currentThread().interrupt();
            send(1, 100);

            assertThat(Thread.interrupted()).isTrue();
            expect(peer, 1, 100);
        } finally {
            busy.complete(null);
        }
    }

    @Test
    void shouldKeepFramesWholeWhenTheSocketFills() throws IOException {
        try (Socket peer = connect()) {
            for (int number = 0; number < 200; number++) {
                send(number, 8_000);
                loop.submit(() -> {}).syncUninterruptibly();
            }

            for (int number = 0; number < 200; number++) {
                expect(peer, number, 8_000);
            }
        }
    }

    @Test
    void shouldWriteWhatWasQueuedWhileASenderOwnedTheSocket() throws IOException {
        try (Socket peer = connect()) {
            outgoing.send(new ByteArrayInputStream(content(1, 100)) {
                @Override
                public void close() {
                    send(2, 100);
                    loop.submit(() -> {}).syncUninterruptibly();
                }
            });

            expect(peer, 1, 100);
            expect(peer, 2, 100);
        }
    }

    @Test
    void shouldNotLetASmallMessageOvertakeALargeOne() throws IOException {
        try (Socket peer = connect()) {
            for (int number = 0; number < 500; number++) {
                send(number, 9_000);
                send(number, 10);
                expect(peer, number, 9_000);
                expect(peer, number, 10);
            }
        }
    }

    private Socket connect() throws IOException {
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            new Bootstrap()
                    .group(loop)
                    .channel(NioSocketChannel.class)
                    .option(ChannelOption.SO_SNDBUF, 128 << 10)
                    .handler(new ChannelInboundHandlerAdapter() {
                        @Override
                        public void channelActive(ChannelHandlerContext context) {
                            outgoing.connected(context, () -> {});
                        }

                        @Override
                        public void channelWritabilityChanged(ChannelHandlerContext context) {
                            outgoing.write();
                        }
                    })
                    .connect(server.getLocalSocketAddress())
                    .syncUninterruptibly();
            loop.submit(() -> {}).syncUninterruptibly();
            Socket peer = server.accept();
            peer.setSoTimeout(20_000);
            return peer;
        }
    }

    private void send(int number, int length) {
        outgoing.send(new ByteArrayInputStream(content(number, length)));
    }

    private static void expect(Socket peer, int number, int length) throws IOException {
        DataInputStream frames = new DataInputStream(peer.getInputStream());
        assertThat(frames.readInt()).isEqualTo(length);
        assertThat(frames.readNBytes(length)).isEqualTo(content(number, length));
    }

    private static byte[] content(int number, int length) {
        byte[] content = new byte[length];
        new Random(number).nextBytes(content);
        return content;
    }
}
