package io.thalweg.stream;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.thalweg.stream.tls.Encryption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects to other ends. Thread-safe. */
public final class Dialler {
    private final Bootstrap connections;
    private final Executor lookups;

    /** Where another end is. */
    @FunctionalInterface
    public interface Addresses {
        /** The addresses to try, one after the other, at least one; may take long. */
        List<InetSocketAddress> lookUp() throws IOException;
    }

    /**
     * @param loops whose threads carry the streams
     * @param memory where buffers come from
     * @param connectMillis how long an address may take
     * @param lookups where names are looked up
     */
    public Dialler(EventLoopGroup loops, ByteBufAllocator memory, int connectMillis, Executor lookups) {
        this.connections = new Bootstrap()
                .group(loops)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.ALLOCATOR, memory)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, connectMillis);
        this.lookups = lookups;
    }

    /**
     * Begins to connect and returns at once.
     *
     * @param encryption null for plaintext
     * @param handler makes the handler of each attempt
     * @param connecting told each connection that is begun
     * @param failed told if none stands
     */
    void dial(
            Addresses addresses,
            @Nullable Encryption encryption,
            Supplier<Connection> handler,
            Consumer<Channel> connecting,
            Consumer<Throwable> failed) {
        Runnable lookup = () -> {
            try {
                new Attempt(addresses.lookUp(), encryption, handler, connecting, failed).connect(0);
            } catch (IOException | RuntimeException e) {
                failed.accept(e);
            }
        };
        try {
            lookups.execute(lookup);
        } catch (OutOfMemoryError e) {
            failed.accept(e); // The process has reached its thread limit, which may be temporary.
        }
    }

    private final class Attempt {
        private final List<InetSocketAddress> addresses;
        private final @Nullable Encryption encryption;
        private final Supplier<Connection> handler;
        private final Consumer<Channel> connecting;
        private final Consumer<Throwable> failed;

        Attempt(
                List<InetSocketAddress> addresses,
                @Nullable Encryption encryption,
                Supplier<Connection> handler,
                Consumer<Channel> connecting,
                Consumer<Throwable> failed) {
            this.addresses = addresses;
            this.encryption = encryption;
            this.handler = handler;
            this.connecting = connecting;
            this.failed = failed;
        }

        void connect(int index) {
            // The client or broker may have been closed during the lookup.
            if (connections.config().group().isShuttingDown()) {
                failed.accept(new ClosedChannelException());
                return;
            }
            ChannelHandler first = encryption == null
                    ? handler.get()
                    : new Handshake(encryption, handler.get(), cause -> tryNext(index, cause));
            ChannelFuture connected = connections.clone().handler(first).connect(addresses.get(index));
            connecting.accept(connected.channel());
            connected.addListener(done -> {
                if (!done.isSuccess()) {
                    tryNext(index, done.cause());
                }
            });
        }

        private void tryNext(int index, Throwable cause) {
            if (index + 1 < addresses.size()) {
                connect(index + 1);
            } else {
                failed.accept(cause);
            }
        }
    }
}
