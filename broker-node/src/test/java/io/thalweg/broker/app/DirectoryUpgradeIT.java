package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.log.LogChanges;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.log.testing.TestLog;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.LogId;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When a broker marks the directory of an earlier release. */
final class DirectoryUpgradeIT {
    private final Path data;
    private final TestCluster cluster;
    private final List<Throwable> faults = new ArrayList<>();
    private final LogChanges write = new LogChanges().create(new LogId(1), new BatchSeed(1, 1, 0));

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
        OldDirectory directory = directory(4);
        Path damaged = Files.writeString(data.resolve("metadata.state"), "damaged");
        assertThatThrownBy(cluster::startOrClose).hasStackTraceContaining("voter of this broker cannot start");
        assertThat(directory.format()).isEqualTo(4);

        Files.delete(damaged);
        cluster.begin(1);
        cluster.awaitReady(1);

        assertThat(directory.format()).isEqualTo(FeatureLevel.SUPPORTED);
    }

    @ParameterizedTest
    @CsvSource({"2, 5", "3, 5", "4, 4"})
    void shouldMarkBeforeTheStoreBecomesUnreadableToTheRelease(int format, int afterOpening) throws Exception {
        OldDirectory directory = directory(format);
        NodeStorage storage = open();
        try {
            assertThat(directory.format()).isEqualTo(afterOpening);
            storage.store().write(write);
            assertThat(directory.format()).isEqualTo(5);
        } finally {
            storage.abandon();
        }
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "6, 1"})
    void shouldCreateColumnFamiliesOnlyFromLevel6(int level, int families) throws Exception {
        OldDirectory directory = directory(5);
        TinyTables.createFullFamily(data.resolve("logs"));
        NodeStorage storage = open();
        try {
            storage.beforeUsingLevel(level);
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

        assertThat(TinyTables.numberedFamilies(data.resolve("logs"))).isEqualTo(families);
        assertThat(directory.format()).isEqualTo(level);
        assertThat(Files.readString(data.resolve("node.json")).contains("needs version 0.5.0 or later"))
                .isEqualTo(level == 5);
    }

    @Test
    void shouldStopWithoutWritingIfMarkingFails() throws Exception {
        OldDirectory directory = directory(4);
        NodeStorage storage = open();
        Files.createDirectory(data.resolve("node.json.new"));

        assertThatThrownBy(() -> storage.store().write(write)).isInstanceOf(StorageFault.class);
        assertThatThrownBy(storage::abandon).hasMessageContaining("unusable");

        NodeStorage reopened = open();
        reopened.abandon();
        assertThat(reopened.recovered()).isEmpty();
        assertThat(directory.format()).isEqualTo(4);
        assertThat(faults).singleElement().asString().contains("cannot mark the data directory");
    }

    private OldDirectory directory(int format) throws IOException {
        return OldDirectory.create(data, UUID.fromString(TestCluster.CLUSTER_ID), format);
    }

    private NodeStorage open() throws Exception {
        return NodeStorage.open(ServerSettings.of(cluster.settings(1)).node(), UUID::randomUUID, faults::add);
    }
}
