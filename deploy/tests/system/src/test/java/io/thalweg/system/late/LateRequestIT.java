package io.thalweg.system.late;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.network.Listener;
import io.thalweg.system.chaos.network.NetworkKind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * KAFKA-17754 with Kafka's Java producer and version 1 of the transaction protocol. A proxy holds a request of the
 * first transaction. The producer times out, repeats it, and begins a second one, in which the first copy arrives.
 */
@ReleaseOnly("waits for request timeouts; KafkaTransactionsIT delays the same requests without a client library")
@Timeout(180)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class LateRequestIT {
    private static final Path HOME = Path.of("../../..").toAbsolutePath().normalize();
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Map<ApiKeys, Integer> FIRST_OF_VERSION_TWO =
            Map.of(ApiKeys.END_TXN, 5, ApiKeys.PRODUCE, 12, ApiKeys.ADD_PARTITIONS_TO_TXN, 4);

    private final BrokerSet brokers;
    private final HoldingProxy proxy;

    LateRequestIT(@TempDir Path directory) throws IOException {
        brokers = BrokerSet.of(HOME, directory, "6s", 1, NetworkKind.LOOPBACK).withKafkaPort();
        proxy = new HoldingProxy(brokers.address(1, Listener.KAFKA).port());
        brokers.broker(1).setVariable("THALWEG_LISTENER_KAFKA_ADVERTISED", proxy.address());
        brokers.heal();
        Patience.await("the start of the broker", PATIENCE, brokers::areReady);
    }

    @AfterAll
    void stop() throws IOException {
        brokers.close();
        proxy.close();
    }

    @ParameterizedTest
    @CsvSource({
        "END_TXN,               true,  false, first last",
        "END_TXN,               false, true,  before after last",
        "PRODUCE,               true,  true,  first before after last",
        "PRODUCE,               false, true,  before after last",
        "ADD_PARTITIONS_TO_TXN, true,  false, first last"
    })
    void shouldKeepALateRequestOutOfTheNextTransaction(
            ApiKeys late, boolean commitFirst, boolean commitSecond, String expected) throws Exception {
        String topic = late + "-" + commitFirst;
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", proxy.address()))) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) 1))).all().get();
        }

        try (KafkaProducer<String, String> producer = producer(topic)) {
            producer.initTransactions();
            proxy.holdNext(late);
            begin(producer, topic, "first");
            end(producer, commitFirst);
            begin(producer, topic, "before");
            assertThat((int) proxy.deliver()).isLessThan(FIRST_OF_VERSION_TWO.getOrDefault(late, 0));
            producer.send(new ProducerRecord<>(topic, "after")).get();
            end(producer, commitSecond);
            begin(producer, topic, "last");
            end(producer, true);
        }

        assertThat(readUpToLast(topic)).containsExactly(expected.split(" "));
    }

    private KafkaProducer<String, String> producer(String id) {
        Map<String, Object> settings =
                Map.of("bootstrap.servers", proxy.address(), "transactional.id", id, "request.timeout.ms", 3_000);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static void begin(KafkaProducer<String, String> producer, String topic, String value) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(topic, value)).get();
    }

    private static void end(KafkaProducer<String, String> producer, boolean commit) {
        if (commit) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    private List<String> readUpToLast(String topic) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                proxy.address(),
                "isolation.level",
                "read_committed",
                "auto.offset.reset",
                "earliest");
        List<String> values = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            Patience.await("the last record", PATIENCE, () -> {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
                return values.contains("last");
            });
        }
        return values;
    }
}
