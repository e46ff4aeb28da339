package io.thalweg.cli.copy;

import io.thalweg.cli.copy.schedule.CopyMode;
import io.thalweg.cli.copy.schedule.CopyScheduler;
import io.thalweg.cli.copy.schedule.CopyStep;
import io.thalweg.cli.copy.schedule.StepResult;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Gives a {@link CopyPipeline} threads and clocks. The calling thread owns the scheduler. */
public final class CopyRunner {
    private static final long STOP_SECONDS = 10;

    private final long originNanos = System.nanoTime();

    /** Has at most one entry for each step that the scheduler has started. */
    private final BlockingQueue<Runnable> mailbox = new LinkedBlockingQueue<>();

    private final CopyPipeline pipeline;

    private CopyRunner(CopyPipeline pipeline) {
        this.pipeline = pipeline;
    }

    /** Copies one cut. */
    public static void once(CopySource source, CopyTarget target) throws InterruptedException {
        run(CopyMode.ONCE, source, target, new RetryNotes(unused -> {}, System::nanoTime));
    }

    /** Returns the last cut. A continuous copy ends only with an interrupt, or a failure that waiting cannot fix. */
    public static Cut run(CopyMode mode, CopySource source, CopyTarget target, RetryNotes retries)
            throws InterruptedException {
        var pipeline = new CopyPipeline(mode, source, target, retries, System::currentTimeMillis);
        ExecutorService pool = Executors.newCachedThreadPool();
        try {
            new CopyRunner(pipeline).drive(mode.isSerial() ? Runnable::run : pool);
            return pipeline.committed();
        } finally {
            pool.shutdownNow();
            pool.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        }
    }

    private void drive(Executor threads) throws InterruptedException {
        CopyScheduler<CopyLane> scheduler = pipeline.scheduler();
        while (!scheduler.isFinished()) {
            CopyStep<CopyLane> step = scheduler.next(nowMillis());
            if (step != null) {
                threads.execute(() -> mailbox.add(execute(step)));
            }
            Runnable ended = mailbox.poll(scheduler.dueMillis() - nowMillis(), TimeUnit.MILLISECONDS);
            if (ended != null) {
                ended.run();
            }
        }
    }

    private Runnable execute(CopyStep<CopyLane> step) {
        try {
            StepResult result = pipeline.execute(step, this::nowMillis);
            return () -> pipeline.ended(step, result, nowMillis());
        } catch (RuntimeException | Error e) {
            return () -> Workers.rethrow(e);
        }
    }

    private long nowMillis() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - originNanos);
    }
}
