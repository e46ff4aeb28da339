package io.thalweg.cli.deadletter;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads single records by offset. It keeps the last chunk of each partition, since letters often name neighbors. */
final class SourceRecords {
    private static final int MAX_CACHED_BYTES = 4 << 20;

    private final ThalwegClient client;
    private final PartitionReader reader;
    private final Map<TopicPartition, ListedOffset> extents = new HashMap<>();
    private final Map<TopicPartition, Map<Long, ConsumerRecord<byte[], byte[]>>> lastChunks = new HashMap<>();
    /** Read since the cache was last cleared. */
    private long readBytes;

    SourceRecords(ThalwegClient client, PartitionReader reader) {
        this.client = client;
        this.reader = reader;
    }

    /** The record at the offset; empty if it was deleted or never existed. */
    Optional<ConsumerRecord<byte[], byte[]>> at(TopicPartition partition, long offset) {
        return cached(partition, offset).or(() -> read(partition, offset));
    }

    private Optional<ConsumerRecord<byte[], byte[]>> cached(TopicPartition partition, long offset) {
        return Optional.ofNullable(lastChunks.getOrDefault(partition, Map.of()).get(offset));
    }

    private Optional<ConsumerRecord<byte[], byte[]>> read(TopicPartition partition, long offset) {
        ListedOffset extent = extents.computeIfAbsent(
                partition,
                unknown -> LetterLog.await(client.admin().listOffsets(Map.of(partition, Position.latest())))
                        .get(partition));
        if (offset < extent.logStart() || offset >= extent.offset()) {
            return Optional.empty();
        }
        if (readBytes >= MAX_CACHED_BYTES) {
            lastChunks.clear();
            readBytes = 0;
        }
        List<ConsumerRecord<byte[], byte[]>> records =
                reader.read(partition, offset).records();
        readBytes += records.stream().mapToLong(PartitionReader::heapBytes).sum();
        lastChunks.put(partition, records.stream().collect(Collectors.toMap(ConsumerRecord::offset, record -> record)));
        return cached(partition, offset);
    }
}
