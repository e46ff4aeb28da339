package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadConsumer;
import io.thalweg.benchmark.driver.LoadProducer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.LongToIntFunction;

/**
 * Fills a topic and reads it from the beginning. Each pass has a new consumer, because the long polls that a consumer
 * leaves at the end of the partitions would delay its next pass.
 */
final class ConsumeRun {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int SAMPLED_PARTITIONS = 5;

    private final Driver driver;
    private final Workload workload;
    private final ProcessSet processes;
    private final List<Integer> partitions;
    private final int recordBytes;
    private final long records;
    private long bytesRead;

    ConsumeRun(Driver driver, Workload workload, ProcessSet processes) {
        this.driver = driver;
        this.workload = workload;
        this.processes = processes;
        this.partitions = workload.topic().allPartitions();
        this.recordBytes = workload.records().bytes();
        this.records = workload.records().totalBytes() / recordBytes;
    }

    /** Reads the topic repeatedly. The passes of the lead-in bring it into the page cache. */
    Map<Metric, Double> hot() throws InterruptedException {
        fill(records, record -> LoadProducer.ANY_PARTITION);
        Disk.sync();
        passes(Math.min(1, workload.span().leadInSeconds()));
        return passes(workload.span().seconds());
    }

    /** Reads the topic once, after the page cache was dropped. */
    Map<Metric, Double> cold() throws InterruptedException {
        fill(records, record -> LoadProducer.ANY_PARTITION);
        Disk.dropPageCache();
        OptionalLong before = processes.disk().read();
        Map<Metric, Double> results = passes(0);
        processes.disk().addReadsPerByte(results, before, records * recordBytes);
        return results;
    }

    /** Writes one batch to each partition in turn. Then reads single partitions, each with an empty page cache. */
    Map<Metric, Double> coldPartitions() throws InterruptedException {
        int batchRecords = Math.max(1, workload.producer().batchBytes() / recordBytes - 1);
        long partitionRecords = Math.max(1, records / partitions.size() / batchRecords) * batchRecords;
        fill(partitionRecords * partitions.size(), record -> (int) (record / batchRecords % partitions.size()));
        Usage used = Usage.NONE;
        OptionalLong before = processes.disk().read();
        for (int sample = 0; sample < SAMPLED_PARTITIONS; sample++) {
            Disk.dropPageCache();
            used = used.plus(pass(List.of(sample * partitions.size() / SAMPLED_PARTITIONS), partitionRecords));
        }
        Map<Metric, Double> results = new EnumMap<>(Metric.class);
        results.put(Metric.BROKER_MEGABYTES, processes.brokerMegabytes());
        results.put(Metric.PARTITION_READ, used.seconds() * 1e3 / SAMPLED_PARTITIONS);
        processes.disk().addReadsPerByte(results, before, SAMPLED_PARTITIONS * partitionRecords * recordBytes);
        return results;
    }

    private void fill(long count, LongToIntFunction partition) {
        Payloads payloads = new Payloads(recordBytes, 0);
        Failure failure = new Failure();
        try (LoadProducer producer = driver.producer(workload.producer())) {
            for (long record = 0; record < count; record++) {
                producer.send(
                        workload.topic().name(), partition.applyAsInt(record), null, payloads.value(record), failure);
            }
            producer.flush();
        }
        failure.check();
    }

    /** Makes whole passes over the topic until this time is over, and at least one. */
    private Map<Metric, Double> passes(int seconds) {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        Usage used = Usage.NONE;
        long read = 0;
        do {
            used = used.plus(pass(partitions, records));
            read += records;
        } while (System.nanoTime() - end < 0);
        Map<Metric, Double> results = Throughput.of(read, recordBytes, used);
        results.put(Metric.BROKER_MEGABYTES, processes.brokerMegabytes());
        return results;
    }

    /** Returns the cost of one pass, without opening and closing the consumer. */
    private Usage pass(List<Integer> chosen, long expected) {
        try (LoadConsumer consumer = driver.consumer(workload.topic().name(), chosen)) {
            bytesRead = 0;
            Usage begin = processes.usage();
            consumer.toBegin();
            long last = System.nanoTime();
            for (long left = expected; left > 0; ) {
                int count = consumer.poll(POLL, value -> bytesRead += value.length);
                left -= count;
                if (count > 0) {
                    last = System.nanoTime();
                } else if (System.nanoTime() - last > TIMEOUT_NANOS) {
                    throw new IllegalStateException(left + " of " + expected + " records did not arrive");
                }
            }
            if (bytesRead != expected * recordBytes) {
                throw new IllegalStateException("read " + bytesRead + " bytes instead of " + expected * recordBytes);
            }
            return processes.since(begin);
        }
    }
}
