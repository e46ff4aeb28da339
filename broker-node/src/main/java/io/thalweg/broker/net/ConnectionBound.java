package io.thalweg.broker.net;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.thalweg.broker.rpc.CallerAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands before a listening socket and closes what it accepts beyond a bound, before anything is read from it or kept
 * for it. Thread-safe.
 */
@Sharable
public final class ConnectionBound extends ChannelInboundHandlerAdapter {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectionBound.class);

    private final int most;
    private final AtomicInteger open = new AtomicInteger();
    private final AtomicInteger refusedInARow = new AtomicInteger();
    private final Map<SocketAddress, Channel> connections = new ConcurrentHashMap<>();

    private final List<Consumer<Channel>> watchers = new CopyOnWriteArrayList<>();
    private final boolean displaces;
    private final Consumer<String> onMonopoly;

    /** The newest connection of each address is last. */
    @GuardedBy("this")
    private final Map<String, Deque<Channel>> byAddress = new HashMap<>();

    /** @param most how many connections there may be at once */
    public ConnectionBound(int most) {
        this(most, false, address -> {});
    }

    /**
     * @param displaces whether, at the limit, an address with more than half of the connections loses its newest one to
     *     another address
     * @param onMonopoly receives that address for each connection that arrives at the limit
     */
    public ConnectionBound(int most, boolean displaces, Consumer<String> onMonopoly) {
        this.most = most;
        this.displaces = displaces;
        this.onMonopoly = onMonopoly;
    }

    /** The watcher receives each new connection on its event loop, with all handlers added and nothing read. */
    void onRegistered(Consumer<Channel> watcher) {
        watchers.add(watcher);
    }

    /** Resets a connection, past the handlers, which would wait for its streams. The kernel drops its buffers too. */
    static void abort(Channel connection) {
        connection.eventLoop().execute(() -> {
            if (connection.isOpen()) {
                connection.config().setOption(ChannelOption.SO_LINGER, 0);
                connection.unsafe().close(connection.voidPromise());
            }
        });
    }

    /** How many connections there are. */
    public int open() {
        return open.get();
    }

    /** How many connections there may be. */
    public int most() {
        return most;
    }

    /** Closes the connection from that address, if there is one; does not wait. */
    void close(SocketAddress from) {
        Channel connection = connections.get(from);
        if (connection != null) {
            abort(connection);
        }
    }

    /** Closes all connections behind what is queued for them, past the handlers, which would wait; does not wait. */
    public void closeAll() {
        for (Channel connection : connections.values()) {
            ChannelHandlerContext first = connection.pipeline().firstContext();
            if (first != null) {
                first.close();
            }
        }
    }

    /** Passes an event to the handlers of all connections. */
    public void broadcast(Object event) {
        connections.values().stream()
                .filter(Channel::isRegistered)
                .forEach(connection -> connection.pipeline().fireUserEventTriggered(event));
    }

    /** Returns whether the connections that are open now have closed in time. */
    public boolean awaitClosed(long timeoutMillis) throws InterruptedException {
        List<Channel> present = List.copyOf(connections.values());
        var closed = new CountDownLatch(present.size());
        present.forEach(connection -> connection.closeFuture().addListener(any -> closed.countDown()));
        return closed.await(timeoutMillis, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (!(message instanceof Channel connection)) {
            context.fireChannelRead(message);
            return;
        }
        SocketAddress from = connection.remoteAddress();
        String address = CallerAddress.of(from);
        if (open.incrementAndGet() > most && !makeRoomFor(address)) {
            open.decrementAndGet();
            connection.unsafe().closeForcibly();
            if (refusedInARow.getAndIncrement() == 0) {
                LOG.warn(
                        "Closed a new connection to {}: the limit of {} open connections is reached.",
                        context.channel().localAddress(),
                        most);
            }
            return;
        }
        refusedInARow.set(0);
        remember(address, connection);
        connection.closeFuture().addListener(closed -> {
            if (from != null) {
                connections.remove(from, connection);
            }
            forget(address, connection);
            open.decrementAndGet();
        });
        if (from != null) {
            connections.put(from, connection);
        }
        connection.pipeline().addLast(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRegistered(ChannelHandlerContext own) {
                own.fireChannelRegistered().pipeline().remove(this);
                watchers.forEach(watcher -> watcher.accept(connection));
            }
        });
        context.fireChannelRead(message);
    }

    private boolean makeRoomFor(String address) {
        Channel newest = newestOfMajority();
        if (newest == null) {
            return false;
        }
        String owner = CallerAddress.of(newest.remoteAddress());
        onMonopoly.accept(owner);
        if (owner.equals(address) || !displaces) {
            return false;
        }
        forget(owner, newest);
        abort(newest);
        return true;
    }

    /** Rounds up, or two addresses would displace each other in turn at an odd limit. */
    private synchronized @Nullable Channel newestOfMajority() {
        for (Deque<Channel> own : byAddress.values()) {
            if (own.size() > (most + 1) / 2) {
                return own.getLast();
            }
        }
        return null;
    }

    private synchronized void remember(String address, Channel connection) {
        byAddress.computeIfAbsent(address, absent -> new ArrayDeque<>()).add(connection);
    }

    private synchronized void forget(String address, Channel connection) {
        Deque<Channel> own = byAddress.get(address);
        if (own != null && own.removeLastOccurrence(connection) && own.isEmpty()) {
            byAddress.remove(address);
        }
    }
}
