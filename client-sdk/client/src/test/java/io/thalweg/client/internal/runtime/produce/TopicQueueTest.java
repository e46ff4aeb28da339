package io.thalweg.client.internal.runtime.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.producer.Keyless;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.ProducerSettings;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.routing.PartitionRoute;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.testing.FakeProducer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Which partition records without a key go to. */
final class TopicQueueTest {
    private static final int BATCH_BYTES = 256 << 10;
    private static final long MILLI = 1_000_000;
    private static final CompletableFuture<RecordMetadata> UNUSED = new CompletableFuture<>();

    /** A topic with a simulated clock, whose batches leave only when the test takes them. */
    private static final class Topic {
        final TopicQueue queue;
        final List<PartitionQueue> partitions;
        long nowNanos = -7 * MILLI;
        int batches;

        Topic(Keyless keyless, int count) {
            queue = new TopicQueue("orders", settings(keyless), BATCH_BYTES, 4_711);
            partitions = queue.known(route(count, -1), (entry, cause) -> {});
        }

        void send(int records, int bytes, long intervalNanos) {
            RawRecord record = new RawRecord(null, new byte[bytes], Headers.empty(), 1);
            for (int i = 0; i < records; i++) {
                nowNanos += intervalNanos;
                queue.append(new TopicQueue.Waiting(record, ProducerRecord.ANY_PARTITION, UNUSED, nowNanos));
            }
        }

        /** Sends 200,000 records per second, and takes all batches every 5 ms. */
        void load(int millis) {
            for (int elapsed = 0; elapsed < millis; elapsed += 5) {
                send(1_000, 10, 5_000);
                takeAll();
            }
        }

        /** Returns the number of records of each partition. */
        int[] takeAll() {
            return partitions.stream().mapToInt(this::take).toArray();
        }

        int take(PartitionQueue partition) {
            int records = 0;
            for (ProducerBatch batch = partition.take(true); batch != null; batch = partition.take(true)) {
                records += batch.count();
                batches++;
            }
            return records;
        }
    }

    private static ProducerSettings<?, ?> settings(Keyless keyless) {
        List<ProducerSettings<?, ?>> built = new ArrayList<>();
        new ProducerBuilder<String, String>(
                        Serdes.string(),
                        Serdes.string(),
                        Partitioner.murmur2(),
                        settings -> {
                            built.add(settings);
                            return FakeProducer.of(Serdes.string(), Serdes.string());
                        },
                        (_, _, _) -> {
                            throw new AssertionError("not transactional");
                        })
                .keyless(keyless)
                .build();
        return built.get(0);
    }

    private static TopicRoute route(int partitions, int leaderless) {
        List<PartitionRoute> routes = IntStream.range(0, partitions)
                .mapToObj(index -> index == leaderless
                        ? new PartitionRoute(0, 0, null)
                        : new PartitionRoute(1, 0, new BrokerAddress("127.0.0.1", 1)))
                .toList();
        return new TopicRoute("orders", new UUID(1, 2), TopicRoute.DEFAULT_MAX_BATCH_BYTES, false, false, routes);
    }

    private static void assertSpreadsABurst(Topic topic) {
        topic.send(1_200, 100, 1_000);

        assertThat(Arrays.stream(topic.takeAll())).allMatch(records -> records >= 175 && records <= 225);
    }

    @ParameterizedTest
    @EnumSource
    void shouldTakeTurnsWithRecordsThatFillABatch(Keyless keyless) {
        var topic = new Topic(keyless, 3);

        topic.send(9, BATCH_BYTES, 1_000);

        assertThat(topic.takeAll()).containsOnly(3);
    }

    @ParameterizedTest
    @EnumSource(names = {"ADAPTIVE", "STICKY"})
    void shouldGoWhereTheFewestBatchesWait(Keyless keyless) {
        var topic = new Topic(keyless, 3);
        topic.send(6, BATCH_BYTES, 1_000);
        PartitionQueue fast = topic.partitions.get(1);
        topic.take(fast);

        for (int i = 0; i < 10; i++) {
            topic.send(1, BATCH_BYTES, 1_000);
            assertThat(topic.take(fast)).isOne();
        }
    }

    @ParameterizedTest
    @CsvSource({"6, 1", "6, 10", "1000, 1"})
    void shouldRotateStrictlyAtFirst(int partitions, int rounds) {
        var topic = new Topic(Keyless.ADAPTIVE, partitions);

        topic.send(partitions * rounds, 100, 1_000);

        assertThat(topic.takeAll()).containsOnly(rounds);
    }

    @Test
    void shouldSpreadABurst() {
        assertSpreadsABurst(new Topic(Keyless.ADAPTIVE, 6));
    }

    @Test
    void shouldSpreadABurstAfterLoadAndAPauseEvenIfABatchStillLingers() {
        var topic = new Topic(Keyless.ADAPTIVE, 6);
        topic.load(500);
        topic.send(1, 100, 1_000);
        topic.nowNanos += 100 * MILLI;

        assertSpreadsABurst(topic);
    }

    @Test
    void shouldSpreadABurstAfterLoadAndATrickleWithoutPauses() {
        var topic = new Topic(Keyless.ADAPTIVE, 6);
        topic.load(500);
        for (int i = 0; i < 20_000; i++) {
            topic.send(1, 100, 20 * MILLI);
            topic.takeAll();
        }

        assertSpreadsABurst(topic);
    }

    @ParameterizedTest
    @CsvSource({"12", "200"})
    void shouldMakeAboutAsFewBatchesAsStickyUnderLoad(int partitions) {
        int sticky = batchesUnderLoad(Keyless.STICKY, partitions);

        assertThat(batchesUnderLoad(Keyless.ADAPTIVE, partitions))
                .isLessThanOrEqualTo(partitions > 64 ? 3 * sticky : sticky);
        assertThat(batchesUnderLoad(Keyless.ROUND_ROBIN, partitions)).isEqualTo(partitions * sticky);
    }

    private static int batchesUnderLoad(Keyless keyless, int partitions) {
        var topic = new Topic(keyless, partitions);
        topic.load(1_000);
        topic.batches = 0;
        topic.load(1_200);
        return topic.batches;
    }

    @ParameterizedTest
    @CsvSource({"ADAPTIVE, 6, 0", "ROUND_ROBIN, 4, 4"})
    void shouldSkipAPartitionWithoutALeaderUnlessTheRotationIsStrict(Keyless keyless, int others, int leaderless) {
        var topic = new Topic(keyless, 3);
        topic.queue.known(route(3, 1), (entry, cause) -> {});

        topic.send(12, 100, 1_000);

        assertThat(topic.takeAll()).containsExactly(others, leaderless, others);
    }

    @Test
    void shouldKeepABurstTogetherIfSticky() {
        var topic = new Topic(Keyless.STICKY, 3);

        topic.send(1_200, 100, 1_000);

        assertThat(topic.takeAll()).containsExactlyInAnyOrder(1_200, 0, 0);
    }
}
