package io.thalweg.broker.app;

import static io.thalweg.broker.app.TestCluster.soon;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.keys.KeyScheme;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.broker.storage.folder.RecoveryFile;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.LostNumbers;
import io.thalweg.metadata.planning.TopicPlanner;
import io.thalweg.proto.v1.AlterTopicRequest;
import io.thalweg.proto.v1.ChangeVotersRequest;
import io.thalweg.proto.v1.DescribeClusterRequest;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.proto.v1.FindCoordinatorRequest;
import io.thalweg.proto.v1.GroupServiceGrpc;
import io.thalweg.proto.v1.HistoryRequest;
import io.thalweg.proto.v1.HistoryResponse;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyRecord;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.ListOffsetsRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters that share an id. QuorumLossDrillIT runs the manual's procedure with processes. */
final class QuorumRecoveryIT {
    private static final String INDEXED = "accounts";
    private static final ByteString IDLE = movedKey("idle");
    private static final ByteString BUSY = movedKey("busy");

    @TempDir
    private Path folder;

    @Test
    void shouldContinueFromOutdatedMetadataAndStopTheOldQuorum() throws Exception {
        try (TestCluster cluster = TestCluster.start(folder, 3)) {
            register(cluster, "Kept");
            write(cluster, "early");
            createIndexed(cluster);
            cluster.stop(1);
            assertThatThrownBy(() -> recover(cluster, 1, "yes")).hasMessageContaining("has not lost a majority");
            copy(data(1).resolve("metadata"), folder.resolve("outdated"));
            cluster.startAgain(1);
            write(cluster, "late");
            growIndexed(cluster);
            int lostSchema = register(cluster, "Lost");
            ClusterImage old = cluster.node(1).image();
            String adopted = "recovered-" + requireNonNull(old.topic("late")).id();
            List.of(1, 2, 3).forEach(cluster::kill);
            Files.move(data(1).resolve("metadata"), folder.resolve("current"));
            Files.move(folder.resolve("outdated"), data(1).resolve("metadata"));

            assertThat(recover(cluster, 1, "", "--dry-run"))
                    .contains("Lost voters:    [2, 3]", adopted + "-0", "Offsets:        skipped")
                    .contains("accounts (1 to 2 partitions, in key order)");
            assertThat(recover(cluster, 1, "", "--dry-run", "--reuse-offsets")).contains("Offsets:        reused");
            assertThatThrownBy(() -> recover(cluster, 1, "no")).hasMessage("Nothing was changed");
            recoverDespiteCrashes(cluster);
            startBesideTheOldQuorum(cluster);

            cluster.awaitServed("early");
            assertOffsetsAreSkipped(cluster);
            assertSplitsAreRebuilt(cluster);
            assertThat(new RawSchemas(client(cluster, 1))
                            .register("Kept", RawSchemas.avro("Kept", "added:int?"))
                            .getVersion())
                    .isGreaterThan(1_000);
            assertThat(register(cluster, "New")).isGreaterThan(lostSchema);
            assertThatThrownBy(() -> recover(cluster, 2, "yes")).hasMessageContaining("already been recovered");
            recover(cluster, 2, "yes", "--rejoin");
            Files.move(data(3), folder.resolve("lost"));
            cluster.startAllAgain();
            soon(() -> assertThat(RecoveryFile.LOST_VOTERS.in(data(1))).doesNotExist());
            assertThat(DataFolder.quarantineIn(data(2))).isNotEmptyDirectory();

            cluster.kill(1);
            soon(() -> assertThat(leader(cluster, 2, "early").values("early", 0, 0))
                    .containsExactly("first", "alone"));
            soon(() -> assertThat(leader(cluster, 2, adopted).values(adopted, 0, 0))
                    .containsExactly("first"));
        }
    }

    private static void createIndexed(TestCluster cluster) {
        client(cluster, 1).createTopic(INDEXED, 1, 3, Map.of("key.index", "true"));
        cluster.awaitServed(INDEXED);
        put(cluster, IDLE, "old");
        put(cluster, BUSY, "old");
    }

