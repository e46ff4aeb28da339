package io.thalweg.broker.runtime.share;

import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The share thread and its reader threads. Thread-safe. */
final class ShareThreads {
    private static final int READERS = 4;
    private static final long STOP_SECONDS = 10;

    private final Consumer<Throwable> onFatal;
    private final ExecutorService readers;
    private volatile @Nullable Thread thread;
    private volatile boolean parked;
    private volatile boolean stopping;

    ShareThreads(Consumer<Throwable> onFatal) {
        this.onFatal = onFatal;
        AtomicInteger next = new AtomicInteger();
        // The queue holds at most three jobs for each loaded state, and one for each admitted request.
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                READERS,
                READERS,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                task -> newThread(task, "thalweg-share-reader-" + next.getAndIncrement(), onFatal),
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        this.readers = pool;
    }

    private static Thread newThread(Runnable task, String name, Consumer<Throwable> onFatal) {
        Thread created = new Thread(task, name);
        created.setDaemon(true);
        created.setUncaughtExceptionHandler((failed, cause) -> onFatal.accept(cause));
        return created;
    }

    void start(ShareLoop loop) {
        Thread created = newThread(() -> run(loop), "thalweg-share", onFatal);
        thread = created;
        created.start();
    }

    private void run(ShareLoop loop) {
        while (!stopping) {
            long millis = loop.turn();
            parked = true;
            if (millis > 0 && !loop.hasMail() && !stopping) {
                LockSupport.parkNanos(this, TimeUnit.MILLISECONDS.toNanos(Math.min(millis, 60_000)));
            }
            parked = false;
        }
        loop.close();
    }

    void signal() {
        if (parked) {
            LockSupport.unpark(thread);
        }
    }

    void read(Runnable job) {
        readers.execute(() -> {
            if (!stopping) {
                job.run();
            }
        });
    }

    /** Does not interrupt the readers, because an interrupt would close the files that they read. */
    void stop() {
        stopping = true;
        Thread running = thread;
        LockSupport.unpark(running);
        readers.shutdown();
        try {
            if (running != null) {
                running.join(TimeUnit.SECONDS.toMillis(STOP_SECONDS));
            }
            readers.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
