package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.thalweg.broker.record.KeyHash;
import io.thalweg.proto.v1.DeleteTopicRequest;
import io.thalweg.proto.v1.KeyAppendRequest;
import io.thalweg.proto.v1.KeyServiceGrpc;
import io.thalweg.proto.v1.LatestRequest;
import io.thalweg.proto.v1.LatestResponse;
import io.thalweg.proto.v1.Record;
import io.thalweg.proto.v1.TrimPartitionRequest;
import io.thalweg.proto.v1.UndoRequest;
import io.thalweg.proto.v1.UndoServiceGrpc;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of the key index on real brokers: through failovers, restarts, damage and deletions. */
final class KeyIndexIT {
    private static final String TOPIC = "accounts";
    private static final int KEYS = 50;

    @TempDir
    Path directory;

    private TestCluster cluster;

    @BeforeEach
    void prepare() {
        cluster = TestCluster.unstarted(directory, 1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void shouldKeepItsIndexThroughAFailoverAndARestartAndRebuildADamagedOne() throws IOException {
        cluster = TestCluster.start(directory, 3);
        new RawClient(cluster.channel(1)).createTopic("plain", 1, 3);
        assertThat(keysDirectory(1)).doesNotExist();
        new RawClient(cluster.channel(1)).createTopic(TOPIC, 3, 3, Map.of("key.index", "true"));
        IntStream.range(0, KEYS).forEach(key -> create(1 + key % 3, "key-" + key));
        TestCluster.soon(
                () -> assertThat(List.of(indexed(1), indexed(2), indexed(3))).containsOnly(KEYS));

        cluster.stop(1);
        assertAllFound(2);
        assertThat(List.of(indexed(2), indexed(3))).as("after the failover").containsOnly(KEYS);

        cluster.startAgain(1);
        create(2, "later");
        TestCluster.soon(() -> assertThat(indexed(1)).as("after the restart").isEqualTo(1));

        cluster.stop(1);
        for (Path file : files(1)) {
            Files.write(file, new byte[(int) Files.size(file)]);
        }
        cluster.startAgain(1);
        TestCluster.soon(() -> assertThat(indexed(1)).as("after the damage").isEqualTo(KEYS + 1));
        assertAllFound(3);
    }

    @Test
    void shouldEraseTheHashOfADeletedKeyAndDeleteTheStoreWithTheLastTopic() {
        cluster.set(1, Map.of("storage.erase.after", "2s", "undo.window", "0s"));
        cluster.startOrClose();
        RawClient client = new RawClient(cluster.channel(1));
        client.createTopic(TOPIC, 1, 1, Map.of("key.index", "true"));
        create(1, "forget me");
        IntStream.range(0, 5).forEach(key -> create(1, "key-" + key));
        TestCluster.soon(() -> assertThat(isOnDisk("forget me")).isTrue());

        client.admin()
                .trimPartition(TrimPartitionRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setOffset(1)
                        .build());

        TestCluster.soon(() -> assertThat(isOnDisk("forget me")).isFalse());
        assertThat(latest(1, "forget me").hasRecord()).isFalse();
        assertThat(latest(1, "key-0").hasRecord()).isTrue();

        client.admin()
                .deleteTopic(DeleteTopicRequest.newBuilder().setName(TOPIC).build());
        TestCluster.soon(() -> assertThat(keysDirectory(1)).doesNotExist());
    }

    @Test
    void shouldDropTheIndexOfATopicInTheTrashAndRebuildItAfterAnUndo() {
        cluster.startOrClose();
        RawClient client = new RawClient(cluster.channel(1));
        client.createTopic(TOPIC, 1, 1, Map.of("key.index", "true"));
        create(1, "kept");
        LatestResponse before = latest(1, "kept");
        TestCluster.soon(() -> assertThat(keysDirectory(1)).exists());

        String entry = client.admin()
                .deleteTopic(DeleteTopicRequest.newBuilder().setName(TOPIC).build())
                .getUndo()
                .getId();
        TestCluster.soon(() -> assertThat(keysDirectory(1)).doesNotExist());
        UndoServiceGrpc.newBlockingStub(cluster.channel(1))
                .undo(UndoRequest.newBuilder().setId(entry).build());

        TestCluster.soon(() -> assertThat(latest(1, "kept").getRecord()).isEqualTo(before.getRecord()));
    }

    @Test
    void shouldPassAnElectionOnToAReplicaWithAnIndex() throws IOException {
        cluster = TestCluster.unstarted(directory, 3);
        List.of(1, 2, 3).forEach(id -> cluster.set(id, Map.of("compaction.bytes.per.second", "65536")));
        cluster.startOrClose();
        var client = new RawClient(cluster.channel(1));
        client.createTopic(TOPIC, 1, 3, Map.of("key.index", "true"));
        List<Integer> replicas =
                client.metadata(TOPIC).getTopics(0).getPartitions(0).getReplicasList();
        int unindexed = replicas.get(1);
        IntStream.range(0, KEYS).forEach(key -> create(1, "key-" + key));
        var filler = Record.newBuilder().setValue(ByteString.copyFrom(new byte[1_000]));
        for (int key = 0; key < 30; key++) {
            keys(1).append(KeyAppendRequest.newBuilder()
                    .setTopic(TOPIC)
                    .setKey(ByteString.copyFromUtf8("filler-" + key))
                    .setAbsent(true)
                    .addAllRecords(Collections.nCopies(300, filler.build()))
                    .build());
        }
        cluster.stop(unindexed);
        for (Path file : files(unindexed)) {
            Files.delete(file);
        }
        cluster.startAgain(unindexed);
        var survivor = new RawClient(cluster.channel(replicas.get(2)));
        TestCluster.soon(() -> assertThat(
                        survivor.metadata(TOPIC).getTopics(0).getPartitions(0).getInSyncCount())
                .isEqualTo(3));

        cluster.kill(replicas.get(0));

        TestCluster.soon(() -> assertAllFound(replicas.get(2)));
        assertThat(survivor.metadata(TOPIC).getTopics(0).getPartitions(0).getLeader())
                .isEqualTo(replicas.get(2));
    }

    @Test
    void shouldAnswerManyKeysInOneCallUpToTheLimitOfBytes() {
        cluster.startOrClose();
        new RawClient(cluster.channel(1)).createTopic(TOPIC, 3, 1, Map.of("key.index", "true"));
        List<String> names = IntStream.range(0, KEYS).mapToObj(i -> "key-" + i).toList();
        names.forEach(key -> create(1, key));
        String large = "x".repeat(100_000);
        create(1, large);
        var request = LatestRequest.newBuilder().setTopic(TOPIC).setKey(ByteString.copyFromUtf8("key-7"));
        names.forEach(key -> request.addMoreKeys(ByteString.copyFromUtf8(key)));
        Stream.of("absent", large, large, large, "key-0")
                .forEach(key -> request.addMoreKeys(ByteString.copyFromUtf8(key)));

        LatestResponse found = keys(1).latest(request.build());

        assertThat(found.getRecord()).isEqualTo(latest(1, "key-7").getRecord());
        assertThat(found.getMoreResultsCount()).as("two large records fit").isEqualTo(KEYS + 3);
        assertThat(found.getMoreResults(KEYS).hasRecord()).isFalse();
        for (int i = 0; i < KEYS; i++) {
            LatestResponse single = latest(1, names.get(i));
            assertThat(found.getMoreResults(i).getRecord()).isEqualTo(single.getRecord());
            assertThat(found.getMoreResults(i).getPartition()).isEqualTo(single.getPartition());
        }
    }

    private KeyServiceGrpc.KeyServiceBlockingStub keys(int broker) {
        return KeyServiceGrpc.newBlockingStub(cluster.channel(broker)).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    private void create(int broker, String key) {
        keys(broker)
                .append(KeyAppendRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setKey(ByteString.copyFromUtf8(key))
                        .setAbsent(true)
                        .addRecords(Record.newBuilder().setValue(ByteString.copyFromUtf8("value of " + key)))
                        .build());
    }

    private LatestResponse latest(int broker, String key) {
        return keys(broker)
                .latest(LatestRequest.newBuilder()
                        .setTopic(TOPIC)
                        .setKey(ByteString.copyFromUtf8(key))
                        .build());
    }

    private void assertAllFound(int broker) {
        for (int key = 0; key < KEYS; key++) {
            assertThat(latest(broker, "key-" + key).getRecord().getValue().toStringUtf8())
                    .isEqualTo("value of key-" + key);
        }
    }

    private int indexed(int broker) throws IOException {
        URI address =
                URI.create("http://127.0.0.1:" + cluster.node(broker).ports().http() + "/metrics");
        try (var page = address.toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("thalweg_key_index_records_total"))
                    .mapToInt(line -> (int) Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private Path keysDirectory(int broker) {
        return directory.resolve("broker-" + broker).resolve("keys");
    }

    private List<Path> files(int broker) throws IOException {
        try (Stream<Path> files = Files.list(keysDirectory(broker))) {
            return files.toList();
        }
    }

    /** Looks for the end of the hash, because a table omits the beginning that a row shares with the previous one. */
    private boolean isOnDisk(String key) {
        byte[] hash = ByteBuffer.allocate(Long.BYTES)
                .putLong(KeyHash.of(StandardCharsets.UTF_8.encode(key)))
                .array();
        String wanted = new String(hash, 2, 6, StandardCharsets.ISO_8859_1);
        try {
            for (Path file : files(1)) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(wanted)) {
                    return true;
                }
            }
            return false;
        } catch (IOException replaced) {
            throw new AssertionError("a file has just been replaced", replaced);
        }
    }
}
