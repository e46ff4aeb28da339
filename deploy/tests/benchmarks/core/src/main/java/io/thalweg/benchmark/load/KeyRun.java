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
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.LongStream;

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

    KeyRun(Driver driver, Workload workload, ProcessSet processes) {
        this.driver = driver;
        this.workload = workload;
        this.processes = processes;
        this.keyCount = workload.records().keys();
        this.payloads = new Payloads(workload.records().bytes(), keyCount);
    }

    /** Reads random keys. A tenth of the keys also have an older value. */
    Map<Metric, Double> lookups(int keysPerCall) throws InterruptedException {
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
            return new Callers(workload, processes).measure(keysPerCall, number -> {
                long first = ThreadLocalRandom.current().nextInt(keyCount);
                if (keysPerCall == 1) {
                    expect(keys, overwritten + first);
                } else {
                    // The step spreads the keys over the log, and repeats none.
                    int step = keyCount / keysPerCall;
                    expectAll(
                            keys,
                            LongStream.range(0, keysPerCall)
                                    .map(each -> overwritten + (first + each * step) % keyCount)
                                    .toArray());
                }
            });
        }
    }

    /** Each caller updates its own keys in turn, so the number of keys must be a multiple of the calls in flight. */
    Map<Metric, Double> appends(int perCaller) throws InterruptedException {
        long[] versions = new long[keyCount];
        long[] lastRecords = new long[keyCount];
        Arrays.fill(versions, LoadKeys.ABSENT);
        try (LoadKeys keys = driver.keys(workload.topic())) {
            Map<Metric, Double> results = new Callers(workload, processes).measure(perCaller, number -> {
                List<CompletableFuture<OptionalLong>> calls = new ArrayList<>();
                for (long record = number * perCaller; calls.size() < perCaller; record++) {
                    long version = versions[(int) (record % keyCount)];
                    byte[] value = payloads.stamped(record, record);
                    calls.add(
                            perCaller == 1
                                    ? CompletableFuture.completedFuture(keys.append(key(record), version, value))
                                    : keys.appendAsync(key(record), version, value));
                }
                for (int call = 0; call < perCaller; call++) {
                    long record = number * perCaller + call;
                    int index = (int) (record % keyCount);
                    versions[index] = calls.get(call)
                            .join()
                            .orElseThrow(() -> new IllegalStateException("record " + record + " had a conflict"));
                    lastRecords[index] = record;
                }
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
        expect(keys.latest(key(record)), record);
    }

    private void expectAll(LoadKeys keys, long[] records) {
        List<byte[]> values =
                keys.latestAll(Arrays.stream(records).mapToObj(this::key).toList());
        for (int index = 0; index < records.length; index++) {
            expect(values.get(index), records[index]);
        }
    }

    private static void expect(byte[] value, long record) {
        long found = Payloads.stamp(value);
        if (found != record) {
            throw new IllegalStateException("a lookup returned record " + found + " instead of " + record);
        }
    }
}
