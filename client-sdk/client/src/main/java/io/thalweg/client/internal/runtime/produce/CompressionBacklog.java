package io.thalweg.client.internal.runtime.produce;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The full batches of a topic that no thread has begun to compress. One is left to the send loop, so that compression
 * overlaps with the application's work. The threads that call {@code send} compress the others, which uses more CPUs
 * and keeps those threads from queueing records faster than they can be compressed.
 *
 * <p>A send loop that compresses delays transmissions and acknowledgements. If a batch fills in a quarter of the time
 * that its compression takes, the overlap gains little, so the callers compress all batches. Thread-safe.
 */
final class CompressionBacklog {

    /** Reached only if no caller compresses. The send loop needs no entry to compress a batch. */
    private static final int MAX_ENTRIES = 16;

    private static final int MIN_OVERLAP_PART = 4;

    record Entry(PartitionQueue queue, ProducerBatch batch) {}

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long compressionNanos;
    private long compressedAtNanos;

    synchronized void add(PartitionQueue queue, ProducerBatch batch) {
        if (entries.size() == MAX_ENTRIES) {
            entries.removeFirst();
        }
        entries.add(new Entry(queue, batch));
    }

    synchronized void remove(ProducerBatch batch) {
        entries.removeIf(entry -> entry.batch().equals(batch));
    }

    /** Takes the newest batch, which the send loop needs last, if the caller should compress it. */
    synchronized @Nullable Entry takeExcess(long nowNanos) {
        boolean overlapPays =
                compressionNanos == 0 || (nowNanos - compressedAtNanos) * MIN_OVERLAP_PART > compressionNanos;
        return entries.size() > (overlapPays ? 1 : 0) ? entries.removeLast() : null;
    }

    /** A caller has compressed a batch in this interval. */
    synchronized void compressed(long startNanos, long endNanos) {
        compressionNanos = endNanos - startNanos;
        compressedAtNanos = endNanos;
    }
}