    private static void growIndexed(TestCluster cluster) {
        var growth = AlterTopicRequest.newBuilder().setName(INDEXED).setPartitions(2);
        client(cluster, 1).admin().alterTopic(growth.build());
        cluster.awaitServed(INDEXED);
        put(cluster, BUSY, "new");
    }

    private static void assertSplitsAreRebuilt(TestCluster cluster) {
        assertThat(requireNonNull(cluster.node(1).image().topic(INDEXED))
                        .growth()
                        .ancestorsOf(1))
                .containsExactly(0);
        soon(() -> assertThat(latest(cluster, IDLE).getValue().toStringUtf8()).isEqualTo("old"));
        soon(() -> assertThat(latest(cluster, BUSY).getValue().toStringUtf8()).isEqualTo("new"));
        var history = HistoryRequest.newBuilder().setTopic(INDEXED).setKey(BUSY);
        HistoryResponse first = keys(cluster).history(history.build());
        HistoryResponse second = keys(cluster)
                .history(history.setFromOffset(first.getNextOffset()).build());
        assertThat(List.of(first, second))
                .flatMap(HistoryResponse::getRecordsList)
                .map(record -> record.getValue().toStringUtf8())
                .containsExactly("old", "new");
    }

    private static ByteString movedKey(String prefix) {
        return IntStream.range(0, 100)
                .mapToObj(number -> ByteString.copyFromUtf8(prefix + number))
                .filter(key -> KeyScheme.partitionOf(key.asReadOnlyByteBuffer(), 2) == 1)
                .findFirst()
                .orElseThrow();
    }

    private static void put(TestCluster cluster, ByteString key, String value) {
        ByteString id = client(cluster, 1).metadata(INDEXED).getTopics(0).getTopicId();
        soon(() -> {
            KeyRecord last = latest(cluster, key);
            var append =
                    KeyAppendRequest.newBuilder().setTopic(INDEXED).setKey(key).setVersionTopicId(id);
            append.addRecordsBuilder().setValue(ByteString.copyFromUtf8(value));
            var request = last.hasValue() ? append.setLastOffset(last.getOffset()) : append.setAbsent(true);
            if (!last.getValue().toStringUtf8().equals(value)) {
                keys(cluster).append(request.build());
            }
        });
    }

    private static KeyRecord latest(TestCluster cluster, ByteString key) {
        return keys(cluster)
                .latest(LatestRequest.newBuilder().setTopic(INDEXED).setKey(key).build())
                .getRecord();
    }

