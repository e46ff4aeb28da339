package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadProducer;
import io.thalweg.benchmark.driver.TopicSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures brokers with many partitions: idle cost, failover and restart. The workload's topic is the first of several
 * of the same size. The time limit of the job bounds all waits.
 */
record ScaleRun(Driver driver, Workload workload, ProcessSet processes, Faults faults) {
    private static final long POLL_MILLIS = 250;

    Map<Metric, Double> run() throws InterruptedException {
        List<String> topics = createTopics();
        int victim;
        try (LoadProducer producer = driver.producer(workload.producer())) {
            writeToAll(producer, topics);
            awaitInSync(topics);
            measureIdle();
            LoadProcess.report(Map.of(Metric.HEAP_MEGABYTES, processes.liveHeapMegabytes(metadataFollower())));
            writeToAll(producer, topics);
            awaitInSync(topics);

            victim = metadataFollower();
            long killed = System.nanoTime();
            faults.inject(LoadProcess.KILL, victim);
            writeToAll(producer, topics);
            LoadProcess.report(Map.of(Metric.FAILOVER, (System.nanoTime() - killed) / 1e9));
        }
        long started = System.nanoTime();
        faults.inject(LoadProcess.RESTART, victim);
        awaitInSync(topics);
        return new EnumMap<>(Map.of(Metric.REJOIN, (System.nanoTime() - started) / 1e9));
    }

    /** Returns a broker that leads partitions, but not the metadata. */
    private int metadataFollower() {
        int controller = driver.controller();
        return driver.leaders(workload.topic().name()).stream()
                .filter(leader -> leader != controller && processes.brokers().contains(leader))
                .findFirst()
                .orElseThrow();
    }

    private List<String> createTopics() {
        TopicSpec first = workload.topic();
        List<String> topics = new ArrayList<>(List.of(first.name()));
        for (int left = workload.records().idlePartitions(); left > 0; left -= first.partitions()) {
            TopicSpec next = first.other(first.name() + "-" + topics.size(), first.partitions());
            driver.createTopic(next);
            topics.add(next.name());
        }
        return topics;
    }

    /** Omits the JIT compilers, which are still busy with the code that created the partitions. */
    private void measureIdle() throws InterruptedException {
        processes.awaitIdle(Duration.ofSeconds(workload.span().leadInSeconds()));
        long compilers = processes.brokerCompilerTicks();
        Usage begin = processes.usage();
        TimeUnit.SECONDS.sleep(workload.span().seconds());
        Usage used = processes.since(begin);
        long ticks = used.brokers() - (processes.brokerCompilerTicks() - compilers);
        LoadProcess.report(used.conditions());
        LoadProcess.report(Map.of(
                Metric.BROKER_CPU_MILLIS,
                used.cpus(ticks) * 1e3,
                Metric.BROKER_MEGABYTES,
                processes.brokerMegabytes()));
    }

    private void writeToAll(LoadProducer producer, List<String> topics) {
        byte[] value = new byte[workload.records().bytes()];
        Failure failure = new Failure();
        for (String topic : topics) {
            workload.topic()
                    .allPartitions()
                    .forEach(partition -> producer.send(topic, partition, null, value, failure));
        }
        producer.flush();
        failure.check();
    }

    private void awaitInSync(List<String> topics) throws InterruptedException {
        for (String topic : topics) {
            while (!driver.isInSync(topic)) {
                TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            }
        }
    }
}
