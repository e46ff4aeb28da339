package io.thalweg.client.internal.runtime.produce;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.batching.CompressionRatio;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The batches of one partition that wait to be sent; the last one still fills. Thread-safe: one short lock per queue.
 */
final class PartitionQueue {
    private final TopicPartition partition;
    private final CompressionRatio compressed;
    private final CompressionBacklog backlog;
    private final ReentrantLock lock = new ReentrantLock();
    private final ArrayDeque<ProducerBatch> batches = new ArrayDeque<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private boolean closed;
    private volatile int waiting;
    private volatile int fullBatches;
    private volatile int lastBatchBytes;

    /** @param compressed what compression makes of the topic's batches; told of those that are sealed */
    PartitionQueue(TopicPartition partition, CompressionRatio compressed, CompressionBacklog backlog) {
        this.backlog = backlog;
        this.partition = partition;
        this.compressed = compressed;
    }

    /** What an append did. */
    enum Appended {
        /** Went into a batch that waits already. */
        JOINED,
        /** Began a batch: the loop must look. */
        BEGAN,
        /** No batch with room, and none was to be begun. */
        NO_ROOM,
        /** The queue takes no more. */
        CLOSED
    }

    TopicPartition partition() {
        return partition;
    }

    /** A batch that was taken from here is sealed. */
    void sealed(ProducerBatch batch) {
        lastBatchBytes = batch.size();
        compressed.observe(batch.size(), batch.sealed().length());
    }

    /** Marks the queue for the loop; true if it was not marked. */
    boolean schedule() {
        return !scheduled.get() && scheduled.compareAndSet(false, true);
    }

    void unschedule() {
        scheduled.set(false);
    }

    /**
     * Adds a record to the batch that fills, or begins one.
     *
     * @param mostBytes of records in a batch that begins, however well they compress
     */
    Appended append(TopicQueue.Waiting entry, int mostBytes, boolean mayBegin) {
        lock.lock();
        try {
            if (closed) {
                return Appended.CLOSED;
            }
            ProducerBatch last = batches.peekLast();
            if (last != null && last.hasRoomFor(entry.record())) {
                last.append(entry);
                return Appended.JOINED;
            }
            if (last != null && !last.isFull()) {
                last.markFull();
                backlog.add(this, last);
                countBatches();
            }
            if (!mayBegin) {
                return Appended.NO_ROOM;
            }
            ProducerBatch fresh = new ProducerBatch(compressed.room(mostBytes), lastBatchBytes, entry.createdNanos());
            fresh.append(entry);
            batches.add(fresh);
            countBatches();
            return Appended.BEGAN;
        } finally {
            lock.unlock();
        }
    }

    /** Freezes a batch, unless it has left the queue. */
    boolean freeze(ProducerBatch batch) {
        lock.lock();
        try {
            for (var newestFirst = batches.descendingIterator(); newestFirst.hasNext(); ) {
                if (newestFirst.next().equals(batch)) {
                    batch.freeze();
                    return true;
                }
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    /** Takes the oldest batch: a full one, that is one with another behind it, or with {@code partialToo} any. */
    @Nullable
    ProducerBatch take(boolean partialToo) {
        lock.lock();
        try {
            return partialToo || batches.size() > 1 ? poll() : null;
        } finally {
            lock.unlock();
        }
    }

    private @Nullable ProducerBatch poll() {
        ProducerBatch oldest = batches.poll();
        if (oldest != null && oldest.isFull()) {
            backlog.remove(oldest);
        }
        countBatches();
        return oldest;
    }

    private void countBatches() {
        ProducerBatch last = batches.peekLast();
        waiting = batches.size();
        fullBatches = last == null || last.isFull() ? batches.size() : batches.size() - 1;
    }

    /** The number of waiting batches, without one that still fills. Takes no lock. */
    int fullBatches() {
        return fullBatches;
    }

    /** How many batches wait; takes no lock. */
    int waiting() {
        return waiting;
    }

    /** The oldest batch without taking it, or null. */
    @Nullable
    ProducerBatch peek() {
        lock.lock();
        try {
            return batches.peek();
        } finally {
            lock.unlock();
        }
    }

    /** The batches that wait now. */
    List<ProducerBatch> snapshot() {
        lock.lock();
        try {
            return List.copyOf(batches);
        } finally {
            lock.unlock();
        }
    }

    /** Bytes of the producer's memory that the batches here hold. */
    long reservedBytes() {
        lock.lock();
        try {
            return batches.stream().mapToLong(ProducerBatch::reservedBytes).sum();
        } finally {
            lock.unlock();
        }
    }

    boolean isEmpty() {
        lock.lock();
        try {
            return batches.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /** Takes the records that were sent at that time or before; those behind them stay, in order. */
    List<TopicQueue.Waiting> takeSentUntil(long nanos) {
        lock.lock();
        try {
            List<TopicQueue.Waiting> old = new ArrayList<>();
            ProducerBatch oldest = batches.peek();
            while (oldest != null && oldest.sentUntil(nanos) > 0) {
                int until = oldest.sentUntil(nanos);
                poll();
                old.addAll(oldest.entries().subList(0, until));
                if (until < oldest.count()) {
                    putBack(List.of(oldest.from(until)));
                    return old;
                }
                oldest.dissolve();
                oldest = batches.peek();
            }
            return old;
        } finally {
            lock.unlock();
        }
    }

    /** Batches that were taken from here, and are to be taken again before all others. */
    void putBack(List<ProducerBatch> taken) {
        lock.lock();
        try {
            for (int i = taken.size() - 1; i >= 0; i--) {
                batches.addFirst(taken.get(i));
            }
            countBatches();
        } finally {
            lock.unlock();
        }
    }

    /** Takes no more records; what waits can still be taken. */
    void close() {
        lock.lock();
        try {
            closed = true;
        } finally {
            lock.unlock();
        }
    }
}
