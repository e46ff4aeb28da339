package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A continuous mirror copies the available partitions while many others are not. Its timeout is longer than the tests,
 * so they fail if a partition waits for another one.
 */
@Timeout(400)
@ReleaseOnly("checks that no partition delays another; CopyCrashIT checks the records after broker failures")
final class MirrorOutageIT {

    private static final String TOPIC = "events";

    /** Each broker leads more partitions than the mirror has threads. */
    private static final int PARTITIONS = 36;

    private static final List<Integer> ALL =
            IntStream.range(0, PARTITIONS).boxed().toList();
    private static final byte[] DATA = "data".getBytes(UTF_8);
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final int[] written = new int[PARTITIONS];

    @TempDir
    private Path directory;

    @Test
    void shouldCopyFromTheBrokersThatRemainOrReturn() {
        try (var source = new CopiedCluster(directory.resolve("source"), 3);
                var target = new CopiedCluster(directory.resolve("target"));
                var producer = producer(source)) {
            // The mirror asks for the end of a compacted partition eight times per retention.
            createTopic(source, "--replicas 1 --config cleanup.policy=compact --config delete.retention.ms=800");
            List<Integer> remaining = ledBy(source, 1);
            List<Integer> returning = ledBy(source, 2);
            LogName remainingLog = source.log(TOPIC, remaining.get(0));
            try (var mirror = new RunningMirror("--timeout 10m --from", source.name(), "--to", target.name())) {
                write(producer, ALL);
                awaitCopies(mirror, target, ALL);

                source.local("kill 2");
                source.local("kill 3");
                awaitLostLease(source, remainingLog);
                for (int round = 0; round < 3; round++) {
                    write(producer, remaining);
                    awaitCopies(mirror, target, remaining);
                }
                mirror.awaitNote("retrying: ");

                source.local("start 2");
                write(producer, returning);
                awaitCopies(mirror, target, returning);
            }
        }
    }

    @Test
    void shouldCopyFromTheRemainingBrokerWhileTheOthersHang() throws IOException, InterruptedException {
        try (var source = new CopiedCluster(directory.resolve("source"), 3);
                var target = new CopiedCluster(directory.resolve("target"));
                var producer = producer(source)) {
            createTopic(source, "--replicas 1");
            List<Integer> remaining = ledBy(source, 1);
            List<String> others = source.local("status")
                    .json()
                    .valueStream()
                    .filter(broker -> broker.get("id").asInt() != 1)
                    .map(broker -> broker.get("pid").asString())
                    .toList();
            try (var mirror = new RunningMirror("--timeout 10m --from", source.name(), "--to", target.name())) {
                write(producer, ALL);
                awaitCopies(mirror, target, ALL);

                signal("STOP", others);
                try {
                    mirror.awaitNote("retrying: ");
                    for (int round = 0; round < 10; round++) {
                        write(producer, remaining);
                        awaitCopies(mirror, target, remaining);
                    }
                } finally {
                    signal("CONT", others);
                }

                write(producer, ALL);
                awaitCopies(mirror, target, ALL);
            }
        }
    }

    @Test
    void shouldCompleteCutsWithoutAnUnavailableTopic() {
        try (var source = new CopiedCluster(directory.resolve("source"), 3);
                var target = new CopiedCluster(directory.resolve("target"))) {
            source.run("topic create orders --partitions 2 --replicas 3").ended(0);
            source.run("topic create scratch --partitions 3 --replicas 1").ended(0);
            source.produce("orders", 0, 20, Compression.NONE);
            source.produce("scratch", 0, 20, Compression.NONE);
            source.commit("billing", "orders", 1);
            source.commit("billing", "scratch", 2);
            try (var mirror =
                    new RunningMirror("--timeout 10m --replicas 1 --from", source.name(), "--to", target.name())) {
                mirror.awaitNote("the first cut is complete");
                source.local("kill 3");
                mirror.awaitNote("topic scratch has an unavailable partition");
                source.commit("billing", "orders", 7);
                await().atMost(PATIENCE)
                        .until(() -> target.committed("billing", "orders").offset() == 7);
            }
            target.run("cluster promote").ended(0, "\"wholeTransactions\":true", "\"behind\":[{\"topic\":\"scratch\"");
            assertThat(target.committed("billing", "scratch").offset()).isEqualTo(2);
        }
    }

