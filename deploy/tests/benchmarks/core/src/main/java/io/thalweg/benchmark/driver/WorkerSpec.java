package io.thalweg.benchmark.driver;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Workers that read a topic from its start as a queue without order, and acknowledge each record.
 *
 * @param group a share group that does not exist yet
 * @param workers how many records may be processed at the same time
 * @param workMillis how long a worker waits for each record
 * @param prefetches whether Thalweg's listener may hold more records than it has workers
 */
public record WorkerSpec(String topic, String group, int workers, int workMillis, boolean prefetches) {
    /** Stands for the processing of one record, such as a call to another service. */
    public void work() {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(workMillis);
        for (long left = end - System.nanoTime(); left > 0; left = end - System.nanoTime()) {
            LockSupport.parkNanos(left);
        }
    }
}
