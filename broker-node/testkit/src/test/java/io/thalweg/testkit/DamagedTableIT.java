package io.thalweg.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A leader sends large batches from a table without verifying their checksums, and one of them is damaged. */
@Timeout(120)
final class DamagedTableIT {
    private static final TopicPartition PARTITION = new TopicPartition("large", 0);
    private static final int RECORD_BYTES = 100_000;

    /** More than one journal file holds. */
    private static final int RECORDS = 700;

    @TempDir
    Path folder;

    private static byte[] value(long offset) {
        byte[] value = new byte[RECORD_BYTES];
        new Random(offset).nextBytes(value);
        return value;
    }

    @Test
    void shouldDeliverEveryRecordIntactFromAnotherReplica() throws IOException {
        try (ThalwegCluster cluster =
                ThalwegCluster.builder().brokers(3).folder(folder).start()) {
            ThalwegClient client = cluster.client();
            client.admin()
                    .createTopic(NewTopic.named("large").partitions(1).replicas(3))
                    .join();
            try (Producer<byte[], byte[]> producer =
                    client.producer(Serdes.bytes(), Serdes.bytes()).build()) {
                for (int offset = 0; offset < RECORDS; offset++) {
                    producer.send(ProducerRecord.of("large", value(offset)));
                }
            }
            int leader = cluster.leaderOf("large", 0).id();
            Path table = await().atMost(Duration.ofSeconds(30))
                    .until(() -> table(leader), Optional::isPresent)
                    .orElseThrow();
            flipBit(table);

            try (Consumer<byte[], byte[]> consumer =
                    client.consumer(Serdes.bytes(), Serdes.bytes()).build()) {
                consumer.assign(List.of(PARTITION));
                long next = 0;
                while (next < RECORDS) {
                    for (ConsumerRecord<byte[], byte[]> record : consumer.poll(Duration.ofSeconds(1))) {
                        assertThat(record.offset()).isEqualTo(next);
                        assertThat(Arrays.equals(record.value(), value(next++))).isTrue();
                    }
                }
            }
        }
    }

    private Optional<Path> table(int broker) {
        File[] files =
                folder.resolve("broker-" + broker).resolve("logs").toFile().listFiles();
        return Stream.of(files)
                .filter(file -> file.getName().endsWith(".sst") && file.length() > RECORDS / 2L * RECORD_BYTES)
                .map(File::toPath)
                .findFirst();
    }

    private static void flipBit(Path table) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
            long place = 50L * RECORD_BYTES + RECORD_BYTES / 2;
            file.seek(place);
            int old = file.read();
            file.seek(place);
            file.write(old ^ 1);
        }
    }
}
