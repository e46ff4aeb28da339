package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.harness.Slow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class TieringEnableIT {
    @Test
    void shouldEnableTieringOnlyWithALocationThatWorks(@TempDir Path home) throws IOException {
        try (CopiedCluster cluster = new CopiedCluster(home.resolve("cluster"))) {
            Shell shell = new Shell(home);
            shell.export("THALWEG_PROFILE", cluster.name());
            Files.createFile(home.resolve("file"));
            shell.ok("topic create local --config remote.storage.enable=false", "cluster tiering enable");

            shell.run("cluster tiering enable ~/file/tier").ended(4, "Broker 1 cannot use", "write test failed");
            shell.run("cluster tiering enable tier").ended(4, "absolute path");
            shell.ok(
                    "cluster tiering enable ~/tier",
                    "enabled tiering to " + home.resolve("tier"),
                    "backup.enable=false: local.");

            var again = shell.ok("cluster tiering enable ~/tier/ -o json").json();
            assertThat(again.get("changed").asBoolean()).isFalse();
            shell.run("cluster tiering enable ~/other").ended(4, "already enabled");
            assertThat(home.resolve("other")).doesNotExist();
        }
    }

    @AfterEach
    void restoreSettings() {
        System.clearProperty(TierSettings.SEGMENT_BYTES_PROPERTY);
        System.clearProperty(TierSettings.PASS_MILLIS_PROPERTY);
    }

    @Test
    @Slow
    @Timeout(300)
    void shouldBackUpASecuredClusterThroughAMoveAndAnOutage(@TempDir Path home) throws IOException {
        System.setProperty(TierSettings.SEGMENT_BYTES_PROPERTY, "16384");
        System.setProperty(TierSettings.PASS_MILLIS_PROPERTY, "20");
        try (var cluster = new CopiedCluster(home.resolve("cluster"))) {
            Shell shell = new Shell(home);
            shell.export("THALWEG_PROFILE", cluster.name());
            shell.ok("topic create orders --partitions 2 --config local.retention.ms=0");
            cluster.client().admin().queues().create("workers", Map.of()).join();
            cluster.produce("orders", 0, 2_000, Compression.NONE);
            cluster.commit("readers", "orders", 5);
            shell.run("backup enable").ended(4, "tiering is not enabled");
            shell.ok("backup enable ~/first --wait", "has everything but the last");
            shell.ok("cluster health", "note: the continuous backup to");

            shell.run("cluster tiering move ~/first/inner").ended(4, "inside the old one");
            shell.ok("cluster tiering move ~/second --wait", "the tier is at " + home.resolve("second"));
            Files.move(home.resolve("first"), home.resolve("deleted"));

            // The directory gets another name, as a bucket gets another endpoint.
            Files.move(home.resolve("second"), home.resolve("third"));
            cluster.produce("orders", 2_000, 100, Compression.NONE);
            await().atMost(CopiedCluster.PATIENCE)
                    .pollInterval(Duration.ofMillis(500))
                    .untilAsserted(() -> shell.ok("cluster health", "broker 1 failed with"));
            shell.ok("cluster tiering enable ~/second --if-not-enabled", "already enabled");
            assertThat(home.resolve("second/probes")).doesNotExist();
            shell.ok("cluster tiering move ~/third --wait");
            shell.ok("backup enable --wait");
            shell.ok("backup disable", "is off");
            shell.ok("backup restore ~/third --topic orders --prefix restored-");

            assertThat(cluster.records("restored-orders", 0)).hasSize(1_050).isEqualTo(cluster.records("orders", 0));
        }
    }
}
