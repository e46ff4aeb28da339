package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.thalweg.broker.app.BrokerNode;
import io.thalweg.broker.app.StartRefusal;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.net.FreePorts;
import io.thalweg.client.ThalwegClient;
import io.thalweg.harness.Smoke;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Three real brokers behind the launcher, used through the command line. The tests that stop brokers come last. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Smoke
final class LocalClusterIT extends ClusterCommands {
    /** Above the ports that other tests take when they are free, and below those of outgoing connections. */
    private static final int FIRST_PORT = 31_000;

    private static final int LAST_BASE_PORT = 32_400;

    @TempDir
    private static Path folder;

    private final ServerSocket claim = claimPorts();
    private String bootstrap = "";

    @BeforeAll
    void startThreeBrokers() {
        System.setProperty("thalweg.home", HOME.toString());
        CommandRun up = local("up", "--base-port", Integer.toString(claim.getLocalPort() + 1));
        assertThat(up.exitCode()).as(up.err()).isZero();
        bootstrap = up.json()
                .valueStream()
                .map(broker -> broker.get("client").asString())
                .collect(Collectors.joining(","));
        soon(() -> run("cluster", "health").ended(0));
    }

    @AfterAll
    void stopThem() throws IOException {
        try (claim) {
            local("down");
        }
    }

    /** The ports above this socket stay this test's while a broker is down, also against another run of it. */
    private static ServerSocket claimPorts() {
        var taken = new IllegalStateException("no free ports from " + FIRST_PORT);
        for (int port = FIRST_PORT; port < LAST_BASE_PORT; port += 300) {
            try {
                // Brokers outlive a run that was killed.
                for (int broker = 0; broker < 3; broker++) {
                    new ServerSocket(port + 1 + 100 * broker, 1, InetAddress.getLoopbackAddress()).close();
                }
                return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                taken.addSuppressed(e);
            }
        }
        throw taken;
    }

