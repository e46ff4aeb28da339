package io.thalweg.broker.net;

import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.RoomMeters;
import java.net.SocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts and logs the connections of one port that are closed for lack of direct memory. Netty, gRPC and the TLS
 * handler close them in many places, mostly without a message, so the failure is detected where a connection allocates
 * its buffers. Thread-safe.
 */
public final class MemoryFailures {
    private static final Logger LOG = LoggerFactory.getLogger(MemoryFailures.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** A connection that outlives a failed allocation by this time was closed for another reason. */
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final String port;
    private final LongSupplier nanos;
    private final LongAdder closed = new LongAdder();
    private final AtomicLong nextLogNanos;

    public MemoryFailures(String port, LongSupplier nanos, MetricsRegistry metrics) {
        this.port = port;
        this.nanos = nanos;
        this.nextLogNanos = new AtomicLong(nanos.getAsLong());
        RoomMeters.outOfMemory(metrics, port, closed);
    }

    /** Watches all connections that a port accepts from now on. */
    public void watchAll(ConnectionBound connections) {
        connections.onRegistered(this::watch);
    }

    /** Watches a connection that has not read anything yet. */
    public void watch(Channel connection) {
        connection.config().setAllocator(new ConnectionAllocator(connection));
    }

    private void onClosed(SocketAddress from, OutOfMemoryError cause) {
        closed.increment();
        long now = nanos.getAsLong();
        long due = nextLogNanos.get();
        if (now - due >= 0 && nextLogNanos.compareAndSet(due, now + LOG_INTERVAL_NANOS)) {
            LOG.warn(
                    "Closed the connection from {} to the {} port for lack of direct memory ({} on this port since the"
                            + " start): {}. Raise -XX:MaxDirectMemorySize in THALWEG_JAVA_OPTS, or reduce the number"
                            + " of connections and the size of their requests.",
                    from,
                    port,
                    closed.sum(),
                    cause.getMessage());
        }
    }

    /** Passes all allocations to the connection's original allocator. */
    private final class ConnectionAllocator extends AbstractByteBufAllocator {
        private final Channel connection;
        private final ByteBufAllocator memory;
        private final AtomicBoolean failed = new AtomicBoolean();
        private volatile long failedNanos;

        ConnectionAllocator(Channel connection) {
            super(true);
            this.connection = connection;
            this.memory = connection.alloc();
        }

        @Override
        protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
            return memory.heapBuffer(initialCapacity, maxCapacity);
        }

        @Override
        protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
            try {
                return memory.directBuffer(initialCapacity, maxCapacity);
            } catch (OutOfMemoryError e) {
                onFailure(e);
                throw e;
            }
        }

        @Override
        public boolean isDirectBufferPooled() {
            return memory.isDirectBufferPooled();
        }

        private void onFailure(OutOfMemoryError cause) {
            failedNanos = nanos.getAsLong();
            if (!failed.getAndSet(true) && connection.isOpen()) {
                SocketAddress from = connection.remoteAddress();
                connection.closeFuture().addListener(done -> {
                    if (nanos.getAsLong() - failedNanos < CLOSE_NANOS) {
                        onClosed(from, cause);
                    }
                });
            }
        }
    }
}
