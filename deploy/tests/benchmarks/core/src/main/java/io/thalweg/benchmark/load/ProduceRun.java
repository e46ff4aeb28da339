package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadProducer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Sends as fast as the buffers of the producers allow. The latency of a record counts from the call of send, which
 * waits for room.
 */
final class ProduceRun {
    private static final int MINUTE = 60;

    private final Driver driver;
    private final Workload workload;
    private final ProcessSet processes;
    private final Payloads payloads;
    private final AtomicLong failures = new AtomicLong();
    private volatile boolean over;

    ProduceRun(Driver driver, Workload workload, ProcessSet processes) {
        this.driver = driver;
        this.workload = workload;
        this.processes = processes;
        this.payloads =
                new Payloads(workload.records().bytes(), workload.records().keys());
    }

    Map<Metric, Double> run() throws InterruptedException {
        List<Sender> senders = new ArrayList<>();
        for (int number = 0; number < workload.records().producers(); number++) {
            senders.add(new Sender(driver.producer(workload.producer())));
        }
        OptionalLong diskBefore = processes.diskBytes();
        senders.forEach(Thread::start);
        TimeUnit.SECONDS.sleep(workload.span().warmupSeconds());
        ProcessSet.Usage begin = processes.usage();
        senders.forEach(sender -> sender.meter.restart());
        Map<Metric, Double> results = awaitEnd(senders);
        Meter all = new Meter();
        senders.forEach(sender -> all.add(sender.meter));
        ProcessSet.Usage end = processes.usage();
        double megabytes = processes.brokerMegabytes();
        over = true;
        double sentBytes = 0;
        for (Sender sender : senders) {
            sender.join();
            sentBytes += (double) sender.records * workload.records().bytes();
        }
        results.putAll(Throughput.of(all.records(), workload.records().bytes(), begin, end));
        results.put(Metric.ACK_P50, all.millis(50));
        results.put(Metric.ACK_P99, all.millis(99));
        results.put(Metric.ACK_P999, all.millis(99.9));
        results.put(Metric.ACK_MAX, all.millis(100));
        results.put(Metric.BROKER_MEGABYTES, megabytes);
        results.put(Metric.FAILED_RECORDS, (double) failures.get());
        OptionalLong diskAfter = processes.diskBytes();
        if (diskBefore.isPresent() && diskAfter.isPresent()) {
            double written = diskAfter.getAsLong() - diskBefore.getAsLong();
            results.put(
                    Metric.DISK_BYTES, written / (sentBytes * workload.topic().replicas()));
        }
        return results;
    }

    /** Waits for the measured time. Returns the figures of its first and its last minute, if it has both. */
    private Map<Metric, Double> awaitEnd(List<Sender> senders) throws InterruptedException {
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

    private Map<Metric, Double> nextMinute(List<Sender> senders, Metric rate, Metric cost) throws InterruptedException {
        ProcessSet.Usage begin = processes.usage();
        long before = acknowledged(senders);
        TimeUnit.SECONDS.sleep(MINUTE);
        long records = acknowledged(senders) - before;
        ProcessSet.Usage end = processes.usage();
        double gigabytes = records * workload.records().bytes() / 1e9;
        return Map.of(rate, records / end.secondsSince(begin), cost, end.cpuSince(begin) / gigabytes);
    }

    private static long acknowledged(List<Sender> senders) {
        return senders.stream().mapToLong(sender -> sender.meter.records()).sum();
    }

    /** One producer and its thread. */
    private final class Sender extends Thread {
        private final LoadProducer producer;
        private final Meter meter = new Meter();

        /** To be read when the thread has ended. */
        private long records;

        Sender(LoadProducer producer) {
            super("load-producer");
            this.producer = producer;
        }

        @Override
        public void run() {
            String topic = workload.topic().name();
            try (producer) {
                for (; !over; records++) {
                    long record = records;
                    long began = System.nanoTime();
                    producer.send(
                            topic,
                            LoadProducer.ANY_PARTITION,
                            payloads.key(record),
                            payloads.value(record),
                            failure -> done(began, failure));
                }
                producer.flush();
            }
        }

        private void done(long began, @Nullable Throwable failure) {
            if (failure == null) {
                meter.complete(System.nanoTime() - began);
            } else if (failures.getAndIncrement() == 0) {
                failure.printStackTrace();
            }
        }
    }
}
