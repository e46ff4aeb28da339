package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadKeys;
import io.thalweg.benchmark.driver.LoadProducer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * Measures callers that share a client, and each wait for one call by key at a time. Every value begins with a number
 * that identifies it, and a wrong result fails the run.
 */
final class KeyRun {
    private final Driver driver;
    private final Workload workload;
    private final ProcessSet processes;
    private final Payloads payloads;
    private final int keyCount;
    private final int callers;
    private volatile boolean over;

    private interface Call {
        /** @param number differs in every call, and its remainder by the number of callers identifies the caller */
        void run(long number);
    }

    KeyRun(Driver driver, Workload workload, ProcessSet processes) {
        this.driver = driver;
        this.workload = workload;
        this.processes = processes;
        this.keyCount = workload.records().keys();
        this.callers = workload.records().producers();
        this.payloads = new Payloads(workload.records().bytes(), keyCount);
    }

    /** Reads random keys. A tenth of the keys also have an older value. */
    Map<Metric, Double> lookups() throws InterruptedException {
        try (LoadKeys keys = driver.keys(workload.topic())) {
            Failure failure = new Failure();
            int overwritten = keyCount / 10;
            try (LoadProducer producer = keys.producer(workload.producer())) {
                for (int record = 0; record < overwritten + keyCount; record++) {
                    byte[] value = payloads.stamped(record, record);
                    producer.send(workload.topic().name(), LoadProducer.ANY_PARTITION, key(record), value, failure);
                }
                producer.flush();
            }
            failure.check();
            // A follower of NATS may serve stale values until it has caught up.
            processes.awaitIdle(Duration.ofSeconds(2));
            return measure(number ->
                    expect(keys, overwritten + ThreadLocalRandom.current().nextInt(keyCount)));
        }
    }

    /** Each caller updates its own keys in turn, so the number of keys must be a multiple of that of the callers. */
    Map<Metric, Double> appends() throws InterruptedException {
        long[] versions = new long[keyCount];
        long[] lastRecords = new long[keyCount];
        Arrays.fill(versions, LoadKeys.ABSENT);
        try (LoadKeys keys = driver.keys(workload.topic())) {
            Map<Metric, Double> results = measure(record -> {
                int index = (int) (record % keyCount);
                versions[index] = keys.append(key(record), versions[index], payloads.stamped(record, record))
                        .orElseThrow(() -> new IllegalStateException("record " + record + " had a conflict"));
                lastRecords[index] = record;
            });
            for (int index = 0; index < keyCount; index++) {
                if (versions[index] != LoadKeys.ABSENT) {
                    if (keys.append(key(index), versions[index] + 1, payloads.value(0))
                            .isPresent()) {
                        throw new IllegalStateException("an append with a wrong version has succeeded");
                    }
                    expect(keys, lastRecords[index]);
                }
            }
            return results;
        }
    }

    private byte[] key(long record) {
        return Objects.requireNonNull(payloads.key(record));
    }

    private void expect(LoadKeys keys, long record) {
        long found = Payloads.stamp(keys.latest(key(record)));
        if (found != record) {
            throw new IllegalStateException("a lookup returned record " + found + " instead of " + record);
        }
    }

    private Map<Metric, Double> measure(Call call) throws InterruptedException {
        Meter meter = new Meter();
        Failure failure = new Failure();
        List<Thread> threads = new ArrayList<>();
        for (int caller = 0; caller < callers; caller++) {
            int first = caller;
            threads.add(new Thread(() -> repeat(call, first, meter, failure), "load-caller"));
        }
        threads.forEach(Thread::start);
        Meter window = new Meter();
        Usage used;
        try {
            TimeUnit.SECONDS.sleep(workload.span().leadInSeconds());
            Usage begin = processes.usage();
            meter.restart();
            TimeUnit.SECONDS.sleep(workload.span().seconds());
            window.add(meter);
            used = processes.since(begin);
        } finally {
            over = true;
            for (Thread thread : threads) {
                thread.join();
            }
        }
        failure.check();
        Map<Metric, Double> results =
                Throughput.of(window.records(), workload.records().bytes(), used);
        results.put(Metric.CALL_P50, window.millis(50));
        results.put(Metric.CALL_P99, window.millis(99));
        results.put(Metric.BROKER_MEGABYTES, processes.brokerMegabytes());
        return results;
    }

    private void repeat(Call call, int first, Meter meter, Failure failure) {
        try {
            for (long number = first; !over; number += callers) {
                long began = System.nanoTime();
                call.run(number);
                meter.complete(System.nanoTime() - began);
            }
        } catch (RuntimeException e) {
            failure.done(e);
        }
    }
}
