package io.thalweg.cli;

import static io.thalweg.cli.CopiedCluster.PATIENCE;
import static io.thalweg.cli.CopiedCluster.arguments;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.producer.Compression;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.NavigableMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Both kinds of backup of a cluster that has lost a partition, or everything. */
final class BackupOutageIT {
    @Test
    void shouldBackUpTheOtherTopicsAndNameTheUnavailableOne(@TempDir Path folder) {
        Path bucket = folder.resolve("bucket");
        Path store = folder.resolve("store");
        try (var source = new CopiedCluster(folder.resolve("source"), 3)) {
            source.run("topic create orders --partitions 2 --replicas 3").ended(0);
            source.run("topic create scratch --partitions 3 --replicas 1").ended(0);
            source.produce("scratch", 0, 20, Compression.NONE);
            source.commit("billing", "scratch", 2);
            source.run("backup enable --wait", bucket).ended(0);
            source.local("kill 3");
            source.produce("orders", 0, 20, Compression.NONE);
            NavigableMap<Long, String> orders = source.records("orders", 0);

            CommandRun create = CommandRun.of(arguments("backup create --timeout 20s -b", source.name(), store));
            assertThat(create.exitCode()).isNotZero();
            assertThat(create.err()).contains("is stored, but lacks these topics", "partitions: scratch.");
            await().pollInterval(Duration.ofSeconds(1))
                    .atMost(PATIENCE)
                    .untilAsserted(() -> CommandRun.of(arguments("backup list -o json", bucket))
                            .ended(0, "\"partial\"", "\"behind\":[{\"topic\":\"scratch\"", "which were unavailable"));
            CommandRun.of(arguments("backup verify -o json", bucket)).ended(0, "\"behind\":[{\"topic\":\"scratch\"");

            try (var target = CopiedCluster.open(folder.resolve("target"), Map.of())) {
                target.run("backup restore --replicas 1 --prefix full-", store).ended(0);
                target.run("backup restore --replicas 1", bucket).ended(0, "topic scratch has only its state of");

                assertThat(target.records("full-orders", 0)).isEqualTo(orders).isNotEmpty();
                assertThat(target.records("scratch", 0)).hasSize(10);
                assertThat(target.committed("billing", "scratch").offset()).isEqualTo(2);
            }
        }
    }

    @Test
    void shouldNotRestoreTheCutOfAClusterThatHasComeBackEmpty(@TempDir Path folder) {
        Path bucket = folder.resolve("bucket");
        Map<String, String> sameId = Map.of("cluster.id", UUID.randomUUID().toString());
        NavigableMap<Long, String> orders;
        String tier;
        try (var lost = CopiedCluster.open(folder.resolve("lost"), sameId)) {
            lost.run("topic create orders --partitions 2").ended(0);
            lost.produce("orders", 0, 20, Compression.NONE);
            orders = lost.records("orders", 0);
            lost.run("backup enable --wait", bucket).ended(0);
            tier = requireNonNull(bucket.resolve("continuous").toFile().list())[0];
        }
        try (var empty = CopiedCluster.open(folder.resolve("empty"), sameId)) {
            empty.run("topic create orders --partitions 2").ended(0);
            empty.run("backup enable --wait", bucket).ended(0);

            empty.run("backup restore --prefix lost-", bucket).ended(4, "WRONG_CLUSTER");
            empty.run("backup restore --prefix lost- --tier " + tier, bucket).ended(0);

            assertThat(empty.records("lost-orders", 0)).isEqualTo(orders).isNotEmpty();
        }
    }
}
