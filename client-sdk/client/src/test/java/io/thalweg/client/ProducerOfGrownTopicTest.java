package io.thalweg.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerBuilder;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeBroker;
import io.thalweg.client.fake.FakeCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A topic grows while batches are queued and in flight. Each record is stored once, and each key keeps its order. */
@Timeout(60)
final class ProducerOfGrownTopicTest {
    private static final String TOPIC = "orders";
    private static final Partitioner BY_LAST_BYTE =
            (_, key, count) -> key == null ? Partitioner.STICKY : key[key.length - 1] % count;

    private final FakeCluster cluster;
    private final ThalwegClient client;
    private final Map<String, List<String>> sent = new HashMap<>();
    private final Map<String, CompletableFuture<RecordMetadata>> results = new HashMap<>();
    private int count = 1;

    ProducerOfGrownTopicTest() throws Exception {
        cluster = FakeCluster.start(2);
        cluster.createTopic(TOPIC, 1);
        client = cluster.client().connect();
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private ProducerBuilder<String, String> builder() {
        return client.producer(Serdes.string(), Serdes.string()).batchSize(200);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void shouldKeepTheOrderOfEachKey(int seed) {
        Partitioner partitioner = seed % 2 == 0 ? BY_LAST_BYTE : Partitioner.murmur2();
        try (Producer<String, String> producer =
                builder().partitioner(partitioner).build()) {
            growUnderLoad(new Random(seed), producer::send);
            producer.flush().join();
        }
        assertStoredOnceInOrder(partitioner);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void shouldKeepTheOrderInOneTransaction(int seed) {
        try (var producer = builder().partitioner(BY_LAST_BYTE).transactional("billing-1")) {
            producer.inTransaction(tx -> growUnderLoad(new Random(seed), tx::send));
        }
        assertStoredOnceInOrder(BY_LAST_BYTE);
        assertThat(cluster.transactions().committed(TOPIC)).hasSize(results.size());
    }

    @Test
    void shouldPlaceALingeringBatchAgainAndFlushIt() {
        try (Producer<String, String> producer = client.producer(Serdes.string(), Serdes.string())
                .linger(Duration.ofDays(1))
                .build()) {
            send(new Random(1), producer::send, 1);
            producer.flush().join();
            send(new Random(2), producer::send, 50);
            cluster.growSilently(TOPIC, 4);
            fence(4);
            CompletableFuture<Void> flushed = producer.flush();
            cluster.broker(1).awaitRequests(2);
            cluster.changed();
            flushed.join();
            assertThat(results.values()).allMatch(CompletableFuture::isDone);
        }
        assertStoredOnceInOrder(Partitioner.murmur2());
    }

    /** Each growth meets batches that are stored but unanswered, batches that never arrived, and queued ones. */
    private void growUnderLoad(
            Random random, Function<ProducerRecord<String, String>, CompletableFuture<RecordMetadata>> producer) {
        for (int next : new int[] {2, 6, 12}) {
            send(random, producer, 20);
            results.values().forEach(CompletableFuture::join);
            FakeBroker broker = cluster.broker(1);
            int requests = broker.requests();
            broker.swallowAnswers(true);
            send(random, producer, 100);
            broker.awaitRequests(requests + 1);
            broker.ignoreAppends(true);
            send(random, producer, 300);
            cluster.growSilently(TOPIC, next);
            fence(next);
            if (random.nextBoolean()) {
                cluster.changed();
            }
            send(random, producer, 100);
            broker.swallowAnswers(false);
            broker.ignoreAppends(false);
            broker.breakStreams();
            send(random, producer, 100);
            cluster.changed();
        }
        send(random, producer, 100);
    }

    private void fence(int next) {
        IntStream.range(0, count)
                .forEach(parent -> cluster.partition(TOPIC, parent).fence(next));
        count = next;
    }

    /** Sends mostly keys. The others have no key ("none"), or name partition 0 ("named"). */
    private void send(
            Random random,
            Function<ProducerRecord<String, String>, CompletableFuture<RecordMetadata>> producer,
            int records) {
        for (int i = 0; i < records; i++) {
            int choice = random.nextInt(24);
            String key = switch (choice) {
                case 0 -> "none";
                case 1 -> "named";
                default -> "key-" + (char) ('a' + choice);
            };
            String value = key + "/" + results.size();
            sent.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
            ProducerRecord<String, String> record = ProducerRecord.of(TOPIC, choice == 0 ? null : key, value);
            results.put(value, producer.apply(choice == 1 ? record.toPartition(0) : record));
        }
    }

    /** Reads parents before their children, as a group does. */
    private void assertStoredOnceInOrder(Partitioner partitioner) {
        Map<String, List<String>> stored = new HashMap<>();
        for (int partition = 0; partition < count; partition++) {
            List<String> values = cluster.partition(TOPIC, partition).values();
            for (int offset = 0; offset < values.size(); offset++) {
                String value = values.get(offset);
                String key = value.substring(0, value.indexOf('/'));
                stored.computeIfAbsent(key, _ -> new ArrayList<>()).add(value);
                assertThat(results)
                        .extractingByKey(value)
                        .extracting(CompletableFuture::join)
                        .returns(partition, RecordMetadata::partition)
                        .returns((long) offset, RecordMetadata::offset);
                if (key.equals("named")) {
                    assertThat(partition).isZero();
                }
            }
        }
        assertThat(stored.remove("none")).containsExactlyInAnyOrderElementsOf(sent.remove("none"));
        assertThat(stored).isEqualTo(sent);
        stored.remove("named");
        stored.forEach((key, values) -> assertThat(
                        cluster.partition(TOPIC, partitioner.partition(TOPIC, key.getBytes(UTF_8), count))
                                .values())
                .contains(values.getLast()));
    }
}
