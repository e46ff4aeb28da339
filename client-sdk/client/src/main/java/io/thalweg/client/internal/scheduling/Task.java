package io.thalweg.client.internal.scheduling;

import io.thalweg.client.api.Header;
import io.thalweg.client.api.consumer.ConsumerRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A record in a {@link Scheduler}, with whatever the caller keeps about it. */
public final class Task<T> {
    /** What a record takes in memory beside its bytes, roughly. */
    private static final int OVERHEAD = 200;

    private final ConsumerRecord<byte[], byte[]> record;
    private final T attachment;
    final PartitionProgress progress;
    final long arrival;
    final long bytes;
    long dueNanos;
    /** While the task is staged, the later tasks of its batch. */
    List<Task<T>> followers = List.of();

    Task(ConsumerRecord<byte[], byte[]> record, T attachment, PartitionProgress progress, long arrival) {
        this.record = record;
        this.attachment = attachment;
        this.progress = progress;
        this.arrival = arrival;
        long size = OVERHEAD + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            size += header.name().length() + length(header.value());
        }
        this.bytes = size;
    }

    public ConsumerRecord<byte[], byte[]> record() {
        return record;
    }

    public T attachment() {
        return attachment;
    }

    /** Its partition was dropped: whatever becomes of it counts for nothing. */
    public boolean isAbandoned() {
        return progress.dropped;
    }

    private static long length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
