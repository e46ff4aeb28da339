package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** {@code erase} and {@code erasure}, with a standby, backups and restores. */
@Timeout(300)
final class KeyErasureCopyIT {
    @Test
    void shouldCarryAnErasureToTheStandbyAndToLaterBackups(@TempDir Path folder) {
        Path store = folder.resolve("store");
        try (var source = CopiedCluster.open(folder.resolve("source"), Map.of());
                var standby = CopiedCluster.open(folder.resolve("standby"), Map.of());
                var restored = CopiedCluster.open(folder.resolve("restored"), Map.of())) {
            source.run("topic create people --partitions 1 --config key.index=true")
                    .ended(0);
            produce(source, "ann=secret\nbob=1\nann=secret too\n");
            mirror(source, standby);
            source.run("backup create", store).ended(0);
            source.run("erase people ann").ended(4, "NOT_CONFIRMED");

            long mark =
                    source.run("erase people ann --yes").json().get("offset").asLong();

            assertThat(source.run("get --history people ann").ended(0).out()).doesNotContain("secret");
            awaitRemoval(source, mark);
            source.run("backup create", store).ended(0);
            CommandRun status = source.run("erasure people 0 " + mark + " --store", store);
            status.ended(1, "ERASURE_PENDING");
            assertThat(report(status).get("backups")).hasSize(1);
            produce(source, "bob=2\n");
            assertThat(source.records("people", 0)).hasSize(3);

            mirror(source, standby).ended(0, "\"shiftedPartitions\":0");
            restored.run("backup restore", store).ended(0);
            for (CopiedCluster copy : List.of(standby, restored)) {
                awaitRemoval(copy, mark);
                assertThat(copy.records("people", 0).headMap(mark, true))
                        .isEqualTo(source.records("people", 0).headMap(mark, true));
            }
            assertThat(standby.records("people", 0)).isEqualTo(source.records("people", 0));

            checkBackupFromBeforeTheIndex(source, folder.resolve("earlier"));
        }
    }

    @Test
    void shouldNotRestoreAKeyThatWasErasedAfterTheBackup(@TempDir Path folder) throws IOException {
        Path store = folder.resolve("store");
        try (var cluster = CopiedCluster.open(folder.resolve("source"), Map.of())) {
            cluster.run("topic create people --partitions 1 --config key.index=true")
                    .ended(0);
            produce(cluster, "ann=secret\nbob=kept\nann=secret too\n");
            produce(cluster, "ann=secret alone\n");
            String id = cluster.run("backup create", store).json().get("id").asString();
            // The key moves to another partition.
            cluster.run("topic alter people --partitions 3").ended(0);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .ignoreExceptionsInstanceOf(AssertionError.class)
                    .until(() -> cluster.run("erase people ann --yes").ended(0), _ -> true);
            produce(cluster, "ann=again\n");
            String restore = "backup restore --id " + id + " --topic people --without-groups --prefix ";

            cluster.run(restore + "live-", store).ended(0, "without 1 erased key");
            String later = cluster.run("backup create", store).json().get("id").asString();
            cluster.run("topic delete people --yes").ended(0);
            cluster.run(restore + "stored-", store).ended(0, "without 1 erased key");
            cluster.run(restore.replace(id, later) + "later-", store).ended(0);

            for (String topic : List.of("live-people", "stored-people")) {
                assertThat(cluster.records(topic, 0)).containsOnlyKeys(1L);
            }
            cluster.run("get later-people ann").ended(0);

            Files.writeString(store.resolve("manifests/" + later + ".json"), "damaged");
            cluster.run(restore + "unsure-", store).ended(1, "ERASURES_UNKNOWN");
            cluster.run(restore + "unsure- --skip-damaged", store).ended(0, "cannot search backup " + later);
        }
    }

    @Test
    void shouldCopyALogThatStartsAmongTheErasedLastRecordsOfABatch(@TempDir Path folder) throws IOException {
        Path store = folder.resolve("store");
        try (var source = CopiedCluster.open(folder.resolve("source"), Map.of());
                var standby = CopiedCluster.open(folder.resolve("standby"), Map.of())) {
            source.run("topic create people --partitions 1 --config key.index=true")
                    .ended(0);
            produce(source, "bob=1\nbob=2\nann=secret\nann=secret too\n");
            produce(source, "bob=3\n");
            awaitRemoval(
                    source,
                    source.run("erase people ann --yes").json().get("offset").asLong());
            source.run("topic trim people --before 3 --now --yes").ended(0);

            source.run("backup create", store).ended(0);
            source.run("backup restore --without-groups --prefix restored-", store)
                    .ended(0);
            mirror(source, standby);

            assertThat(source.records("restored-people", 0)).containsOnlyKeys(4L, 5L);
            assertThat(standby.records("people", 0)).containsOnlyKeys(4L, 5L);
        }
    }

    /** The backup has the key in another partition, and nothing in its own. */
    private static void checkBackupFromBeforeTheIndex(CopiedCluster source, Path store) {
        source.run("topic create late --partitions 2").ended(0);
        CommandRun.withInput("ann=secret\n", source.command("produce late --key-separator = --partition 1"))
                .ended(0);
        source.run("backup create", store).ended(0);
        source.run("topic trim late --before latest --now --yes").ended(0);
        source.run("topic alter late --config key.index=true").ended(0);

        JsonNode mark = Awaitility.await()
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsInstanceOf(AssertionError.class)
                .until(() -> source.run("erase late ann --yes").ended(0).json(), _ -> true);

        assertThat(mark.get("partition").asInt()).isZero();
        CommandRun status = source.run("erasure late 0 " + mark.get("offset").asLong() + " --store", store);
        assertThat(report(status).get("backups")).hasSize(1);
    }

    private static void awaitRemoval(CopiedCluster cluster, long mark) {
        Awaitility.await()
                .pollInterval(Duration.ofMillis(200))
                .atMost(Duration.ofMinutes(1))
                .until(() -> cluster.run("erasure people 0 " + mark).out().matches("(?s).*(IN_FILES|ERASED).*"));
    }

    private static JsonNode report(CommandRun run) {
        return JsonMapper.shared().readTree(run.lines().getFirst());
    }

    private static void produce(CopiedCluster cluster, String lines) {
        CommandRun.withInput(lines, cluster.command("produce people --key-separator ="))
                .ended(0);
    }

    private static CommandRun mirror(CopiedCluster source, CopiedCluster target) {
        return CommandRun.of(CopiedCluster.arguments(
                        "mirror --until-end -o json --timeout 5m --from", source.name(), "--to", target.name()))
                .ended(0);
    }
}
