package io.thalweg.broker.net;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.thalweg.broker.net.tls.TlsAcceptor;
import io.thalweg.stream.Payload;
import io.thalweg.stream.StreamPort;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Event loops of a broker's gRPC: one instance for its clients, one for the other brokers, whose port and channels
 * share it, so that many clients do not keep replication and sessions waiting. Few loops with much to do each cost
 * less than many that are woken for every message. Close it after the ports and channels.
 */
public final class EventLoops implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);
    private static final long CLOSE_SECONDS = 1;
    private static final long TERMINATION_TIMEOUT_SECONDS = 5;

    private final EventLoopGroup group;
    private final ByteBufAllocator memory;
    private final ReadBuffers reads;

    /**
     * @param name what the threads are called
     * @param onFatal told when the network gets no memory for long
     */
    public EventLoops(String name, int threads, Consumer<Throwable> onFatal) {
        memory = new WatchedAllocator(System::nanoTime, onFatal);
        reads = new ReadBuffers(memory);
        group = new MultiThreadIoEventLoopGroup(
                threads, new DefaultThreadFactory(name, true), NioIoHandler.newFactory());
    }

    /** As many as partition loops: half as many as processors, at least one. */
    public static int forProcessors(int processors) {
        return Math.max(1, processors / 2);
    }

    public EventLoopGroup group() {
        return group;
    }

    /** Runs a task, which must not block, on one of the loops until they are closed. */
    public void every(long millis, Runnable task) {
        group.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Completes when every loop has run the tasks that are queued now. */
    public CompletableFuture<Void> drained() {
        List<CompletableFuture<Void>> loops = new ArrayList<>();
        group.forEach(loop -> loops.add(CompletableFuture.runAsync(() -> {}, loop)));
        return CompletableFuture.allOf(loops.toArray(CompletableFuture<?>[]::new));
    }

    /** Where connections get their buffers from. */
    public ByteBufAllocator memory() {
        return memory;
    }

    /** Memory for what goes from the disk to the network. */
    public Payload.Source payloads() {
        return reads;
    }

    /** A listening socket that has no more than so many connections at once, and takes direct streams out of them. */
    static ServerChannel listening(ConnectionBound bound, StreamPort directStreams, @Nullable TlsAcceptor tls) {
        Channel channel = new NioServerSocketChannel();
        channel.pipeline().addLast(bound, directStreams);
        if (tls != null) {
            channel.pipeline().addLast(tls);
        }
        return (ServerChannel) channel;
    }

    /**
     * Waits for the threads to end. Only then are their ports free: NIO closes a socket at the next pass of its
     * selector, after the channel has reported that it is closed.
     */
    @Override
    public void close() {
        if (!group.shutdownGracefully(0, CLOSE_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(TERMINATION_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            LOG.warn("A network thread is still running {} s after its shutdown", TERMINATION_TIMEOUT_SECONDS);
        }
        reads.close();
    }
}
