package io.thalweg.cli.console;

import io.thalweg.cli.console.scan.TopicLog;
import io.thalweg.cli.deadletter.PartitionReader;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.batching.FetchedBatch;
import io.thalweg.client.internal.batching.RecordCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Reads whole records within the memory and time that a broker can spare. A consumer would prefetch and decompress far
 * more. What exceeds the limits fails instead of being truncated, because the records may be sent again. Used for one
 * call.
 */
final class FetchingReader implements PartitionReader {
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int MAX_UNPACKED_BYTES = 16 << 20;
    private static final int MAX_HEADERS = 10_000;
    private static final long THROTTLED_PAUSE_NANOS = 50_000_000;

    /** The ID of a topic, which its checksums include, and its partitions. */
    record Source(UUID topicId, TopicLog log) {}

    private final Function<String, Source> open;
    private final BooleanSupplier expired;
    private final Map<String, Source> sources = new HashMap<>();

    FetchingReader(Function<String, Source> open, BooleanSupplier expired) {
        this.open = open;
        this.expired = expired;
    }

    @Override
    public Chunk read(TopicPartition partition, long offset) {
        Source source = sources.computeIfAbsent(partition.topic(), open);
        while (!expired.getAsBoolean()) {
            byte[] data = source.log().fetch(partition.partition(), offset, CHUNK_BYTES);
            if (data.length > 0) {
                try {
                    return unpack(data, new BatchSeed(source.topicId(), partition.partition()), partition, offset);
                } catch (IOException | ThalwegException e) {
                    Throwable cause = e.getCause() == null ? e : e.getCause();
                    throw beyondLimits("the console cannot read " + partition + " from offset " + offset + " ("
                            + cause.getMessage() + ")");
                }
            }
            LockSupport.parkNanos(THROTTLED_PAUSE_NANOS);
        }
        throw beyondLimits("reading " + partition + " takes too long for the console");
    }

    private static Chunk unpack(byte[] data, BatchSeed seed, TopicPartition partition, long from) throws IOException {
        List<ConsumerRecord<byte[], byte[]>> records = new ArrayList<>();
        long bytes = 0;
        long next = from;
        int used = 0;
        while (used < data.length && bytes < CHUNK_BYTES) {
            FetchedBatch batch = FetchedBatch.at(data, used, data.length, partition);
            used += batch.length();
            if (!batch.isControl()) {
                RecordCursor cursor = batch.records(seed, partition, MAX_UNPACKED_BYTES);
                cursor.keepHeaders(MAX_HEADERS, MAX_UNPACKED_BYTES);
                var origin = new RecordOrigin(partition, batch.leaderEpoch(), batch.appendTime());
                for (long offset = batch.baseOffset(); cursor.next(); offset++) {
                    if (bytes >= CHUNK_BYTES) {
                        return new Chunk(records, offset);
                    }
                    if (offset >= from) {
                        ConsumerRecord<byte[], byte[]> record = record(cursor, origin, offset);
                        records.add(record);
                        bytes += PartitionReader.heapBytes(record);
                    }
                }
            }
            next = batch.nextOffset();
        }
        return new Chunk(records, next);
    }

    private static ConsumerRecord<byte[], byte[]> record(RecordCursor cursor, RecordOrigin origin, long offset)
            throws IOException {
        if (cursor.headerCount() > MAX_HEADERS) {
            throw new IOException("a record has " + cursor.headerCount() + " headers");
        }
        return new ConsumerRecord<>(
                origin, offset, cursor.createTime(), cursor.keyBytes(), cursor.valueBytes(), cursor.headers());
    }

    private static CommandFailure beyondLimits(String message) {
        return new CommandFailure(
                ExitCode.REFUSED,
                "TOO_LARGE",
                message,
                "use `thalweg dead-letter` for the letters that are still pending");
    }
}
