package io.thalweg.broker.app.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's own clients on a topic that is compacted again and again, with every codec, while brokers come and go. */
final class KafkaCompactionIT {

    private static final TopicPartition TABLE = new TopicPartition("table", 0);

    @TempDir
    Path folder;

    private final Random random = new Random(1);
    private final Map<String, String> written = new TreeMap<>();
    private long end;

    @Test
    void shouldGiveTheSameTableToWhoReadsAlongAndToWhoComesLater() throws Exception {
        try (KafkaCluster cluster = KafkaCluster.start(folder, 3);
                KafkaConsumer<String, String> along = cluster.consumer("auto.offset.reset", "none")) {
            cluster.createTopic(TABLE.topic(), 1, Map.of("cleanup.policy", "compact", "max.compaction.lag.ms", "1"));
            along.assign(List.of(TABLE));
            along.seek(TABLE, 0);
            Map<String, String> seen = new TreeMap<>();
            int round = 0;
            for (String codec : List.of("none", "gzip", "snappy", "lz4", "zstd")) {
                write(cluster, codec);
                awaitCompacted(cluster);
                int broker = 1 + round++ % 3;
                cluster.brokers().stop(broker);
                readToTheEnd(along, seen);
                assertThat(seen).isEqualTo(written);
                cluster.brokers().startAgain(broker);
                cluster.brokers().awaitReady(broker);
            }
        }
    }

    private void write(KafkaCluster cluster, String codec) throws Exception {
        Future<RecordMetadata> last = null;
        try (KafkaProducer<String, String> producer = cluster.producer("compression.type", codec)) {
            for (int count = 0; count < 2_000; count++) {
                String key = "key-" + random.nextInt(1_000);
                String value = random.nextInt(5) == 0 ? null : codec + count;
                last = producer.send(new ProducerRecord<>(TABLE.topic(), key, value));
                written.compute(key, (same, before) -> value);
            }
        }
        end = last == null ? end : last.get().offset() + 1;
    }

    private void awaitCompacted(KafkaCluster cluster) {
        try (KafkaConsumer<String, String> later = cluster.consumer()) {
            later.assign(List.of(TABLE));
            await().atMost(Duration.ofMinutes(2))
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(500))
                    .until(() -> {
                        Map<String, String> found = new TreeMap<>();
                        later.seekToBeginning(List.of(TABLE));
                        int records = readToTheEnd(later, found);
                        assertThat(found).isEqualTo(written);
                        return records <= 1_000;
                    });
        }
    }

    /** As Connect and Streams restore a table. @return the number of records */
    private int readToTheEnd(KafkaConsumer<String, String> consumer, Map<String, String> table) {
        assertThat(consumer.endOffsets(List.of(TABLE))).containsEntry(TABLE, end);
        int records = 0;
        for (int polls = 0; polls < 600 && consumer.position(TABLE) < end; polls++) {
            for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
                table.compute(record.key(), (same, before) -> record.value());
                records++;
            }
        }
        assertThat(consumer.position(TABLE)).isEqualTo(end);
        return records;
    }
}