    @Test
    void shouldCopyToTheBrokersThatRemain() {
        copyWhileATargetBrokerIsDown(false);
    }

    @Test
    void shouldCopyFromKafkaToTheBrokersThatRemain() {
        copyWhileATargetBrokerIsDown(true);
    }

    private void copyWhileATargetBrokerIsDown(boolean fromKafka) {
        String kafkaPort = "127.0.0.1:" + FreePorts.find(1).get(0);
        try (var source = CopiedCluster.open(directory.resolve("source"), Map.of("listener.kafka.bind", kafkaPort));
                var target = new CopiedCluster(directory.resolve("target"), 3);
                var producer = producer(source)) {
            createTopic(source, "--replicas 1");
            String from = fromKafka ? "--from-kafka " + kafkaPort : "--from " + source.name();
            try (var mirror = new RunningMirror("--timeout 10m --replicas 1 " + from + " --to", target.name())) {
                write(producer, ALL);
                awaitCopies(mirror, target, ALL);
                List<Integer> remaining = new ArrayList<>(ALL);
                remaining.removeAll(ledBy(target, 3));

                target.local("kill 3");
                for (int round = 0; round < 3; round++) {
                    write(producer, ALL);
                    awaitCopies(mirror, target, remaining);
                }

                target.local("start 3");
                awaitCopies(mirror, target, ALL);
            }
        }
    }

    private static Producer<byte[], byte[]> producer(CopiedCluster cluster) {
        return cluster.client().producer(Serdes.bytes(), Serdes.bytes()).build();
    }

    private static void createTopic(CopiedCluster cluster, String options) {
        cluster.run("topic create " + TOPIC + " --partitions " + PARTITIONS + " " + options)
                .ended(0);
    }

    private static List<Integer> ledBy(CopiedCluster cluster, int broker) {
        var partitions = cluster.client().admin().describeTopic(TOPIC).join().partitions();
        List<Integer> led = ALL.stream()
                .filter(index -> partitions.get(index).leader() == broker)
                .toList();
        assertThat(led).hasSizeGreaterThan(10);
        return led;
    }

    /** Every record of a partition has its own key, so compaction removes none. */
    private void write(Producer<byte[], byte[]> producer, List<Integer> partitions) {
        partitions.stream()
                .map(index -> producer.send(ProducerRecord.of(TOPIC, ("key" + written[index]++).getBytes(UTF_8), DATA)
                        .toPartition(index)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void awaitCopies(RunningMirror mirror, CopiedCluster target, List<Integer> partitions) {
        await().atMost(PATIENCE).ignoreExceptions().untilAsserted(() -> {
            var topicId = target.log(TOPIC, 0).topicId();
            for (int index : partitions) {
                var log = new LogName(new TopicPartition(TOPIC, index), topicId);
                assertThat(target.client().copying().read(log, 0, -1).stream()
                                .filter(batch -> !batch.control())
                                .mapToLong(StoredBatch::records)
                                .sum())
                        .as("records of %s; the mirror printed: %s", log, mirror.notes())
                        .isEqualTo(written[index]);
            }
        });
    }

    private static void awaitLostLease(CopiedCluster cluster, LogName log) {
        await().atMost(PATIENCE).until(() -> {
            try {
                cluster.client().copying().withoutRetries().ends(log);
                return false;
            } catch (ThalwegException e) {
                return e.reason() == ErrorReason.LEASE_EXPIRED;
            }
        });
    }

    private static void signal(String name, List<String> pids) throws IOException, InterruptedException {
        String command = "kill -" + name + " " + String.join(" ", pids);
        assertThat(new ProcessBuilder("bash", "-c", command).start().waitFor()).isZero();
    }
}
