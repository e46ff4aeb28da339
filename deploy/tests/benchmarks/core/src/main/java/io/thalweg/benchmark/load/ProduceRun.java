package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** Measures saturated producers. */
final class ProduceRun {
    private static final int MINUTE = 60;

    private final Driver driver;
    private final Workload workload;
    private final ProcessSet processes;

    ProduceRun(Driver driver, Workload workload, ProcessSet processes) {
        this.driver = driver;
        this.workload = workload;
        this.processes = processes;
    }

    Map<Metric, Double> run() throws InterruptedException {
        OptionalLong diskBefore = processes.disk().written();
        Senders senders = new Senders(driver, workload);
        Map<Metric, Double> results;
        long sent;
        try {
            results = measure(senders);
        } finally {
            sent = senders.stop();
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

    private Map<Metric, Double> measure(Senders senders) throws InterruptedException {
        TimeUnit.SECONDS.sleep(workload.span().leadInSeconds());
        Usage begin = processes.usage();
        senders.restartMeter();
        Map<Metric, Double> results = awaitEnd(senders);
        // A cold system may need longer than a short warm-up round for its first acknowledgement.
        for (int second = 0; second < MINUTE && senders.acknowledged() == 0; second++) {
            TimeUnit.SECONDS.sleep(1);
        }
        Meter all = senders.meter();
        results.putAll(Throughput.of(all.records(), workload.records().bytes(), processes.since(begin)));
        results.put(Metric.ACK_P50, all.millis(50));
        results.put(Metric.ACK_P99, all.millis(99));
        results.put(Metric.ACK_P999, all.millis(99.9));
        results.put(Metric.ACK_MAX, all.millis(100));
        results.put(Metric.BROKER_MEGABYTES, processes.brokerMegabytes());
        return results;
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
