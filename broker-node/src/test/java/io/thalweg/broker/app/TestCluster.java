package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.net.FreePorts;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.PartitionInfo;
import io.thalweg.proto.v1.TopicInfo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.awaitility.core.ThrowingRunnable;
import org.awaitility.pollinterval.IterativePollInterval;

/** Real brokers in this JVM, all of them voters, on free ports of the loopback interface. */
public final class TestCluster implements AutoCloseable {

    static final String CLUSTER_ID = "5b8f1c2e-3a4d-4e5f-8a9b-0c1d2e3f4a5b";

    /** How long a broker may take to hand its leaders over. */
    static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    private static final long START_SECONDS = 60;

    record Ports(int client, int peer, int raft) {}

    private final Path folder;
    private final Map<Integer, Ports> ports = new TreeMap<>();
    private final Map<Integer, BrokerNode> nodes = new TreeMap<>();
    private final Map<Integer, ManagedChannel> channels = new HashMap<>();

    private final Map<Integer, Map<String, String>> further = new HashMap<>();
    private final Set<Integer> running = ConcurrentHashMap.newKeySet();

    private TestCluster(Path folder, int brokers) {
        this.folder = folder;
        List<Integer> free = FreePorts.find(brokers * 3);
        for (int id = 1; id <= brokers; id++) {
            int first = (id - 1) * 3;
            ports.put(id, new Ports(free.get(first), free.get(first + 1), free.get(first + 2)));
        }
    }

    /** Ports and settings without any broker. */
    public static TestCluster unstarted(Path folder, int brokers) {
        return new TestCluster(folder, brokers);
    }

    public static TestCluster start(Path folder, int brokers) {
        TestCluster cluster = new TestCluster(folder, brokers);
        cluster.startOrClose();
        return cluster;
    }

    /** Starts all brokers, and kills them if one fails: the caller cannot close a cluster that it never received. */
    public void startOrClose() {
        try {
            startAllAgain();
        } catch (RuntimeException | AssertionError e) {
            close();
            throw e;
        }
    }

    public Map<String, String> settings(int id) {
        Ports own = portsOf(id);
        String voters = ports.entrySet().stream()
                .map(entry -> entry.getKey() + "@127.0.0.1:" + entry.getValue().peer() + ":"
                        + entry.getValue().raft())
                .collect(Collectors.joining(","));
        return new HashMap<>(Map.of(
                "cluster.id",
                CLUSTER_ID,
                "broker.id",
                Integer.toString(id),
                "data.dir",
                folder.resolve("broker-" + id).toString(),
                "metadata.voters",
                voters,
                "listener.client.bind",
                "127.0.0.1:" + own.client(),
                "listener.peer.bind",
                "127.0.0.1:" + own.peer(),
                "listener.raft.bind",
                "127.0.0.1:" + own.raft(),
                "http.bind",
                "127.0.0.1:0",
                // A stall costs no lease and no leader. A broker that was killed is known by its closed port.
                "session.timeout",
                "20s",
                "metadata.election.timeout",
                ports.size() == 1 ? "300ms" : "1s"));
    }

    /** The value of {@code metadata.voters} that makes this broker the only voter. */
    public String asOnlyVoter(int id) {
        return id + "@127.0.0.1:" + portsOf(id).peer() + ":" + portsOf(id).raft();
    }

    /** Further settings of a broker, from its next start on. */
    public void set(int id, Map<String, String> settings) {
        further.put(id, settings);
    }

    /** Starts a broker without waiting until it is ready. */
    void begin(int id) {
        Map<String, String> all = settings(id);
        all.putAll(further.getOrDefault(id, Map.of()));
        try {
            nodes.put(id, BrokerNode.start(ServerSettings.of(all), fault -> {}));
            running.add(id);
        } catch (SettingsException | StartRefusal e) {
            throw new AssertionError(e);
        }
    }

    public void awaitReady(int id) {
        try {
            node(id).ready().get(START_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new AssertionError("broker " + id + " does not become ready", e);
        }
    }

    public BrokerNode node(int id) {
        return Objects.requireNonNull(nodes.get(id));
    }

    Ports portsOf(int id) {
        return Objects.requireNonNull(ports.get(id));
    }

    /** A channel to the client port of a broker, whatever became of it. */
    public ManagedChannel channel(int id) {
        return channels.computeIfAbsent(
                id,
                key -> NettyChannelBuilder.forAddress("127.0.0.1", portsOf(key).client())
                        .usePlaintext()
                        .maxInboundMessageSize(16 << 20)
                        .build());
    }

    public void kill(int id) {
        running.remove(id);
        node(id).kill();
    }

    public void stop(int id) {
        running.remove(id);
        node(id).stop(STOP_TIMEOUT);
    }

    public void startAgain(int id) {
        begin(id);
        awaitReady(id);
        reconnect(id);
    }

    /** Starts all brokers that do not run; a quorum needs several at once. */
    public void startAllAgain() {
        ports.keySet().stream().filter(id -> !running.contains(id)).forEach(this::begin);
        ports.keySet().forEach(this::awaitReady);
        channels.keySet().forEach(this::reconnect);
    }

    private void reconnect(int id) {
        soon(() -> {
            channel(id).resetConnectBackoff();
            new RawClient(channel(id)).metadata("any");
        });
    }

    /** Returns when the running brokers agree on the topic, and each of its leaders has committed its epoch. */
    public void awaitServed(String topic) {
        soon(() -> {
            List<TopicInfo> views = running.stream()
                    .map(id -> new RawClient(channel(id)).metadata(topic).getTopics(0))
                    .distinct()
                    .toList();
            assertThat(views).hasSize(1);
            var latest = ListOffsetsRequest.newBuilder().setTopic(topic).setLatest(true);
            for (PartitionInfo partition : views.get(0).getPartitionsList()) {
                new RawClient(channel(partition.getLeader()))
                        .fetches()
                        .listOffsets(
                                latest.setPartition(partition.getPartition()).build());
            }
        });
    }

    /**
     * Like {@link #awaitServed}, while all brokers run. A restarted broker gets its partitions back after some seconds,
     * which would fail a request that does not follow the leader.
     */
    public void awaitPreferredLeaders(String topic) {
        soon(() -> running.forEach(id -> assertThat(
                        new RawClient(channel(id)).metadata(topic).getTopics(0).getPartitionsList())
                .allMatch(partition -> partition.getLeader() == partition.getReplicas(0))));
        awaitServed(topic);
    }

    /** Returns as soon as the check throws nothing. */
    public static void soon(ThrowingRunnable check) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(IterativePollInterval.iterative(last -> last.plusMillis(10)))
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(check);
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
        nodes.values().forEach(BrokerNode::kill);
    }
}
