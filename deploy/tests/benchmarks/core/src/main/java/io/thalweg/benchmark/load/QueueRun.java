package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadLoop;
import io.thalweg.benchmark.driver.WorkerSpec;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * Fills a topic with a backlog, and lets the workers of a share group process it. If the backlog ends early, a new
 * group processes it again. The start of each group and the last tenth of the backlog are not measured, because not all
 * workers are busy then.
 */
record QueueRun(Driver driver, Workload workload, ProcessSet processes, int workMillis) {
    private static final int MAX_START_SECONDS = 120;
    private static final int MAX_LEAD_IN_SECONDS = 6;
    private static final int CEILING_SECONDS = 4;

    Map<Metric, Double> run() throws InterruptedException {
        long backlog = Backlog.write(driver, workload);
        String topic = workload.topic().name();
        long spanNanos = TimeUnit.SECONDS.toNanos(workload.span().seconds());
        Usage used = Usage.NONE;
        long records = 0;
        for (int round = 0; used.nanos() < spanNanos; round++) {
            WorkerSpec spec = new WorkerSpec(
                    topic,
                    topic + "-" + round,
                    workload.records().producers(),
                    workMillis,
                    workload.kind() != Workload.Kind.QUEUE_CALLS);
            try (LoadLoop workers = driver.workers(spec)) {
                if (!await(workers, 1, TimeUnit.SECONDS.toNanos(MAX_START_SECONDS))) {
                    throw new IllegalStateException("the workers processed no record in " + MAX_START_SECONDS + " s");
                }
                await(workers, backlog / 10, TimeUnit.SECONDS.toNanos(MAX_LEAD_IN_SECONDS));
                Usage begin = processes.usage();
                long before = workers.records();
                await(workers, backlog - backlog / 10, spanNanos - used.nanos());
                records += workers.records() - before;
                used = used.plus(processes.since(begin));
            }
        }
        Map<Metric, Double> results =
                new EnumMap<>(Throughput.of(records, workload.records().bytes(), used));
        results.put(Metric.BUSY_CORES, used.cpuSeconds() / used.seconds());
        if (workMillis > 0) {
            results.put(Metric.SHARE_OF_CEILING, records / used.seconds() / ceiling());
        }
        return results;
    }

    /** Returns the records per second of workers that need no broker. Waking their threads costs CPU time too. */
    private double ceiling() throws InterruptedException {
        WorkerSpec spec = new WorkerSpec("", "", workload.records().producers(), workMillis, true);
        long begin = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        long end = begin + TimeUnit.SECONDS.toNanos(CEILING_SECONDS);
        LongAdder records = new LongAdder();
        List<Thread> threads = new ArrayList<>();
        for (int index = 0; index < spec.workers(); index++) {
            Thread thread = new Thread(() -> {
                for (long now = System.nanoTime(); now - end < 0; now = System.nanoTime()) {
                    spec.work();
                    records.add(now - begin >= 0 ? 1 : 0);
                }
            });
            thread.start();
            threads.add(thread);
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return records.doubleValue() / CEILING_SECONDS;
    }

    /** Returns whether the workers have processed so many records in time. */
    private static boolean await(LoadLoop workers, long records, long nanos) throws InterruptedException {
        long deadline = System.nanoTime() + nanos;
        while (workers.records() < records) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            TimeUnit.MILLISECONDS.sleep(10);
        }
        return true;
    }
}
