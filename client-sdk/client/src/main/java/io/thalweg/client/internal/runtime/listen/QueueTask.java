package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The records of a queue for one call of the handler. Belongs to whoever has taken it. */
public final class QueueTask {

    /** In offset order, and of one partition. The loop reads it to find the handlers that it must interrupt. */
    volatile List<RecordLock> locks;

    /** What must be acknowledged before the records are accepted. While there is some, the handler is not called. */
    List<Send<?, ?>> unsent = List.of();

    /** Output records that are acknowledged; they precede {@link #unsent}. */
    int acknowledged;

    /** The last attempt found the schema registry unavailable, which the listener's health shows. */
    boolean awaitsRegistry;

    /** The last send of {@link #unsent} found the schema registry unavailable. */
    boolean outputAwaitsRegistry;

    /** When the task was received, or when it may run again. Guarded by {@link QueueWorkers}. */
    long readyNanos;

    QueueTask(List<RecordLock> locks) {
        this.locks = locks;
    }

    /** Splits received records into tasks of up to {@code batchSize} records. */
    public static List<QueueTask> of(List<RecordLock> received, int batchSize) {
        List<QueueTask> tasks = new ArrayList<>(received.size() / batchSize + 1);
        if (batchSize == 1) {
            received.forEach(lock -> tasks.add(new QueueTask(List.of(lock))));
            return tasks;
        }
        Map<TopicPartition, List<RecordLock>> partitions = new LinkedHashMap<>();
        for (RecordLock lock : received) {
            partitions
                    .computeIfAbsent(lock.record().topicPartition(), first -> new ArrayList<>())
                    .add(lock);
        }
        for (List<RecordLock> locks : partitions.values()) {
            locks.sort(Comparator.comparingLong(lock -> lock.record().offset()));
            for (int from = 0; from < locks.size(); ) {
                int size = Math.min(batchSize, locks.size() - from);
                tasks.add(new QueueTask(List.copyOf(locks.subList(from, from + size))));
                from += size;
            }
        }
        return tasks;
    }

    public List<RecordLock> locks() {
        return locks;
    }

    boolean isLost() {
        for (RecordLock lock : locks) {
            if (lock.isLost()) {
                return true;
            }
        }
        return false;
    }

    boolean isHeld(long nowNanos) {
        for (RecordLock lock : locks) {
            if (!lock.isHeld(nowNanos)) {
                return false;
            }
        }
        return true;
    }
}