    /** For what any broker answers from its own image, which may lag. */
    private static void soon(ThrowingRunnable check) {
        await().atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(200))
                .untilAsserted(check);
    }

    private CommandRun local(String... args) {
        return CommandRun.of(concat(concat("local", args), "--dir", cluster().toString(), "--output", "json"));
    }

    private Path cluster() {
        return folder.resolve("cluster");
    }

    @Override
    String bootstrap() {
        return bootstrap;
    }

    @Test
    @Order(1)
    void shouldRunSeveralLoopsInTheBrokersAndClientsOfIntegrationTests() {
        String reason = "the build sets TEST_THALWEG_MIN_LOOPS=2";
        assertThat(cluster().resolve("broker-1/server.log"))
                .content()
                .as(reason)
                .containsPattern("thread pools for ([4-9]|1\\d) CPUs");
        create("loops");
        try (var client = ThalwegClient.builder().bootstrap(bootstrap).connect()) {
            // A loop starts with its first connection.
            soon(() -> {
                client.admin().describeTopic("loops").join();
                assertThat(Thread.getAllStackTraces().keySet())
                        .as(reason)
                        .anyMatch(thread -> thread.getName().matches("thalweg-net-\\d+-2"));
            });
        }
    }

    @Test
    @Order(1)
    void shouldReadWhatWasWrittenInOrderOfEachKey() {
        // given
        create("written");
        List<String> lines = numbered(0, 200);

        // when
        produce("written", lines);
        List<String> read = consume("written");

        // then
        assertThat(read).containsExactlyInAnyOrderElementsOf(lines);
        assertThat(ofKey("k3", read)).isEqualTo(ofKey("k3", lines));
        JsonNode first = CommandRun.of("consume", "written", "--max", "1", "--bootstrap", bootstrap, "--output", "json")
                .json();
        assertThat(first.propertyNames())
                .containsExactly("topic", "partition", "offset", "timestamp", "key", "value", "headers");
    }

    private static List<String> ofKey(String key, List<String> lines) {
        return lines.stream().filter(line -> line.startsWith(key + "\t")).toList();
    }

    @Test
    @Order(4)
    void shouldMoveAPartitionAndBackAndSayWhatCannotBe() {
        create("moved");
        produce("moved", numbered(0, 100));

        CommandRun fewer = run("partition", "reassign", "moved", "0", "--replicas", "3,1", "--wait", "60s");
        assertThat(fewer.exitCode()).as(fewer.err()).isZero();
        assertThat(fewer.json().at("/changed").asBoolean()).isTrue();
        assertThat(fewer.json().at("/warnings/0").asString()).contains("2 replicas instead of 3");
        assertThat(replicas("moved")).isEqualTo("[3,1]");
        CommandRun all = run("partition", "reassign", "moved", "0", "--replicas", "2,3,1", "--wait", "60s");
        assertThat(all.exitCode()).as(all.err()).isZero();
        assertThat(replicas("moved")).isEqualTo("[2,3,1]");
        assertThat(consume("moved")).containsExactlyInAnyOrderElementsOf(numbered(0, 100));

        CommandRun nothing = run("partition", "reassign", "moved", "0", "--cancel");
        assertThat(nothing.json().at("/changed").asBoolean()).isFalse();
        soon(() -> assertThat(run("partition", "reassignments").out()).isEqualTo("[]\n"));
        assertRefused(run("partition", "reassign", "moved", "0", "--replicas", "1,2,9"), 3, "BROKER_NOT_FOUND");
        assertRefused(run("partition", "reassign", "moved", "0", "--replicas", "1,2,1"), 4, "INVALID_REQUEST");
        assertRefused(run("partition", "reassign", "moved", "7", "--replicas", "1,2"), 3, "PARTITION_OUT_OF_RANGE");
        assertRefused(run("broker", "decommission", "9"), 3, "BROKER_NOT_FOUND");
        CommandRun voter = run("broker", "decommission", "1");
        assertRefused(voter, 4, "BROKER_IN_USE");
        assertThat(voter.err()).contains("thalweg cluster voters remove 1");
    }

    private String replicas(String topic) {
        return run("topic", "describe", topic)
                .json()
                .at("/partitions/0/replicas")
                .toString();
    }

    @Test
    @Order(5)
    void shouldRefuseAServerThatDisturbsAnother() throws IOException, InterruptedException {
        Path first = cluster().resolve("broker-1");
        String config = first.resolve("broker.properties").toString();
        String spare = folder.resolve("spare").toString();
        Path output = folder.resolve("refused.log");

        // a key that does not exist
        ServerRun unknown = ServerRun.of(HOME, output, "--config", config, "--set", "sesion.timeout=5s");
        assertThat(unknown.exitCode()).as(unknown.output()).isEqualTo(2);
        assertThat(unknown.output()).contains("sesion.timeout", "session.timeout");

        // the data folder of a broker that runs
        assertThat(refusal(config, withOtherPorts())).hasMessageContaining(first.toString());

        // its ports
        assertThat(refusal(config, "data.dir=" + folder.resolve("fourth"), "broker.id=4"))
                .hasMessageContaining("127.0.0.1");

        // its id, from another folder and on other ports
        String[] settings = Stream.of(withOtherPorts("data.dir=" + spare, "session.timeout=2s"))
                .map(setting -> "--set=" + setting)
                .toArray(String[]::new);
        ServerRun sameId = ServerRun.of(HOME, output, concat(settings, "--config", config));
        assertThat(sameId.exitCode()).as(sameId.output()).isEqualTo(4);
        assertThat(sameId.output()).contains("try:", "its own broker.id");
    }

    /** In this process: how a refusal ends a process is the same for all of them. */
    private static StartRefusal refusal(String config, String... settings) {
        return assertThrows(
                StartRefusal.class,
                () -> BrokerNode.start(ServerSettings.load(Path.of(config), Map.of(), List.of(settings)), fault -> {})
                        .kill());
    }

    private static String[] withOtherPorts(String... args) {
        return concat(
                args,
                "listener.client.bind=127.0.0.1:0",
                "listener.peer.bind=127.0.0.1:0",
                "http.bind=127.0.0.1:0",
                "listener.raft.bind=127.0.0.1:" + FreePorts.find(1).get(0));
    }

    @Test
    @Order(6)
    void shouldKeepEverythingWhenALeaderIsKilledAndComesBack() {
        // given
        create("crashed");
        produce("crashed", numbered(0, 100));
        int leader = run("topic", "describe", "crashed")
                .json()
                .at("/partitions/0/leader")
                .asInt();

        // when
        CommandRun killed = local("kill", Integer.toString(leader));
        produce("crashed", numbered(100, 200));

        // then
        assertThat(killed.json().get("state").asString()).isEqualTo("stopped");
        assertThat(consume("crashed")).containsExactlyInAnyOrderElementsOf(numbered(0, 200));
        soon(() -> run("cluster", "health").ended(5));

        // when: it comes back
        CommandRun started = local("start", Integer.toString(leader));

        // then
        assertThat(started.exitCode()).as(started.err()).isZero();
        soon(() -> assertThat(run("cluster", "health").out()).contains("\"healthy\":true"));
        assertThat(run("broker", "drain", Integer.toString(leader)).exitCode()).isZero();
        assertThat(run("broker", "drain", Integer.toString(leader), "--undo").exitCode())
                .isZero();
    }

    @Test
    @Order(7)
    void shouldRefuseTheFolderOfAnotherBroker() {
        // given
        local("stop", "3").ended(0);
        String config = cluster().resolve("broker-3/broker.properties").toString();

        // when, then
        assertThat(refusal(config, "broker.id=2").why()).contains("broker 3");
    }

    @Test
    @Order(8)
    void shouldSayThatThereIsNoQuorum() {
        // given: broker 3 is stopped already
        local("kill", "2").ended(0);
        List<CommandRun> runs = new ArrayList<>();

        // when
        runs.add(run("topic", "create", "late", "--timeout", "1s"));
        runs.add(run("cluster", "health", "--timeout", "1s"));

        // then
        assertThat(runs)
                .allSatisfy(run ->
                        assertThat(run.exitCode()).as(run.err() + run.out()).isIn(5, 6));

        // when: a majority is back
        CommandRun started = local("start", "2");

        // then
        assertThat(started.exitCode()).as(started.err()).isZero();
        soon(() -> assertThat(run("topic", "create", "again").exitCode()).isIn(0, 4));
        assertThat(consume("written")).hasSize(200);
    }
}
