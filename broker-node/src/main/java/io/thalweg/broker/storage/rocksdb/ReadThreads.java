package io.thalweg.broker.storage.rocksdb;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The threads that wait for the disk on behalf of readers. They exist only while uncached batches are read. */
final class ReadThreads implements AutoCloseable {
    private static final int READS_PER_PLANNER = 4;
    private static final long IDLE_SECONDS = 10;

    private final ExecutorService readers;
    private final ExecutorService planners;

    ReadThreads(int maxReads) {
        readers = pool("thalweg-disk-", maxReads);
        planners = pool("thalweg-replay-", Math.max(1, maxReads / READS_PER_PLANNER));
    }

    /** For {@link io.thalweg.broker.storage.cache.DiskReads}. */
    Executor readers() {
        return readers;
    }

    /** For {@link Replays}. */
    Executor planners() {
        return planners;
    }

    private static ExecutorService pool(String prefix, int threads) {
        AtomicInteger next = new AtomicInteger();
        ThreadFactory factory = task -> {
            Thread thread = new Thread(task, prefix + next.getAndIncrement());
            thread.setDaemon(true);
            return thread;
        };
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                factory,
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** No call of the store may be running, because it could wait for a load that never begins. */
    @Override
    public void close() {
        planners.shutdown();
        readers.shutdown();
    }
}