    private static KeyServiceGrpc.KeyServiceBlockingStub keys(TestCluster cluster) {
        return KeyServiceGrpc.newBlockingStub(cluster.channel(1)).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    private static void assertOffsetsAreSkipped(TestCluster cluster) {
        assertThat(client(cluster, 1).produce("early", 0, "alone").getBaseOffset())
                .isGreaterThan(LostNumbers.MIN_OFFSETS);
        var request = ListOffsetsRequest.newBuilder().setTopic("early").setLatest(true);
        assertThat(LongStream.of(0, 1, 500)
                        .map(from -> FetchServiceGrpc.newBlockingStub(cluster.channel(1))
                                .listOffsets(request.setCountFrom(from).build())
                                .getRecords()))
                .as("the lag before, at and inside the gap")
                .containsExactly(2L, 1L, 1L);
    }

    /** A directory in the place of a temporary file makes the command fail at that write. */
    private void recoverDespiteCrashes(TestCluster cluster) throws Exception {
        for (String file : List.of("lost-voters.new", "node.json.new", "metadata.state.tmp")) {
            Path obstacle = Files.createDirectory(data(1).resolve(file));
            assertThatThrownBy(() -> recover(cluster, 1, "yes")).hasMessageContaining("Cannot recover");
            Files.delete(obstacle);
            assertThatThrownBy(() -> cluster.begin(1)).hasMessageContaining("is incomplete");
        }
        // The state between the two renames.
        Files.move(data(1).resolve("metadata"), data(1).resolve("metadata-recovered"));
        assertThat(recover(cluster, 1, "yes")).contains("Lost voters:    [2, 3]", "Recovered.");
        assertThat(recover(cluster, 1, "yes")).contains("nothing to recover");
    }

    private void startBesideTheOldQuorum(TestCluster cluster) {
        List.of(2, 3).forEach(cluster::begin);
        List.of(2, 3).forEach(cluster::awaitReady);
        soon(() -> leader(cluster, 2, "early").produce("early", 0, "in the old cluster"));
        cluster.startAgain(1);
        for (int id : cluster.node(2).metadataLeader() == 2 ? List.of(2, 3) : List.of(3, 2)) {
            soon(() -> assertThat(RecoveryFile.SUPERSEDED.in(data(id))).exists());
            cluster.kill(id);
            assertThatThrownBy(() -> cluster.begin(id)).hasMessageContaining("superseded by a recovery");
        }
    }

    @Test
    void shouldStopAnEmptiedFirstBrokerOfAGrownCluster() throws IOException {
        try (TestCluster cluster = TestCluster.unstarted(folder, 3)) {
            List.of(1, 2, 3).forEach(id -> cluster.set(id, Map.of("metadata.voters", cluster.asOnlyVoter(1))));
            cluster.startAllAgain();
            soon(() -> GroupServiceGrpc.newBlockingStub(cluster.channel(1))
                    .findCoordinator(
                            FindCoordinatorRequest.newBuilder().setGroup("g").build()));
            for (int id : List.of(2, 3)) {
                client(cluster, 1)
                        .admin()
                        .changeVoters(ChangeVotersRequest.newBuilder()
                                .setAddBroker(id)
                                .build());
            }
            soon(() -> assertThat(requireNonNull(cluster.node(2).image().topic(TopicPlanner.COORDINATOR_TOPIC))
                            .config()
                            .minInsyncReplicas())
                    .isEqualTo(2));

            cluster.kill(1);
            soon(() -> assertThat(requireNonNull(cluster.node(2).image().broker(new BrokerId(1)))
                            .active())
                    .isFalse());
            Files.move(data(1), folder.resolve("lost"));
            cluster.begin(1);
            soon(() -> assertThat(RecoveryFile.SUPERSEDED.in(data(1))).exists());
            cluster.kill(1);
            assertThatThrownBy(() -> cluster.begin(1)).hasMessageContaining("formed a second cluster");

            Files.move(data(1), folder.resolve("second"));
            cluster.set(1, Map.of());
            cluster.startAgain(1);
            assertThat(cluster.node(1).image().brokers()).hasSize(3);
        }
    }

    @Test
    void shouldStopTheListedBrokersIfTheyAllStartEmptyBesideOtherVoters() throws IOException {
        try (TestCluster cluster = TestCluster.unstarted(folder, 3)) {
            String listed = cluster.asOnlyVoter(1) + "," + cluster.asOnlyVoter(2);
            List.of(1, 2, 3).forEach(id -> cluster.set(id, Map.of("metadata.voters", listed)));
            cluster.startAllAgain();
            var admin = client(cluster, 3).admin();
            admin.changeVoters(ChangeVotersRequest.newBuilder().setAddBroker(3).build());
            for (int id : List.of(1, 2)) {
                admin.changeVoters(
                        ChangeVotersRequest.newBuilder().setRemoveBroker(id).build());
            }
            soon(() -> assertThat(admin.describeCluster(DescribeClusterRequest.newBuilder()
                                    .setCheckHealth(true)
                                    .build())
                            .getWarningsList())
                    .anyMatch(warning -> warning.contains("metadata.voters does not list the voters [3]")));

            for (int id : List.of(1, 2)) {
                cluster.kill(id);
                soon(() -> assertThat(requireNonNull(cluster.node(3).image().broker(new BrokerId(id)))
                                .active())
                        .isFalse());
                Files.move(data(id), folder.resolve("lost-" + id));
            }
            List.of(1, 2).forEach(cluster::begin);

            soon(() -> assertThat(Stream.of(1, 2)).anyMatch(id -> RecoveryFile.SUPERSEDED.exists(data(id))));
            assertThat(RecoveryFile.SUPERSEDED.in(data(3))).doesNotExist();
        }
    }

    @Test
    void shouldNotLetABrokerWithoutAQuorumStopTheClusterThatReplacesIt() throws IOException {
        try (TestCluster cluster = TestCluster.unstarted(folder, 3)) {
            String listed = cluster.asOnlyVoter(1) + "," + cluster.asOnlyVoter(2);
            List.of(1, 2, 3).forEach(id -> cluster.set(id, Map.of("metadata.voters", listed)));
            cluster.startAllAgain();
            IntStream.range(0, 30).forEach(topic -> client(cluster, 1).createTopic("t" + topic, 1, 1));
            for (int id : List.of(1, 2)) {
                cluster.kill(id);
                Files.move(data(id), folder.resolve("lost-" + id));
            }

            cluster.startAllAgain();
            long index = cluster.node(1).image().index();
            soon(() -> assertThat(cluster.node(1).image().index()).isGreaterThan(index + 3));

            assertThat(cluster.node(3).image().index()).isGreaterThan(index);
            assertThat(Stream.of(1, 2)).noneMatch(id -> RecoveryFile.SUPERSEDED.exists(data(id)));
        }
    }

    @Test
    void shouldNotLetAMisconfiguredNewBrokerStopTheFirst() {
        try (TestCluster cluster = TestCluster.unstarted(folder, 2)) {
            for (int id : List.of(2, 1)) {
                cluster.set(id, Map.of("metadata.voters", cluster.asOnlyVoter(id)));
                cluster.startAgain(id);
            }
            cluster.kill(2);
            cluster.set(2, Map.of("metadata.voters", cluster.asOnlyVoter(1)));
            cluster.begin(2);
            long index = cluster.node(1).image().index();
            soon(() -> assertThat(cluster.node(1).image().index()).isGreaterThan(index + 1));

            assertThat(RecoveryFile.SUPERSEDED.in(data(1))).doesNotExist();
        }
    }

    @Test
    void shouldStopASecondSurvivor() throws Exception {
        try (TestCluster cluster = TestCluster.start(folder, 3)) {
            write(cluster, "early");
            List.of(1, 2, 3).forEach(cluster::kill);
            recover(cluster, 1, "yes");
            recover(cluster, 2, "yes");
            cluster.startAgain(1);
            cluster.begin(2);

            soon(() -> assertThat(RecoveryFile.SUPERSEDED.in(data(2))).exists());
            assertThat(RecoveryFile.SUPERSEDED.in(data(1))).doesNotExist();
        }
    }

    private static String recover(TestCluster cluster, int id, String input, String... flags)
            throws SettingsException, StartRefusal {
        var out = new ByteArrayOutputStream();
        var in = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
        new RecoverCommand(
                        ServerSettings.of(cluster.settings(id)),
                        List.of(flags),
                        in,
                        new PrintStream(out, true, StandardCharsets.UTF_8))
                .run();
        return out.toString(StandardCharsets.UTF_8);
    }

    private static void write(TestCluster cluster, String topic) {
        client(cluster, 1).createTopic(topic, 1, 3);
        cluster.awaitServed(topic);
        leader(cluster, 1, topic).produce(topic, 0, "first");
    }

    private static int register(TestCluster cluster, String name) {
        return new RawSchemas(client(cluster, 1))
                .register(name, RawSchemas.avro(name))
                .getId();
    }

    private static RawClient leader(TestCluster cluster, int asked, String topic) {
        return client(
                cluster,
                client(cluster, asked)
                        .metadata(topic)
                        .getTopics(0)
                        .getPartitions(0)
                        .getLeader());
    }

    private static RawClient client(TestCluster cluster, int id) {
        cluster.channel(id).resetConnectBackoff();
        return new RawClient(cluster.channel(id));
    }

    private Path data(int id) {
        return folder.resolve("broker-" + id);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
