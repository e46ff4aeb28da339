package io.thalweg.benchmark.load;

import java.util.Arrays;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/** The longest time without an acknowledged record, per partition. Thread-safe. */
public final class GapMeter {
    private final long[] lastNanos;
    private final long[] longestNanos;

    public GapMeter(int partitions, long nowNanos) {
        lastNanos = new long[partitions];
        longestNanos = new long[partitions];
        Arrays.fill(lastNanos, nowNanos);
    }

    public synchronized void acknowledged(int partition, long nowNanos) {
        longestNanos[partition] = Math.max(longestNanos[partition], nowNanos - lastNanos[partition]);
        lastNanos[partition] = Math.max(lastNanos[partition], nowNanos);
        notifyAll();
    }

    /** Forgets the gaps that have ended; one that is open goes on. */
    public synchronized void restart() {
        Arrays.fill(longestNanos, 0);
    }

    /** Waits until each of these partitions was acknowledged at or after a time; false if another time passes first. */
    public synchronized boolean await(Collection<Integer> partitions, long sinceNanos, long latestNanos)
            throws InterruptedException {
        while (partitions.stream().anyMatch(partition -> lastNanos[partition] - sinceNanos < 0)) {
            long left = latestNanos - System.nanoTime();
            if (left <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return true;
    }

    /** Milliseconds per partition since the restart; gaps that are still open count. */
    public synchronized double[] longestMillis(long nowNanos) {
        double[] millis = new double[longestNanos.length];
        for (int partition = 0; partition < millis.length; partition++) {
            millis[partition] = Math.max(longestNanos[partition], nowNanos - lastNanos[partition]) / 1e6;
        }
        return millis;
    }
}
