package io.thalweg.system.chaos.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.system.chaos.load.Topic;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * A topic whose records follow from their numbers, so that any amount can be checked without remembering it. Record n
 * goes to partition n modulo the number of partitions. Used by one thread at a time.
 */
final class NumberedTopic {
    static final int VALUE_BYTES = 4 << 10;

    private static final int SMALL_VALUE_BYTES = 100;

    /** A batch with one small value and its key. */
    private static final int SMALL_BATCH_BYTES = 204;

    /** In a compacted topic, the first records have keys that are never written again. */
    private static final int COLD_KEYS = 200;

    private static final int HOT_KEYS = 600;
    private static final int TOMBSTONE_EVERY = 17;
    private static final int NOISE_BYTES = 1 << 20;
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration MAX_READ_TIME = Duration.ofMinutes(15);

    private final Topic topic;
    private final Map<String, String> config;
    private final boolean compacted;
    private final boolean small;
    private final byte[] noise = new byte[NOISE_BYTES + VALUE_BYTES];
    private long count;

    /** @param small whether each record is small, and a batch of its own */
    NumberedTopic(Topic topic, Map<String, String> config, boolean small) {
        this.small = small;
        this.topic = topic;
        this.config = config;
        this.compacted = "compact".equals(config.get("cleanup.policy"));
        new Random(topic.name().hashCode()).nextBytes(noise);
    }

    Topic topic() {
        return topic;
    }

    void create(ThalwegClient client, int replicas) {
        client.admin()
                .createTopic(new NewTopic(topic.name(), topic.partitions(), replicas, config))
                .join();
    }

    boolean isSmall() {
        return small;
    }

    long count() {
        return count;
    }

    /** What the manual's formula counts for a retained record. */
    int retainedBytesPerRecord() {
        return small ? SMALL_BATCH_BYTES + 80 : VALUE_BYTES;
    }

    /** What the manual's formula counts for a written record. */
    int writtenBytesPerRecord() {
        return small ? SMALL_BATCH_BYTES + 512 : VALUE_BYTES;
    }

    ProducerRecord<Long, byte[]> next() {
        long number = count++;
        byte[] value = isTombstone(number) ? null : value(number);
        return ProducerRecord.<Long, byte[]>of(topic.name(), key(number), value)
                .toPartition((int) (number % topic.partitions()));
    }

    private long key(long number) {
        return !compacted || number < COLD_KEYS ? number : COLD_KEYS + number % HOT_KEYS;
    }

    private boolean isTombstone(long number) {
        return compacted && number % TOMBSTONE_EVERY == 0;
    }

    private byte[] value(long number) {
        int from = (int) (number * 7_919 % NOISE_BYTES);
        byte[] value = Arrays.copyOfRange(noise, from, from + (small ? SMALL_VALUE_BYTES : VALUE_BYTES));
        ByteBuffer.wrap(value).putLong(number);
        return value;
    }

    /** Checks that each partition has an unbroken end of its records, of at least this size or all of them. */
    void verifyNewest(ThalwegClient client, long bytesPerPartition) {
        int partitions = topic.partitions();
        long[] next = new long[partitions];
        long[] found = new long[partitions];
        readAll(client, record -> {
            int partition = record.partition();
            long number = checkedNumber(record);
            if (found[partition] > 0 && number > next[partition] && logStart(client, partition) >= record.offset()) {
                // The retention pass after the last write has overtaken the reader.
                found[partition] = 0;
            }
            if (number % partitions != partition || (found[partition] > 0 && number != next[partition])) {
                throw new AssertionError(place(record) + " has record " + number + ", not " + next[partition]);
            }
            next[partition] = number + partitions;
            found[partition]++;
        });
        for (int partition = 0; partition < partitions; partition++) {
            long written = (count + partitions - 1 - partition) / partitions;
            assertThat(found[partition])
                    .as("records in %s-%d", topic.name(), partition)
                    .isGreaterThanOrEqualTo(
                            Math.min(written, bytesPerPartition / (small ? SMALL_BATCH_BYTES : VALUE_BYTES)));
            assertThat(next[partition])
                    .as("the record after the last one of %s-%d", topic.name(), partition)
                    .isEqualTo(written * partitions + partition);
        }
    }

    private long logStart(ThalwegClient client, int index) {
        var partition = new TopicPartition(topic.name(), index);
        var offsets = client.admin().listOffsets(Map.of(partition, Position.earliest()));
        return Objects.requireNonNull(offsets.join().get(partition)).offset();
    }

    /** Checks that reading the compacted topic gives the last value of every key that was not deleted. */
    void verifyTable(ThalwegClient client) {
        Map<Long, Long> expected = new HashMap<>();
        for (long number = 0; number < count; number++) {
            expected.put(key(number), number);
        }
        expected.values().removeIf(this::isTombstone);
        Map<Long, Long> found = new HashMap<>();
        readAll(client, record -> {
            if (record.value() == null) {
                found.remove(record.key());
            } else {
                found.put(Objects.requireNonNull(record.key()), checkedNumber(record));
            }
        });
        assertThat(found).as("the number of the last record by key").isEqualTo(expected);
    }

    private long checkedNumber(ConsumerRecord<Long, byte[]> record) {
        byte[] value = Objects.requireNonNull(record.value());
        long number = ByteBuffer.wrap(value).getLong();
        boolean written = number >= 0 && number < count && !isTombstone(number);
        if (!written || Objects.requireNonNull(record.key()) != key(number) || !Arrays.equals(value, value(number))) {
            throw new AssertionError(place(record) + " has a record that was never written");
        }
        return number;
    }

    private String place(ConsumerRecord<?, ?> record) {
        return topic.name() + "-" + record.partition() + " at offset " + record.offset();
    }

    private void readAll(ThalwegClient client, java.util.function.Consumer<ConsumerRecord<Long, byte[]>> check) {
        Map<TopicPartition, Position> latest = new HashMap<>();
        IntStream.range(0, topic.partitions())
                .forEach(index -> latest.put(new TopicPartition(topic.name(), index), Position.latest()));
        var ends = client.admin().listOffsets(latest).join();
        List<TopicPartition> unfinished = new ArrayList<>(latest.keySet());
        long deadline = System.nanoTime() + MAX_READ_TIME.toNanos();
        try (Consumer<Long, byte[]> consumer = client.consumer(Serdes.longs(), Serdes.bytes())
                .reset(OffsetReset.EARLIEST)
                .build()) {
            consumer.assign(latest.keySet());
            while (!unfinished.isEmpty()) {
                if (System.nanoTime() - deadline > 0) {
                    throw new AssertionError(unfinished + " cannot be read to the end within " + MAX_READ_TIME);
                }
                consumer.poll(POLL).forEach(check);
                unfinished.removeIf(partition -> consumer.position(partition)
                        >= Objects.requireNonNull(ends.get(partition)).highWatermark());
            }
        }
    }
}
