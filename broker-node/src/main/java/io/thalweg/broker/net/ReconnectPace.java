package io.thalweg.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import io.thalweg.broker.rpc.CallerAddress;
import io.thalweg.broker.security.authentication.FairQueue;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Limits the rate at which a port serves the new connections of addresses that keep reconnecting. Such a connection
 * waits, before its TLS handshake, with its first bytes unprocessed. That slows a reconnect loop, which a rejection
 * would not. Addresses are served round-robin. An address without recent short-lived connections never waits, so
 * neither does a fleet that connects after a restart. Thread-safe.
 */
public final class ReconnectPace {

    static final int TLS_COST = 10;
    static final int BURST_SECONDS = 3;

    /** A connection that ends sooner is short-lived. The counts of such connections are halved at this interval. */
    static final long PERIOD_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final int MIN_COUNT_TO_PACE = 2;
    private static final int MIN_COUNT_TO_REPORT = 20;
    private static final int MAX_ADDRESSES = 10_000;
    private static final int MAX_HELD_READS = 4;
    private static final long DRAIN_MILLIS = 5;
    private static final byte TLS_HANDSHAKE = 0x16;

    private final long intervalNanos;
    private final LongSupplier nanos;
    private final Consumer<String> onDelayed;

    /** The port's connection limit bounds it. */
    private final FairQueue<Gate> waiting = new FairQueue<>(Integer.MAX_VALUE);

    // Guarded by this.
    private final Map<String, Integer> shortLived = new HashMap<>();
    private long halvedNanos;
    private long nextTurnNanos;
    private boolean draining;

    /** @param onDelayed receives the address of each delayed connection, if that address reconnects often */
    public ReconnectPace(int perSecond, LongSupplier nanos, Consumer<String> onDelayed) {
        this.intervalNanos = TimeUnit.SECONDS.toNanos(1) / perSecond;
        this.nanos = nanos;
        this.onDelayed = onDelayed;
        this.halvedNanos = nanos.getAsLong();
        this.nextTurnNanos = halvedNanos - TimeUnit.SECONDS.toNanos(BURST_SECONDS);
    }

    /** Applies the limit to the connections that a port accepts. */
    public void watch(ConnectionBound port) {
        port.onRegistered(connection -> {
            watch(connection);
        });
    }

    void watch(Channel connection) {
        String address = CallerAddress.of(connection.remoteAddress());
        long openedNanos = nanos.getAsLong();
        connection.closeFuture().addListener(closed -> onClosed(address, openedNanos));
        if (count(address) >= MIN_COUNT_TO_PACE) {
            connection.pipeline().addFirst(new Gate(connection, address));
        }
    }

    private synchronized void onClosed(String address, long openedNanos) {
        if (nanos.getAsLong() - openedNanos < PERIOD_NANOS
                && (count(address) > 0 || shortLived.size() < MAX_ADDRESSES)) {
            shortLived.merge(address, 1, Integer::sum);
        }
    }

    private synchronized int count(String address) {
        long periods = (nanos.getAsLong() - halvedNanos) / PERIOD_NANOS;
        if (periods > 0) {
            halvedNanos += periods * PERIOD_NANOS;
            shortLived.replaceAll((each, count) -> count >> Math.min(periods, Integer.SIZE - 1));
            shortLived.values().removeIf(count -> count == 0);
        }
        return shortLived.getOrDefault(address, 0);
    }

    private synchronized boolean admitOrEnqueue(Gate gate) {
        if (!draining && hasTurn()) {
            nextTurnNanos += gate.cost * intervalNanos;
            return true;
        }
        waiting.add(gate.address, gate);
        if (!draining) {
            draining = true;
            drainLater(gate.connection.eventLoop());
        }
        return false;
    }

    private boolean hasTurn() {
        long now = nanos.getAsLong();
        nextTurnNanos = now - Math.min(now - nextTurnNanos, TimeUnit.SECONDS.toNanos(BURST_SECONDS));
        return now - nextTurnNanos > 0;
    }

    private void drainLater(EventLoop loop) {
        loop.schedule(() -> drain(loop), DRAIN_MILLIS, TimeUnit.MILLISECONDS);
    }

    private synchronized void drain(EventLoop loop) {
        while (hasTurn()) {
            Gate next = waiting.poll();
            if (next == null) {
                draining = false;
                return;
            }
            nextTurnNanos += next.cost * intervalNanos;
            next.connection.eventLoop().execute(next::open);
        }
        drainLater(loop);
    }

    /** Holds the first bytes of a connection. It keeps reading, so that a client that gives up uses no turn. */
    private final class Gate extends ChannelInboundHandlerAdapter {

        private final Channel connection;
        private final String address;
        private final Queue<ByteBuf> held = new ArrayDeque<>();
        private int cost;

        Gate(Channel connection, String address) {
            this.connection = connection;
            this.address = address;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            held.add(bytes);
            if (held.size() == 1) {
                cost = bytes.getByte(bytes.readerIndex()) == TLS_HANDSHAKE ? TLS_COST : 1;
                if (admitOrEnqueue(this)) {
                    open();
                    return;
                }
                if (count(address) >= MIN_COUNT_TO_REPORT) {
                    onDelayed.accept(address);
                }
            }
            if (!bytes.isWritable() || held.size() >= MAX_HELD_READS) {
                connection.config().setAutoRead(false);
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            // The HTTP/2 handler would request another read.
        }

        void open() {
            if (connection.isOpen()) {
                connection.pipeline().remove(this);
                connection.config().setAutoRead(true);
                while (!held.isEmpty()) {
                    connection.pipeline().fireChannelRead(held.remove());
                }
                connection.pipeline().fireChannelReadComplete();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            waiting.remove(address, this);
            held.forEach(ByteBuf::release);
            held.clear();
            context.fireChannelInactive();
        }
    }
}
