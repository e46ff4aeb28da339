package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.storage.folder.OldDirectory;
import io.thalweg.metadata.app.StoppedVoter;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageCounters;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Voter;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * {@code thalweg server --upgrade} on a cluster whose level and formats the test has lowered. Broker 1 votes, broker 2
 * has replicas, and broker 3 is new. {@code ReleasedDataIT} upgrades the real data of each release.
 */
final class UpgradeStepIT {

    private static final List<Integer> OLD_BROKERS = List.of(1, 2);

    private final Path folder;
    private final TestCluster cluster;
    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    UpgradeStepIT(@TempDir Path folder) {
        this.folder = folder;
        cluster = TestCluster.unstarted(folder, 3);
    }

    @BeforeEach
    void writeRecords() {
        OLD_BROKERS.forEach(id -> begin(id, false));
        OLD_BROKERS.forEach(cluster::awaitReady);
        var client = new RawClient(cluster.channel(1));
        client.createTopic("kept", 1, 2, Map.of("min.insync.replicas", "1"));
        TestCluster.soon(() -> leaderClient().fetch("kept", 0, 0));
        leaderClient().produce("kept", 0, "a", "b");
        cluster.kill(1);
        cluster.kill(2);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldChangeNothingWithoutTheFlagAndNotWaitForAStoppedBroker() throws Exception {
        lower(5, 5);
        Map<Path, String> before = files();

        assertThatThrownBy(() -> BrokerNode.start(ServerSettings.of(cluster.settings(1)), _ -> {}))
                .isInstanceOfSatisfying(
                        StartRefusal.class,
                        refusal -> assertThat(refusal.remedy()).contains("thalweg server --upgrade"));
        assertThat(files()).isEqualTo(before);

        begin(1, true);
        cluster.awaitReady(1);
        assertThat(level(1)).isEqualTo(6);

        begin(2, true);
        assertUpgraded();
        cluster.stop(1);
        begin(1, true);
        assertUpgraded();
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 1", "2, 4, 3", "3, 5, 5"})
    void shouldCompleteAfterKillsAndRestartsWithOrWithoutTheFlag(long seed, int format, int level) throws Exception {
        lower(format, level);
        Random random = new Random(seed);
        OLD_BROKERS.forEach(id -> begin(id, true));

        for (int kill = 0; kill < 4; kill++) {
            // The kill comes at a random point of the step.
            Thread.sleep(Duration.ofMillis(random.nextInt(400 * (kill + 1))));
            int id = kill % 2 == 0 ? 1 : 1 + random.nextInt(2);
            if (cluster.node(id).serving().isDone()) {
                assertThat(level(id)).isEqualTo(6);
            }
            cluster.kill(id);
            begin(id, random.nextBoolean());
        }

        assertUpgraded();
    }

    /** Broker 1 has never seen the flag, so it leads the old cluster as an old broker would, and does not raise it. */
    @Test
    void shouldLeaveAnOldClusterAsItIsWhenStartedEmpty() throws Exception {
        lower(6, 5);
        begin(1, false);

        begin(3, false);
        assertThatThrownBy(() -> cluster.node(3).ready().get(1, TimeUnit.MINUTES))
                .hasMessageContaining("UPGRADE_NEEDED");
        TestCluster.soon(() -> assertThat(cluster.node(1).image().brokers()).hasSize(2));

        cluster.kill(3);
        begin(3, true);
        TestCluster.soon(() ->
                assertThat(cluster.node(3).image().broker(new BrokerId(3))).isNotNull());
        TestCluster.soon(() -> assertThat(cluster.node(3).image().brokers()).noneMatch(Broker::active));
        assertThat(level(3)).isEqualTo(5);
        assertThat(cluster.node(3).serving()).isNotDone();

        cluster.kill(1);
        begin(1, true);
        cluster.awaitReady(3);
        assertThat(level(3)).isEqualTo(6);
    }

    @Test
    void shouldRestoreASnapshotThatAnOldReleaseSetAside() throws Exception {
        lower(5, 5);
        Path snapshot;
        try (var files = Files.list(data(1).resolve("metadata", TestCluster.CLUSTER_ID, "sm"))) {
            snapshot = files.filter(file -> !file.toString().endsWith(".md5"))
                    .findFirst()
                    .orElseThrow();
        }
        Files.move(snapshot, snapshot.resolveSibling(snapshot.getFileName() + ".corrupt"));
        assertThat(stoppedVoter().read(_ -> true).image().brokers()).isEmpty();

        UpgradeStep.open(settings(true).node(), UUID::randomUUID).close();

        assertThat(stoppedVoter().read(_ -> true).image().brokers()).hasSize(2);
    }

    @Test
    void shouldRecoverOldDataToLevel6WithItsRecords() throws Exception {
        lower(5, 5, 2);

        recover(true, "", "--yes");

        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("Upgraded " + data(1), "Recovered.");
        assertThat(stoppedVoter().read(_ -> true).image().counters().featureLevel())
                .isEqualTo(6);
        assertThat(new OldDirectory(data(1)).format()).isEqualTo(6);
        begin(1, false);
        cluster.awaitReady(1);
        TestCluster.soon(() -> assertThat(leaderClient().values("kept", 0, 0)).containsExactly("a", "b"));
    }

    @Test
    void shouldUpgradeForARecoveryOnlyWhenConfirmedAndThenSaySo() throws Exception {
        lower(5, 5, 2);
        Map<Path, String> before = files();

        assertThatThrownBy(() -> recover(true, "", "--dry-run", "--yes")).hasMessageContaining("Cannot make a dry run");
        assertThatThrownBy(() -> recover(false, "", "--yes")).hasMessageContaining("UPGRADE_NEEDED");
        assertThatThrownBy(() -> recover(true, "no\n")).hasMessage("Nothing was changed");
        assertThat(files()).isEqualTo(before);
        assertThat(printed.toString(StandardCharsets.UTF_8)).doesNotContain("Upgraded");

        assertThatThrownBy(() -> recover(true, "yes\nno\n")).hasMessageContaining("upgraded, but not recovered");
        assertThat(new OldDirectory(data(1)).format()).isEqualTo(6);
        assertThat(stoppedVoter().read(_ -> true).image().counters().featureLevel())
                .isEqualTo(5);
    }

    private void recover(boolean upgrade, String input, String... flags) throws Exception {
        var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        new RecoverCommand(settings(upgrade), List.of(flags), in, out).run();
    }

    private ServerSettings settings(boolean upgrade) throws Exception {
        Map<String, String> values = new HashMap<>(cluster.settings(1));
        values.put("upgrade", Boolean.toString(upgrade));
        return ServerSettings.of(values);
    }

    private StoppedVoter stoppedVoter() {
        return new StoppedVoter(UUID.fromString(TestCluster.CLUSTER_ID), data(1).resolve("metadata"));
    }

    private void assertUpgraded() throws IOException {
        for (int id : OLD_BROKERS) {
            cluster.awaitReady(id);
            assertThat(level(id)).isEqualTo(6);
            assertThat(new OldDirectory(data(id)).format()).isEqualTo(6);
            assertThat(data(id).resolve("node.json")).content().doesNotContain("upgrading");
        }
        TestCluster.soon(() -> assertThat(leaderClient().values("kept", 0, 0)).containsExactly("a", "b"));
    }

    private RawClient leaderClient() {
        OLD_BROKERS.forEach(id -> cluster.channel(id).resetConnectBackoff());
        var topic = new RawClient(cluster.channel(1)).metadata("kept").getTopics(0);
        return new RawClient(cluster.channel(topic.getPartitions(0).getLeader()));
    }

    private void begin(int id, boolean upgrade) {
        cluster.set(id, Map.of("metadata.voters", cluster.asOnlyVoter(1), "upgrade", Boolean.toString(upgrade)));
        cluster.begin(id);
    }

    private int level(int id) {
        return cluster.node(id).image().counters().featureLevel();
    }

    private Path data(int id) {
        return folder.resolve("broker-" + id);
    }

    private void lower(int format, int level) throws IOException {
        lower(format, level, 1);
    }

    /**
     * Leaves the brokers active, as after a crash of the whole cluster.
     *
     * @param voterId the voter that broker 1 has stored; with another id, broker 1 lacks a majority
     */
    private void lower(int format, int level, int voterId) throws IOException {
        StoppedVoter voter = stoppedVoter();
        ClusterImage image = voter.read(_ -> true).image();
        var edit = new ImageEdit(image, image.index() + 1);
        ImageCounters old = image.counters();
        edit.counters(new ImageCounters(old.timeMillis(), old.nextProducerId(), old.nextPartitionUid(), level, 0, 0));
        for (Broker broker : image.brokers()) {
            edit.put(Broker.registered(atLevel(broker.registration(), level), broker.epoch())
                    .withState(broker.state()));
        }
        TestCluster.Ports ports = cluster.portsOf(voterId);
        voter.restartFrom(edit.restored(), new Voter(voterId, "127.0.0.1", ports.peer(), ports.raft()));
        for (int id : OLD_BROKERS) {
            OldDirectory.lower(data(id), format);
        }
    }

    private static BrokerRegistration atLevel(BrokerRegistration old, int level) {
        return new BrokerRegistration(
                old.id(),
                old.incarnation(),
                old.storageId(),
                old.listeners(),
                old.rack(),
                old.restartKind(),
                old.previousEpoch(),
                old.storagePosition(),
                old.lossyPartitions(),
                level);
    }

    private Map<Path, String> files() throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (var paths = Files.walk(data(1))) {
            for (Path path : paths.toList()) {
                files.put(path, Files.size(path) + " bytes at " + Files.getLastModifiedTime(path));
            }
        }
        return files;
    }
}
