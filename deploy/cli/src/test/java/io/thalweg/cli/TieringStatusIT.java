package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** What the command line shows of tiering, before, during and after an outage of the bucket. */
@Slow
@Timeout(300)
final class TieringStatusIT {

    private static final String FAILING = "on broker 1, uploads to the bucket have failed";

    @TempDir
    private Path folder;

    @AfterEach
    void restoreSettings() {
        System.clearProperty(TierSettings.SEGMENT_BYTES_PROPERTY);
        System.clearProperty(TierSettings.PASS_MILLIS_PROPERTY);
    }

    @Test
    void shouldShowBothTiersAndTheBacklogOfAnOutage() throws IOException {
        System.setProperty(TierSettings.SEGMENT_BYTES_PROPERTY, "16384");
        System.setProperty(TierSettings.PASS_MILLIS_PROPERTY, "20");
        Path bucket = folder.resolve("bucket");
        try (var cluster = new CopiedCluster(folder.resolve("cluster"))) {
            text(cluster, "cluster tiering status").ended(0, "tiering is off");
            String tierId = cluster.run("cluster tiering enable", bucket)
                    .ended(0)
                    .json()
                    .get("tierId")
                    .asString();
            // A file in place of the cluster's prefix fails every upload.
            Path obstacle = Files.createFile(Files.createDirectories(bucket).resolve(tierId));
            cluster.run("topic create orders --partitions 2 --config local.retention.ms=0")
                    .ended(0);
            cluster.produce("orders", 0, 2_000, Compression.NONE);

            soon(() -> cluster.run("cluster health").ended(0, FAILING));
            text(cluster, "cluster tiering status").ended(0, bucket.toString(), "WARNING: " + FAILING);
            JsonNode failing = status(cluster).at("/brokers/0");
            long written = failing.get("backlogBytes").asLong();
            assertThat(written).isGreaterThan(20_000);
            assertThat(failing.get("remoteBytes").asLong()).isZero();
            assertThat(failing.at("/requests/put/failures").asLong()).isPositive();

            Files.delete(obstacle);

            soon(() -> assertMoved(cluster, written));
            text(cluster, "topic describe orders").ended(0, "REMOTE END");
            assertConsumersReportMissingObjects(cluster, bucket.resolve(tierId));
        }
    }

    private void assertConsumersReportMissingObjects(CopiedCluster cluster, Path objects) throws IOException {
        Path hidden = Files.move(objects, folder.resolve("hidden"));
        var partition = new TopicPartition("orders", 0);
        try (var consumer =
                cluster.client().consumer(Serdes.bytes(), Serdes.bytes()).build()) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            assertThat(consumer.poll(Duration.ZERO)).isEmpty();
            soon(() -> assertThat(consumer.tierErrors().get(partition)).contains("is missing"));

            CommandRun waited = CommandRun.of(
                    CopiedCluster.arguments("consume orders --until-end --timeout=12s --profile", cluster.name()));
            waited.ended(6, "error: Cannot read partition orders-", "cluster tiering status");
            assertThat(waited.err())
                    .containsOnlyOnce(partition + " keeps its position")
                    .contains("is missing");

            Files.move(hidden, objects);
            assertThat(consumer.poll(Duration.ofMinutes(1)).iterator().next().offset())
                    .isZero();
            assertThat(consumer.tierErrors()).isEmpty();
        }
    }

    private static void assertMoved(CopiedCluster cluster, long written) {
        JsonNode status = status(cluster);
        long remote = status.at("/brokers/0/remoteBytes").asLong();
        long backlog = status.at("/brokers/0/backlogBytes").asLong();
        assertThat(status.get("warnings")).isEmpty();
        assertThat(remote).isEqualTo(written - backlog).isGreaterThan(written - 1_000);
        assertThat(status.at("/brokers/0/requests/put/bytes").asLong()).isGreaterThan(remote);

        JsonNode partitions =
                cluster.run("topic describe orders").ended(0).json().get("partitions");
        assertThat(sum(partitions, "remoteBytes")).isEqualTo(remote);
        assertThat(sum(partitions, "localBytes")).isEqualTo(backlog);
        assertThat(sum(partitions, "localStart"))
                .isEqualTo(sum(partitions, "remoteEnd"))
                .isGreaterThan(1_900);
        assertThat(sum(partitions, "logStart")).isZero();
    }

    private static long sum(JsonNode partitions, String member) {
        return partitions.findValues(member).stream()
                .mapToLong(JsonNode::asLong)
                .sum();
    }

    private static JsonNode status(CopiedCluster cluster) {
        return cluster.run("cluster tiering status").ended(0).json();
    }

    private static CommandRun text(CopiedCluster cluster, String words) {
        return CommandRun.of(CopiedCluster.arguments(words + " --timeout=5m --profile", cluster.name()));
    }

    private static void soon(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(check);
    }
}
