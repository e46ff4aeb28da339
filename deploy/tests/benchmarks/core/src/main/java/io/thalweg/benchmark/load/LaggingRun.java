package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadConsumer;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** A saturated producer, and a consumer that reads only as many records as were acknowledged a few seconds earlier. */
final class LaggingRun {
    private static final int LAG_SECONDS = 3;
    private static final Duration POLL = Duration.ofMillis(10);

    private final Driver driver;
    private final Workload workload;
    private final ProcessSet processes;
    private final Delay acknowledged = new Delay(TimeUnit.SECONDS.toNanos(LAG_SECONDS));
    private long read;

    LaggingRun(Driver driver, Workload workload, ProcessSet processes) {
        this.driver = driver;
        this.workload = workload;
        this.processes = processes;
    }

    Map<Metric, Double> run() throws InterruptedException {
        try (LoadConsumer consumer =
                driver.consumer(workload.topic().name(), workload.topic().allPartitions())) {
            Senders senders = new Senders(driver, workload);
            try {
                follow(senders, consumer, LAG_SECONDS + workload.span().leadInSeconds());
                return measure(senders, consumer);
            } finally {
                senders.stop();
            }
        }
    }

    private Map<Metric, Double> measure(Senders senders, LoadConsumer consumer) throws InterruptedException {
        int recordBytes = workload.records().bytes();
        OptionalLong diskBefore = processes.disk().read();
        Usage begin = processes.usage();
        long before = read;
        follow(senders, consumer, workload.span().seconds());
        Map<Metric, Double> results = Throughput.of(read - before, recordBytes, processes.since(begin));
        processes.disk().addReadsPerByte(results, diskBefore, (read - before) * recordBytes);
        results.put(Metric.FAILED_RECORDS, (double) senders.failures());
        return results;
    }

    private void follow(Senders senders, LoadConsumer consumer, int seconds) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        for (long now = System.nanoTime(); now - end < 0; now = System.nanoTime()) {
            if (read < acknowledged.advance(now, senders.acknowledged())) {
                consumer.poll(POLL, value -> read++);
            } else {
                TimeUnit.NANOSECONDS.sleep(POLL.toNanos());
            }
        }
    }
}
