package io.thalweg.cli.mirror.kafka;

import io.thalweg.client.api.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;

/** Reads the committed records of many partitions with one Kafka consumer. For one thread. */
final class KafkaReader implements AutoCloseable {

    private static final Duration POLL_WAIT = Duration.ofMillis(200);
    private static final long MAX_READ_BYTES = 16 << 20;

    /** Approximate heap use of a record in addition to its content. */
    private static final int RECORD_OVERHEAD_BYTES = 200;

    /**
     * Consecutive records of a partition.
     *
     * @param next the offset at which reading continues. Transaction markers, aborted batches and compacted records
     *     may lie between the last record and it
     */
    record Chunk(List<ConsumerRecord<byte[], byte[]>> records, long next) {}

    /**
     * The result of a read.
     *
     * @param outOfRange the partitions whose position Kafka does not have, which are not read until they are started
     *     again. The value is the offset at which Kafka truncated the partition, or {@link Long#MAX_VALUE}
     */
    record Read(Map<TopicPartition, Chunk> chunks, Map<TopicPartition, Long> outOfRange) {}

    private final Consumer<byte[], byte[]> consumer;
    private final List<PollBudget> budgets;
    private final Set<TopicPartition> started = new HashSet<>();

    KafkaReader(Consumer<byte[], byte[]> consumer, PollBudget... budgets) {
        this.budgets = List.of(budgets);
        this.consumer = consumer;
    }

    static KafkaReader open(KafkaProperties properties) {
        try {
            var keys = new PollBudget();
            var values = new PollBudget();
            return new KafkaReader(new KafkaConsumer<>(properties.forConsumer(), keys, values), keys, values);
        } catch (KafkaException e) {
            throw KafkaFailures.invalidSettings(e);
        }
    }

    static org.apache.kafka.common.TopicPartition kafkaPartition(TopicPartition partition) {
        return new org.apache.kafka.common.TopicPartition(partition.topic(), partition.partition());
    }

    static TopicPartition ownPartition(org.apache.kafka.common.TopicPartition partition) {
        return new TopicPartition(partition.topic(), partition.partition());
    }

    boolean isStarted(TopicPartition partition) {
        return started.contains(partition);
    }

    boolean isIdle() {
        return started.isEmpty();
    }

    void start(Map<TopicPartition, Long> offsets) {
        started.addAll(offsets.keySet());
        assign();
        offsets.forEach((partition, offset) -> consumer.seek(kafkaPartition(partition), offset));
    }

    void stop(Set<TopicPartition> partitions) {
        if (started.removeAll(partitions)) {
            assign();
        }
    }

    private void assign() {
        consumer.assign(started.stream().map(KafkaReader::kafkaPartition).toList());
    }

    /** Returns what has arrived, after a short wait if nothing has. After an exception, all partitions are stopped. */
    Read read() {
        Map<TopicPartition, Chunk> chunks = new HashMap<>();
        Map<TopicPartition, Long> outOfRange = new HashMap<>();
        try {
            long bytes = 0;
            for (Duration wait = POLL_WAIT; !isIdle() && bytes < MAX_READ_BYTES; wait = Duration.ZERO) {
                budgets.forEach(PollBudget::reset);
                ConsumerRecords<byte[], byte[]> polled = consumer.poll(wait);
                if (polled.nextOffsets().isEmpty()) {
                    break;
                }
                bytes += collect(polled, chunks);
            }
        } catch (OffsetOutOfRangeException e) {
            e.partitions().forEach(partition -> outOfRange.put(ownPartition(partition), Long.MAX_VALUE));
            if (e instanceof LogTruncationException truncation) {
                truncation
                        .divergentOffsets()
                        .forEach((partition, at) -> outOfRange.put(ownPartition(partition), at.offset()));
            }
            stop(outOfRange.keySet());
        } catch (KafkaException e) {
            // The consumer's positions are past the chunks that are dropped here.
            stop(Set.copyOf(started));
            throw KafkaFailures.of("read records", e);
        }
        return new Read(chunks, outOfRange);
    }

    private static long collect(ConsumerRecords<byte[], byte[]> polled, Map<TopicPartition, Chunk> chunks) {
        long bytes = 0;
        for (var next : polled.nextOffsets().entrySet()) {
            TopicPartition partition = ownPartition(next.getKey());
            Chunk before = chunks.get(partition);
            List<ConsumerRecord<byte[], byte[]>> records = before == null ? new ArrayList<>() : before.records();
            bytes += RECORD_OVERHEAD_BYTES;
            for (ConsumerRecord<byte[], byte[]> record : polled.records(next.getKey())) {
                records.add(record);
                bytes += RECORD_OVERHEAD_BYTES + KafkaBatches.contentBytes(record);
            }
            chunks.put(partition, new Chunk(records, next.getValue().offset()));
        }
        return bytes;
    }

    @Override
    public void close() {
        consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
}
