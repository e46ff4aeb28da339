package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.storage.folder.OldDirectory;
import io.thalweg.broker.storage.rocksdb.TinyTables;
import io.thalweg.metadata.model.FeatureLevel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When a broker marks its directory with a format. */
final class DirectoryUpgradeIT {
    private final Path data;
    private final TestCluster cluster;
    private final List<Throwable> faults = new ArrayList<>();

    DirectoryUpgradeIT(@TempDir Path folder) {
        data = folder.resolve("broker-1");
        cluster = TestCluster.unstarted(folder, 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldMarkAtTheFinalizedLevelButNotAtAFailedStart() throws Exception {
        OldDirectory directory = directory(6);
        Path damaged = Files.writeString(data.resolve("metadata.state"), "damaged");
        assertThatThrownBy(cluster::startOrClose).hasStackTraceContaining("voter of this broker cannot start");
        assertThat(directory.format()).isEqualTo(6);

        Files.delete(damaged);
        cluster.begin(1);
        cluster.awaitReady(1);

        assertThat(directory.format()).isEqualTo(FeatureLevel.SUPPORTED);
    }

    @Test
    void shouldCreateColumnFamilies() throws Exception {
        directory(6);
        TinyTables.createFullFamily(data.resolve("logs"));
        NodeStorage storage = open();
        try {
            TestLog log = TestLog.created(storage.store());
            log.valueBytes(1 << 20);
            for (int i = 0; i < 65; i++) {
                log.append(1);
            }
            // A pass waits until the full journal file is a table.
            storage.store().reclaim();
        } finally {
            storage.abandon();
        }

        assertThat(TinyTables.numberedFamilies(data.resolve("logs"))).isEqualTo(1);
    }

    private OldDirectory directory(int format) throws IOException {
        return OldDirectory.create(data, UUID.fromString(TestCluster.CLUSTER_ID), format);
    }

    private NodeStorage open() throws Exception {
        return NodeStorage.open(ServerSettings.of(cluster.settings(1)).node(), UUID::randomUUID, faults::add);
    }
}
