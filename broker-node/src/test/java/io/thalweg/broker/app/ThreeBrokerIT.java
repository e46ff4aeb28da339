package io.thalweg.broker.app;

import static io.thalweg.broker.app.TestCluster.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.rpc.ErrorInfo;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.config.VoterSettings;
import io.thalweg.harness.Smoke;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.DescribeClusterRequest;
import io.thalweg.proto.v1.DescribeClusterResponse;
import io.thalweg.proto.v1.PartitionInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Three brokers, all voters: what is acknowledged survives the loss of any of them. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Smoke
class ThreeBrokerIT {

    private static final Duration LONGEST = Duration.ofMinutes(1);
    private static final Set<String> RETRIABLE = Set.of(
            "NOT_LEADER",
            "NOT_ENOUGH_REPLICAS",
            "BROKER_NOT_READY",
            "STALE_LEADER_EPOCH",
            "TOPIC_NOT_FOUND",
            "OFFSET_NOT_YET_AVAILABLE");

    @TempDir
    private static Path folder;

    private static TestCluster cluster;

    private final List<String> acknowledged = new ArrayList<>();

    /** Each test has its own. */
    private String topic;

    @BeforeAll
    static void start() {
        cluster = TestCluster.start(folder, 3);
    }

    @BeforeEach
    void prepare(TestInfo test) {
        topic = test.getTestMethod().orElseThrow().getName();
        cluster.startAllAgain();
        new RawClient(cluster.channel(1)).createTopic(topic, 3, 3);
        cluster.awaitServed(topic);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldKeepWhatWasAcknowledgedWhenTheLeaderDiesAndReturns() {
        produceUntilAcknowledged(Set.of(1, 2, 3), "before");
        int leader = leader(1);
        Set<Integer> others = others(leader);

        cluster.kill(leader);
        produceUntilAcknowledged(others, "while one is down");
        cluster.startAgain(leader);
        produceUntilAcknowledged(Set.of(1, 2, 3), "after");

        soon(() -> assertThat(new RawClient(cluster.channel(leader(leader))).values(topic, 0, 0))
                .containsAll(acknowledged));
        awaitInSync(leader, 3);
    }

    @Test
    void shouldHandLeadersOverBeforeAnOrderlyStop() {
        produceUntilAcknowledged(Set.of(1, 2, 3), "before");
        int stopped = leader(1);
        Set<Integer> others = others(stopped);

        cluster.stop(stopped);

        int witness = others.iterator().next();
        // Its own last image: a lead that was only taken from it after its end would still be there.
        assertThat(cluster.node(stopped).image().partitionsLedBy(new BrokerId(stopped)))
                .isEmpty();
        soon(() -> assertThat(partitions(witness)).map(PartitionInfo::getLeader).isSubsetOf(others));
        produceUntilAcknowledged(others, "while one is down");
        cluster.startAgain(stopped);
        awaitInSync(witness, 3);
        DescribeClusterResponse described = new RawClient(cluster.channel(stopped))
                .admin()
                .describeCluster(DescribeClusterRequest.getDefaultInstance());
        assertThat(described.getBrokersCount()).isEqualTo(3);
        assertThat(described.getOfflinePartitions()).isZero();
    }

    @Test
    void shouldLeaveEveryLeaderToTheBrokerThatStays() {
        produceUntilAcknowledged(Set.of(1, 2, 3), "before");

        stopAtOnce(1, 2);

        soon(() -> assertThat(cluster.node(3).image().partitions())
                .isNotEmpty()
                .allSatisfy(partition -> assertThat(partition.leader()).isEqualTo(new BrokerId(3))));
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldNotWaitForAnybodyWhenAllStop() {
        produceUntilAcknowledged(Set.of(1, 2, 3), "before");
        long began = System.nanoTime();

        stopAtOnce(1, 2, 3);

        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(TestCluster.STOP_TIMEOUT);
    }

    private void stopAtOnce(int... brokers) {
        CompletableFuture.allOf(IntStream.of(brokers)
                        .mapToObj(id ->
                                CompletableFuture.runAsync(() -> cluster.stop(id), task -> new Thread(task).start()))
                        .toArray(CompletableFuture[]::new))
                .join();
    }

    @Test
    void shouldNameTheLeaderToWhoeverAsksAnotherBroker() {
        int leader = leader(1);
        int other = others(leader).iterator().next();

        String port = Integer.toString(cluster.node(leader).ports().client());
        soon(() -> assertThat(produceError(other))
                .hasValueSatisfying(error -> assertThat(error.getMetadataMap())
                        .containsEntry("leader", Integer.toString(leader))
                        .containsEntry("port", port)));
    }

    @Test
    void shouldRefuseACloneBesideTheRunningCluster(@TempDir Path copies) throws IOException {
        Path original = folder.resolve("broker-1");
        Path copy = Files.createDirectory(copies.resolve("broker-1"));
        Files.copy(original.resolve("node.json"), copy.resolve("node.json"));
        soon(() -> assertThat(original.resolve("voters")).exists());
        List<String> lines = Files.readAllLines(original.resolve("voters"));
        try (TestCluster clone = TestCluster.unstarted(copies, 3)) {
            // As release 0.4.0 writes the file.
            Files.write(copy.resolve("voters"), lines.subList(0, 3));
            assertRefused(clone, "Broker 1 is still running at " + peer(1));

            // The original of this broker does not respond, or is not a voter.
            Files.write(
                    copy.resolve("voters"),
                    lines.stream()
                            .filter(line -> !line.equals(peer(1).toString()))
                            .toList());
            assertRefused(clone, "is still running at");
        }
    }

    private static void assertRefused(TestCluster clone, String why) {
        assertThatThrownBy(() -> clone.begin(1))
                .cause()
                .isInstanceOfSatisfying(
                        StartRefusal.class, refusal -> assertThat(refusal.why()).contains(why));
    }

    @Test
    void shouldNotTakeAMovedBrokerForAClone() throws SettingsException, StartRefusal {
        Map<String, String> moved = TestCluster.unstarted(folder, 3).settings(1);
        // The entries of the other voters are unchanged, and outdated.
        checkForClone(moved, configured -> configured.subList(1, 3));

        // All entries are new, but are aliases.
        Map<String, String> renamed = cluster.settings(1);
        renamed.computeIfPresent("metadata.voters", (key, voters) -> voters.replace("127.0.0.1", "localhost"));
        checkForClone(renamed, configured -> List.of(peer(1), peer(2), peer(3)));
    }

    private static void checkForClone(Map<String, String> values, UnaryOperator<List<Endpoint>> previous)
            throws SettingsException, StartRefusal {
        ServerSettings settings = ServerSettings.of(values);
        List<Endpoint> configured =
                settings.quorum().voters().stream().map(VoterSettings::peer).toList();
        Function<Endpoint, ManagedChannel> channels =
                address -> ManagedChannelBuilder.forAddress("127.0.0.1", address.port())
                        .usePlaintext()
                        .build();
        new CloneCheck(settings, channels).run(List.of(peer(2), peer(3)), previous.apply(configured), configured);
    }

    private static Endpoint peer(int broker) {
        return new Endpoint("127.0.0.1", cluster.portsOf(broker).peer());
    }

    private Optional<ErrorInfo> produceError(int broker) {
        try {
            new RawClient(cluster.channel(broker)).produce(topic, 0, "x");
            return Optional.empty();
        } catch (StatusRuntimeException e) {
            return Optional.of(RawClient.errorInfo(e));
        }
    }

    private static Set<Integer> others(int broker) {
        return Set.of(broker % 3 + 1, (broker + 1) % 3 + 1);
    }

    private List<PartitionInfo> partitions(int asked) {
        return new RawClient(cluster.channel(asked))
                .metadata(topic)
                .getTopics(0)
                .getPartitionsList();
    }

    private int leader(int asked) {
        return partitions(asked).get(0).getLeader();
    }

    private void awaitInSync(int asked, int replicas) {
        soon(() -> assertThat(partitions(asked))
                .allSatisfy(partition -> assertThat(partition.getInSyncCount()).isEqualTo(replicas)));
    }

    /** Tries all brokers until one acknowledges, as a client without metadata would. */
    private void produceUntilAcknowledged(Set<Integer> brokers, String value) {
        await().pollDelay(Duration.ZERO)
                .atMost(LONGEST)
                .until(() -> brokers.stream().anyMatch(broker -> isAcknowledged(broker, value)));
        acknowledged.add(value);
    }

    private boolean isAcknowledged(int broker, String value) {
        try {
            new RawClient(cluster.channel(broker)).produce(topic, 0, value);
            return true;
        } catch (StatusRuntimeException e) {
            assertThat(RawClient.errorInfo(e).getReason()).isIn(RETRIABLE);
            return false;
        }
    }
}
