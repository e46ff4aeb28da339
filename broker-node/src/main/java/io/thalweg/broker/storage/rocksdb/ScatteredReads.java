package io.thalweg.broker.storage.rocksdb;

import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.LongSupplier;

/**
 * Performs the reads of one fetch, in parallel if they wait for the disk. Thread-safe.
 *
 * <p>The batches of a partition are scattered among those of all others, so the kernel cannot read them ahead, and
 * each would add one round trip to the disk. Java cannot ask whether a range is cached, so the caller starts alone, and
 * shares the rest with a pool once consecutive reads were too slow for memory. A wrong guess costs only time.
 */
final class ScatteredReads implements AutoCloseable {
    /** A single slow read may just have been preempted. */
    static final int SLOW_READS = 2;

    static final int THREADS = 7;

    /** Reading and verifying cached pages takes less than this, plus the time for their bytes at the rate below. */
    private static final long MAX_CACHED_NANOS = 30_000;

    private static final int MIN_CACHED_BYTES_PER_NANO = 1;
    private static final long IDLE_SECONDS = 30;

    private final LongSupplier nanoClock;
    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(THREADS),
            task -> {
                Thread thread = new Thread(task, "thalweg-disk-read");
                thread.setDaemon(true);
                return thread;
            },
            new ThreadPoolExecutor.DiscardPolicy());

    /** @param action may run on any thread, at the same time as those of the other reads */
    record Read(int bytes, Runnable action) {}

    ScatteredReads(LongSupplier nanoClock) {
        this.nanoClock = nanoClock;
        pool.allowCoreThreadTimeOut(true);
    }

    /** Throws the failure of the earliest read in the list. No read is running when this method returns or throws. */
    void run(List<Read> reads) {
        int next = 0;
        for (int slow = 0; next < reads.size() && slow < SLOW_READS; next++) {
            Read read = reads.get(next);
            long start = nanoClock.getAsLong();
            read.action().run();
            long nanos = nanoClock.getAsLong() - start;
            slow = nanos > MAX_CACHED_NANOS + read.bytes() / MIN_CACHED_BYTES_PER_NANO ? slow + 1 : 0;
        }
        if (next < reads.size()) {
            runInParallel(reads.subList(next, reads.size()));
        }
    }

    /** The caller takes part, so it never waits for a pool that is busy with other fetches. */
    private void runInParallel(List<Read> reads) {
        AtomicInteger next = new AtomicInteger();
        Semaphore finished = new Semaphore(1 - reads.size());
        AtomicReferenceArray<Throwable> failures = new AtomicReferenceArray<>(reads.size());
        Runnable worker = () -> {
            for (int index = next.getAndIncrement(); index < reads.size(); index = next.getAndIncrement()) {
                try {
                    reads.get(index).action().run();
                } catch (RuntimeException | Error e) {
                    failures.set(index, e);
                } finally {
                    finished.release();
                }
            }
        };
        try {
            for (int thread = 0; thread < Math.min(THREADS, reads.size() - 1); thread++) {
                pool.execute(worker);
            }
        } finally {
            worker.run();
            // The caller frees the buffer and may close the store afterwards, so it must wait even if interrupted.
            finished.acquireUninterruptibly();
        }
        for (int index = 0; index < reads.size(); index++) {
            if (failures.get(index) instanceof RuntimeException failure) {
                throw failure;
            } else if (failures.get(index) instanceof Error failure) {
                throw failure;
            }
        }
    }

    @Override
    public void close() {
        pool.shutdown();
    }
}
