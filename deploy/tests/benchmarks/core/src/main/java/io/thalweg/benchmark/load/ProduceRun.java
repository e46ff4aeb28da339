package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Measures saturated producers. */
final class ProduceRun {
    private static final int MINUTE = 60;

    private final Driver driver;
    private final Workload workload;
    private final ProcessSet processes;

    /** What was acknowledged and used in the measured time. */
    private record Window(long records, Usage used) {}

    ProduceRun(Driver driver, Workload workload, ProcessSet processes) {
        this.driver = driver;
        this.workload = workload;
        this.processes = processes;
    }

    Map<Metric, Double> run() throws InterruptedException {
        OptionalLong diskBefore = processes.disk().written();
        IndexProgress index = workload.kind().needsKeyIndex() ? new IndexProgress(processes) : null;
        Senders senders = new Senders(driver, workload);
        Map<Metric, Double> results = new EnumMap<>(Metric.class);
        Window window;
        long sent;
        try {
            window = measure(senders, results);
        } finally {
            sent = senders.stop();
        }
        if (index != null) {
            Usage begin = processes.usage();
            index.await(sent);
            Usage rest = processes.since(begin);
            results.put(Metric.INDEX_CATCH_UP, rest.seconds() * 1e3);
            window = new Window(window.records(), window.used().plus(rest, (double) window.records() / sent));
        }
        // The records of the lead-in cause their share of the deferred work.
        long deferred = Math.round((double) awaitDeferredWork() * window.records() / sent);
        Usage used = window.used().withMoreBrokerTicks(deferred);
        results.putAll(Throughput.of(window.records(), workload.records().bytes(), used));
        if (workload.span().restSeconds() > 0) {
            results.put(Metric.DEFERRED_SHARE, 1 - window.used().cpuSeconds() / used.cpuSeconds());
        }
        results.put(Metric.FAILED_RECORDS, (double) senders.failures());
        OptionalLong diskAfter = processes.disk().written();
        if (diskBefore.isPresent() && diskAfter.isPresent()) {
            double written = diskAfter.getAsLong() - diskBefore.getAsLong();
            double stored = (double) sent
                    * workload.records().bytes()
                    * workload.topic().replicas();
            results.put(Metric.DISK_BYTES, written / stored);
        }
        return results;
    }

    private long awaitDeferredWork() throws InterruptedException {
        List<Path> threads = processes.storeThreads();
        return DeferredWork.await(
                threads.isEmpty() ? 0 : workload.span().restSeconds(),
                () -> threads.stream().mapToLong(CpuTime::ticks).sum(),
                DeferredWork.Sleeper.REAL);
    }

    private Window measure(Senders senders, Map<Metric, Double> results) throws InterruptedException {
        TimeUnit.SECONDS.sleep(workload.span().leadInSeconds());
        Usage begin = processes.usage();
        senders.restartMeter();
        results.putAll(awaitEnd(senders));
        // A cold system may need longer than a short warm-up round for its first acknowledgement.
        for (int second = 0; second < MINUTE && senders.acknowledged() == 0; second++) {
            TimeUnit.SECONDS.sleep(1);
        }
        Meter all = senders.meter();
        Window window = new Window(all.records(), processes.since(begin));
        results.put(Metric.ACK_P50, all.millis(50));
        results.put(Metric.ACK_P99, all.millis(99));
        results.put(Metric.ACK_P999, all.millis(99.9));
        results.put(Metric.ACK_MAX, all.millis(100));
        results.put(Metric.BROKER_MEGABYTES, processes.brokerMegabytes());
        return window;
    }

    /** Waits for the measured time. Returns the figures of its first and its last minute, if it has both. */
    private Map<Metric, Double> awaitEnd(Senders senders) throws InterruptedException {
        Map<Metric, Double> results = new EnumMap<>(Metric.class);
        int seconds = workload.span().seconds();
        if (seconds < 2 * MINUTE) {
            TimeUnit.SECONDS.sleep(seconds);
            return results;
        }
        results.putAll(nextMinute(senders, Metric.FIRST_MINUTE, Metric.FIRST_MINUTE_CPU));
        TimeUnit.SECONDS.sleep(seconds - 2L * MINUTE);
        results.putAll(nextMinute(senders, Metric.LAST_MINUTE, Metric.LAST_MINUTE_CPU));
        return results;
    }

    private Map<Metric, Double> nextMinute(Senders senders, Metric rate, Metric cost) throws InterruptedException {
        Usage begin = processes.usage();
        long before = senders.acknowledged();
        TimeUnit.SECONDS.sleep(MINUTE);
        long records = senders.acknowledged() - before;
        Usage used = processes.since(begin);
        double gigabytes = records * workload.records().bytes() / 1e9;
        return Map.of(rate, records / used.seconds(), cost, used.cpuSeconds() / gigabytes);
    }
}
