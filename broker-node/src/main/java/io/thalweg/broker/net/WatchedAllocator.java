package io.thalweg.broker.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The memory of a broker's gRPC, as gRPC would set it up itself. When none is left outside the heap, Netty closes the
 * connection that asked for some and goes on, which is right while others still get some. A broker in which nobody does
 * for longer serves nobody but holds its leases: then the listener is told, and the process should end. Thread-safe.
 */
final class WatchedAllocator extends PooledByteBufAllocator {
    /** How long memory may be refused to everybody. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Without a refusal for so long, memory has come back. */
    static final long CALM_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Logger LOG = LoggerFactory.getLogger(WatchedAllocator.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** Chunks of 2 MiB with pages of 8 KiB. */
    private static final int MOST_ORDER = 8;

    private final LongSupplier nanoClock;
    private final Consumer<Throwable> onFatal;
    private final Object lock = new Object();
    /** Written under the lock, and read without it for each buffer. */
    private volatile boolean refusing;
    // Guarded by lock.
    private long firstNanos;
    private long lastNanos;
    private long nextLogNanos;

    WatchedAllocator(LongSupplier nanoClock, Consumer<Throwable> onFatal) {
        super(
                defaultPreferDirect(),
                defaultNumHeapArena(),
                defaultNumDirectArena(),
                defaultPageSize(),
                MOST_ORDER,
                defaultSmallCacheSize(),
                defaultNormalCacheSize(),
                defaultUseCacheForAllThreads());
        this.nanoClock = nanoClock;
        this.onFatal = onFatal;
        this.nextLogNanos = nanoClock.getAsLong();
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
        ByteBuf buffer;
        try {
            buffer = super.newDirectBuffer(initialCapacity, maxCapacity);
        } catch (OutOfMemoryError e) {
            refused(e);
            throw e;
        }
        if (refusing && initialCapacity >= defaultPageSize()) {
            granted();
        }
        return buffer;
    }

    /** Somebody got a page or more, so the broker serves. Crumbs of a page are there even when nothing else is. */
    private void granted() {
        synchronized (lock) {
            refusing = false;
        }
    }

    /** Somebody got no memory. */
    void refused(OutOfMemoryError cause) {
        long now = nanoClock.getAsLong();
        boolean tooLong;
        boolean logs;
        synchronized (lock) {
            if (!refusing || now - lastNanos > CALM_NANOS) {
                refusing = true;
                firstNanos = now;
            }
            lastNanos = now;
            tooLong = now - firstNanos >= PATIENCE_NANOS;
            logs = now - nextLogNanos >= 0;
            nextLogNanos = logs ? now + LOG_INTERVAL_NANOS : nextLogNanos;
        }
        if (logs) {
            // Also covers reads from the disk and connections to other brokers, which belong to no port.
            LOG.warn(
                    "Direct memory is exhausted, so fetches and connections fail: {}. Raise -XX:MaxDirectMemorySize in"
                            + " THALWEG_JAVA_OPTS.",
                    cause.getMessage());
        }
        if (tooLong) {
            onFatal.accept(cause);
        }
    }
}
