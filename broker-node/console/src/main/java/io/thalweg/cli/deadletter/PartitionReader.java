package io.thalweg.cli.deadletter;

import io.thalweg.client.api.Header;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads partitions from any offset. The commands use a consumer; the console uses a reader with less memory. */
public interface PartitionReader {
    /**
     * Consecutive records of one partition.
     *
     * @param records empty if the offsets before {@code nextOffset} hold no record
     */
    record Chunk(List<ConsumerRecord<byte[], byte[]>> records, long nextOffset) {}

    /** Waits for a chunk that ends after the offset, which must be below the last stable offset. */
    Chunk read(TopicPartition partition, long offset);

    /** Estimates the heap that a record occupies. */
    static long heapBytes(ConsumerRecord<byte[], byte[]> record) {
        long overhead = 128;
        long bytes = overhead + length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            bytes += overhead + header.name().length() + header.value().length;
        }
        return bytes;
    }

    private static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
