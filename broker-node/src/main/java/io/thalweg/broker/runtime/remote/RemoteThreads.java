package io.thalweg.broker.runtime.remote;

import io.thalweg.broker.tier.TierParts;
import io.thalweg.metadata.model.PartitionUid;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** The threads of {@link RemoteReads}. They exist only while records are being read from object storage. */
public final class RemoteThreads implements AutoCloseable {
    private final ScheduledThreadPoolExecutor pool;

    public RemoteThreads(ThreadFactory threads) {
        // The additional thread runs the timers while all loads hang.
        pool = new ScheduledThreadPoolExecutor(
                RemoteReads.MAX_LOADS + 1, threads, new ThreadPoolExecutor.DiscardPolicy());
        pool.setKeepAliveTime(1, TimeUnit.MINUTES);
        pool.allowCoreThreadTimeOut(true);
    }

    public RemotePorts ports(Function<PartitionUid, TierParts> segments, LongSupplier nanos) {
        return new RemotePorts(
                segments,
                pool,
                task -> pool.schedule(task, RemotePorts.TICK_MILLIS, TimeUnit.MILLISECONDS),
                () -> TimeUnit.NANOSECONDS.toMillis(nanos.getAsLong()));
    }

    /** Does not wait for requests in progress, which use no local state. */
    @Override
    public void close() {
        pool.shutdownNow();
    }
}
