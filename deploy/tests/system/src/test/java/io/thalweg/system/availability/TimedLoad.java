package io.thalweg.system.availability;

import io.thalweg.system.chaos.cluster.Patience;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/** Sends numbered records at a fixed rate, and keeps each one's latency from its scheduled send time. Thread-safe. */
final class TimedLoad implements AutoCloseable {
    static final int RATE = 200;

    private static final long INTERVAL_NANOS = 1_000_000_000L / RATE;

    private final MeasuredCluster cluster;
    private final long startNanos = System.nanoTime();
    private final Map<Long, Double> millisByNumber = new ConcurrentHashMap<>();
    private final CompletableFuture<Void> sending;
    private volatile boolean closed;

    TimedLoad(MeasuredCluster cluster) {
        this.cluster = cluster;
        this.sending = CompletableFuture.runAsync(this::run, task -> new Thread(task, "timed-load").start());
    }

    private void run() {
        for (long next = 0; !closed; next++) {
            long number = next;
            long dueNanos = startNanos + number * INTERVAL_NANOS;
            while (now() < number) {
                LockSupport.parkNanos(dueNanos - System.nanoTime());
            }
            cluster.send((int) (number % MeasuredCluster.PARTITIONS), number)
                    .thenRun(() -> millisByNumber.put(number, (System.nanoTime() - dueNanos) / 1e6));
        }
    }

    private long now() {
        return (System.nanoTime() - startNanos) / INTERVAL_NANOS;
    }

    /**
     * Measures the records that are due in a period, which is given in seconds from now.
     *
     * @return a percentile of their latencies in milliseconds, or infinity if it exceeds the limit
     */
    double percentile(int percent, int fromSecond, int toSecond, Duration limit) {
        long first = now() + (long) fromSecond * RATE;
        long count = (long) (toSecond - fromSecond) * RATE;
        long rank = (count * percent + 99) / 100;
        Patience.until(limit.plusSeconds(toSecond), () -> {
            long overdueBelow = now() - limit.toSeconds() * RATE;
            long[] missing = LongStream.range(first, first + count)
                    .filter(number -> !millisByNumber.containsKey(number))
                    .toArray();
            return missing.length == 0
                    || LongStream.of(missing)
                                    .filter(number -> number < overdueBelow)
                                    .count()
                            > count - rank;
        });
        if (sending.isDone()) {
            sending.join();
        }
        return LongStream.range(first, first + count)
                .mapToDouble(number -> millisByNumber.getOrDefault(number, Double.POSITIVE_INFINITY))
                .sorted()
                .skip(rank - 1)
                .findFirst()
                .orElseThrow();
    }

    /** Counts the acknowledged records that are not in the topic. */
    int lost() {
        Set<Long> missing = new HashSet<>(millisByNumber.keySet());
        cluster.readAll(missing::remove);
        return missing.size();
    }

    @Override
    public void close() {
        closed = true;
        sending.join();
    }
}
