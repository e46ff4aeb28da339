package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadConsumer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/** The cost of a consumer that waits at the end of partitions to which nobody writes. */
final class IdleConsumerRun {
    private static final Duration POLL = Duration.ofSeconds(1);

    private final Driver driver;
    private final Workload workload;
    private final ProcessSet processes;

    IdleConsumerRun(Driver driver, Workload workload, ProcessSet processes) {
        this.driver = driver;
        this.workload = workload;
        this.processes = processes;
    }

    Map<Metric, Double> run() {
        try (LoadConsumer consumer =
                driver.consumer(workload.topic().name(), workload.topic().allPartitions())) {
            poll(consumer, workload.span().leadInSeconds());
            OptionalLong before = consumer.networkBytes();
            Usage begin = processes.usage();
            poll(consumer, workload.span().seconds());
            Usage used = processes.since(begin);
            OptionalLong after = consumer.networkBytes();
            Map<Metric, Double> results = new EnumMap<>(used.conditions());
            results.put(Metric.BROKER_CPU_MILLIS, used.cpus(used.brokers()) * 1e3);
            results.put(Metric.CLIENT_CPU_MILLIS, used.cpus(used.own()) * 1e3);
            if (before.isPresent() && after.isPresent()) {
                results.put(Metric.NETWORK_BYTES, (after.getAsLong() - before.getAsLong()) / used.seconds());
            }
            return results;
        }
    }

    private static void poll(LoadConsumer consumer, int seconds) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (System.nanoTime() - end < 0) {
            consumer.poll(POLL, value -> {
                throw new IllegalStateException("an empty topic returned a record");
            });
        }
    }
}
