package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.producer.Compression;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The topic setting {@code backup.enable} in both kinds of backup. */
final class BackupExclusionIT {
    @Test
    void shouldOmitATopicAndSayWhatTheBucketHas(@TempDir Path folder) {
        try (var cluster = new CopiedCluster(folder.resolve("cluster"))) {
            String local = "topic create --partitions 2 --config remote.storage.enable=false";
            cluster.run(local, "orders").ended(0);
            cluster.run(local + " --config backup.enable=false", "patients").ended(0);
            cluster.produce("patients", 0, 6, Compression.NONE);
            Path bucket = folder.resolve("bucket");
            Path store = folder.resolve("store");

            cluster.run("backup enable --wait", bucket)
                    .ended(0, "also set backup.enable=false: orders", "until they expire: patients");
            cluster.run("backup restore --prefix cut-", bucket).ended(0, "topic patients is not in the cut");
            cluster.run("backup create", store).ended(0, "topic patients is skipped");

            cluster.run("topic delete orders").ended(0);
            cluster.run(local, "orders").ended(0);
            cluster.run("backup create --topic patients,orders", store).ended(0, "1 topic was created again");
            cluster.run("backup restore --prefix named-", store).ended(0, "1 topic was created again");
            assertThat(cluster.client()
                            .admin()
                            .describeTopic("named-patients")
                            .join()
                            .config())
                    .containsEntry("backup.enable", "false");
            assertThat(cluster.records("named-patients", 0))
                    .isEqualTo(cluster.records("patients", 0))
                    .isNotEmpty();
        }
    }
}
