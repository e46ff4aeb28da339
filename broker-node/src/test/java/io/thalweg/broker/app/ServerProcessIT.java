package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.ReleaseOnly;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.DecommissionBrokerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The server as the operator meets it: a process with a log, messages and exit codes. */
class ServerProcessIT {

    private static final int SECONDS = 60;

    @TempDir
    private Path folder;

    private final List<Process> started = new ArrayList<>();

    @AfterEach
    void endProcesses() {
        started.forEach(process -> process.destroyForcibly().onExit().join());
    }

    @Test
    void shouldSayReadyAndExitWithZeroWhenToldToStop() throws IOException, InterruptedException {
        Path log = folder.resolve("log");
        Map<String, String> settings = TestCluster.unstarted(folder, 1).settings(1);
        settings.put("log.format", "json");
        settings.put("listener.registry.bind", "127.0.0.1:0");
        Path classes = folder.resolve("classes");
        Process server = start(settings, log, "-Xlog:class+load:file=" + classes + ":none");

        Awaitility.await()
                .atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> Files.readString(log).contains("ready: broker 1 client=127.0.0.1:"));
        server.destroy();

        assertThat(server.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
        assertThat(server.exitValue()).isZero();
        assertThat(Files.readString(log))
                .contains("\"message\":\"stopped: broker 1\"}")
                .doesNotContain(" INFO ");
        assertThat(Files.readAllLines(classes).stream()
                        .takeWhile(line -> !line.startsWith(ServerProcess.class.getName())))
                .as("no library sizes its pools before broker.cpus is read")
                .noneMatch(line -> line.contains(".NettyRuntime") || line.contains(".ForkJoinPool$Default"));
        assertThat(Files.readAllLines(classes))
                .as("an unused schema registry loads none of its libraries")
                .anyMatch(line -> line.startsWith("org.rocksdb."))
                .filteredOn(line -> line.matches(
                        "(org.apache.avro|com.(fasterxml|networknt|squareup)|tools.jackson.databind|kotlin|okio)\\..*"))
                .isEmpty();
    }

    @Test
    @ReleaseOnly("checks a diagnostic only")
    void shouldExplainAPortInUseInThreeLines() throws IOException, InterruptedException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Map<String, String> settings = TestCluster.unstarted(folder, 1).settings(1);
            settings.put("listener.client.bind", "127.0.0.1:" + taken.getLocalPort());
            Path log = folder.resolve("log");

            Process second = start(settings, log);

            assertThat(second.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(second.exitValue()).isEqualTo(ServerMain.REFUSED);
            assertThat(Files.readString(log))
                    .contains("thalweg: Cannot listen on", "why: Address already in use", "try: Stop the process");
        }
    }

    @Test
    void shouldStopInOrderWhenTheClusterDoesWithoutItAndRefuseToComeBack() throws IOException, InterruptedException {
        try (TestCluster running = TestCluster.start(folder, 1)) {
            Map<String, String> settings = running.settings(1);
            settings.put("broker.id", "2");
            settings.put("data.dir", folder.resolve("second").toString());
            settings.put("listener.client.bind", "127.0.0.1:0");
            settings.put("listener.peer.bind", "127.0.0.1:0");
            settings.remove("listener.raft.bind");
            Path log = folder.resolve("log");
            Process second = start(settings, log);
            Awaitility.await()
                    .atMost(SECONDS, TimeUnit.SECONDS)
                    .until(() -> Files.readString(log).contains("ready: broker 2"));

            decommission(running, 2);

            assertThat(second.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(second.exitValue()).isEqualTo(ServerMain.REFUSED);
            assertThat(Files.readString(log))
                    .contains("leaving: broker 2: broker 2 was removed from the cluster", "stopped: broker 2")
                    .contains("thalweg: The cluster rejected this broker (BROKER_REMOVED)", "empty data directory")
                    .doesNotContain("ERROR");

            Path again = folder.resolve("again");
            Process third = start(settings, again);
            assertThat(third.waitFor(SECONDS, TimeUnit.SECONDS)).isTrue();
            assertThat(third.exitValue()).isEqualTo(ServerMain.REFUSED);
            assertThat(Files.readString(again)).contains("BROKER_REMOVED", "broker 2 was removed from the cluster");
        }
    }

    private static void decommission(TestCluster cluster, int broker) {
        DecommissionBrokerRequest request =
                DecommissionBrokerRequest.newBuilder().setBrokerId(broker).build();
        Awaitility.await()
                .atMost(SECONDS, TimeUnit.SECONDS)
                .until(() -> AdminServiceGrpc.newBlockingStub(cluster.channel(1))
                        .decommissionBroker(request)
                        .getRemoved());
    }

    private Process start(Map<String, String> settings, Path log, String... jvmOptions) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                ProcessHandle.current().info().command().orElse("java"),
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                ServerMain.class.getName()));
        command.addAll(1, List.of(jvmOptions));
        settings.forEach((key, value) -> command.addAll(List.of("--set", key + "=" + value)));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        started.add(process);
        return process;
    }
}
