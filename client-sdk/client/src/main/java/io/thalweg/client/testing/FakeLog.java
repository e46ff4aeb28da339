package io.thalweg.client.testing;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.internal.batching.RawRecord;
import java.time.Instant;
import java.time.InstantSource;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** One partition in memory. Thread-safe. */
final class FakeLog implements Position.Handler<Long> {
    private final TopicPartition partition;
    private final InstantSource clock;
    private final NavigableMap<Long, ConsumerRecord<byte[], byte[]>> records = new TreeMap<>();
    private long end;
    private long leaderEpoch = 1;

    FakeLog(TopicPartition partition, InstantSource clock) {
        this.partition = partition;
        this.clock = clock;
    }

    TopicPartition partition() {
        return partition;
    }

    synchronized long append(RawRecord record, Headers headers) {
        RecordOrigin origin = new RecordOrigin(partition, leaderEpoch, clock.millis());
        records.put(end, new ConsumerRecord<>(origin, end, record.createTime(), record.key(), record.value(), headers));
        return end++;
    }

    synchronized void changeLeader() {
        leaderEpoch++;
        end++;
    }

    synchronized long end() {
        return end;
    }

    /** The first record at or behind the offset, or null. */
    synchronized @Nullable ConsumerRecord<byte[], byte[]> next(long offset) {
        var entry = records.ceilingEntry(offset);
        return entry == null ? null : entry.getValue();
    }

    synchronized long countFrom(long offset) {
        return records.tailMap(offset).size();
    }

    @Override
    public Long onEarliest() {
        return 0L;
    }

    @Override
    public Long onLatest() {
        return end();
    }

    @Override
    public Long onOffset(long offset) {
        return offset;
    }

    @Override
    public synchronized Long onTime(Instant time) {
        return records.values().stream()
                .filter(record -> record.timestamp() >= time.toEpochMilli())
                .map(ConsumerRecord::offset)
                .findFirst()
                .orElse(end);
    }
}
