package io.thalweg.cli;

import static io.thalweg.cli.CopiedCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code thalweg dead-letter redeliver} for groups that Kafka's consumers have taken over. */
final class KafkaRedeliveryIT {

    @Test
    void shouldKeepALetterPendingUntilAThalwegClientReadsItsGroup(@TempDir Path directory) {
        String kafka = "127.0.0.1:" + FreePorts.find(1).getFirst();
        try (var cluster = CopiedCluster.open(directory, Map.of("listener.kafka.bind", kafka))) {
            cluster.run("topic create parcels --partitions 1").ended(0);
            cluster.run("topic create dead --partitions 1").ended(0);
            CommandRun.withInput("tea\n", cluster.command("produce parcels")).ended(0);
            for (String protocol : List.of("classic", "consumer")) {
                storeLetter(cluster, protocol);
                try (var consumer = consumer(kafka, protocol)) {
                    consumer.subscribe(List.of("parcels"));
                    await().pollInSameThread()
                            .atMost(PATIENCE)
                            .until(() -> !consumer.poll(Duration.ofMillis(50)).isEmpty());
                    cluster.run("dead-letter redeliver dead --yes").ended(4, "KAFKA_GROUP");
                    consumer.commitSync();
                }
                cluster.run("dead-letter redeliver dead --yes").ended(4, "KAFKA_GROUP");

                cluster.commit(protocol, "parcels", 1);
                cluster.run("dead-letter redeliver dead --yes").ended(0);
                assertThat(cluster.run("consume parcels --until-end --group", protocol)
                                .ended(0)
                                .lines())
                        .singleElement()
                        .asString()
                        .contains("tea");
            }
        }
    }

    /** Its group has the name of its protocol. */
    private static KafkaConsumer<String, String> consumer(String address, String protocol) {
        Map<String, Object> properties = Map.of(
                "bootstrap.servers", address,
                "group.id", protocol,
                "group.protocol", protocol,
                "auto.offset.reset", "earliest");
        return new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
    }

    private static void storeLetter(CopiedCluster cluster, String group) {
        var origin = new RecordOrigin(new TopicPartition("parcels", 0), 1, 0);
        var failed = new ConsumerRecord<byte[], byte[]>(origin, 0, 0, null, "tea".getBytes(UTF_8), Headers.empty());
        try (var producer =
                cluster.client().producer(Serdes.bytes(), Serdes.bytes()).build()) {
            producer.sendAndWait(DeadLetter.write("dead", failed, group, DeadLetter.HANDLER, 1, new IOException()));
        }
    }
}
