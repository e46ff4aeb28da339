package io.thalweg.cli.deadletter;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads single records by offset. It keeps the last poll of each partition, since letters often name neighbors. */
final class SourceRecords implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int PREFETCH_BYTES = 256 << 10;
    private static final int MAX_CACHED_PARTITIONS = 16;

    private final ThalwegClient client;
    private final ClusterOptions cluster;
    private final Consumer<byte[], byte[]> reader;
    private final Map<TopicPartition, ListedOffset> extents = new HashMap<>();
    private final Map<TopicPartition, List<ConsumerRecord<byte[], byte[]>>> lastPolls = new HashMap<>();

    SourceRecords(ThalwegClient client, ClusterOptions cluster) {
        this.client = client;
        this.cluster = cluster;
        reader = client.consumer(Serdes.bytes(), Serdes.bytes())
                .bufferMemory(PREFETCH_BYTES)
                .build();
    }

    /** The record at the offset; empty if it was deleted or never existed. */
    Optional<ConsumerRecord<byte[], byte[]>> at(TopicPartition partition, long offset) {
        return cached(partition, offset).or(() -> read(partition, offset));
    }

    private Optional<ConsumerRecord<byte[], byte[]>> cached(TopicPartition partition, long offset) {
        return lastPolls.getOrDefault(partition, List.of()).stream()
                .filter(record -> record.offset() == offset)
                .findFirst();
    }

    private Optional<ConsumerRecord<byte[], byte[]>> read(TopicPartition partition, long offset) {
        ListedOffset extent = extents.computeIfAbsent(
                partition,
                unknown -> cluster.await(client.admin().listOffsets(Map.of(partition, Position.earliest())))
                        .get(partition));
        if (offset < extent.logStart() || offset >= extent.highWatermark()) {
            return Optional.empty();
        }
        if (lastPolls.size() >= MAX_CACHED_PARTITIONS) {
            lastPolls.clear();
        }
        reader.assign(List.of(partition));
        reader.seek(partition, offset);
        long began = System.nanoTime();
        while (reader.position(partition) <= offset) {
            if (Duration.ofNanos(System.nanoTime() - began).compareTo(cluster.requestTimeout()) > 0) {
                throw ThalwegException.of(
                        ErrorReason.TIMED_OUT,
                        "no records received from " + partition + " for " + Amount.duration(cluster.requestTimeout()));
            }
            lastPolls.put(partition, reader.poll(POLL).records(partition));
        }
        return cached(partition, offset);
    }

    @Override
    public void close() {
        reader.close();
    }
}
