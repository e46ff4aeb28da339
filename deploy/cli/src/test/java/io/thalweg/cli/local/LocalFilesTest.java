package io.thalweg.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalFilesTest {
    private static final UUID ID = new UUID(1, 2);

    @TempDir
    private Path folder;

    @Test
    void shouldNotPassOffAnOpenClusterAsSecured(@TempDir Path open) {
        new LocalLayout(open).write(LocalTopology.of(ID, 1, 21_000));

        assertThatThrownBy(() -> new LocalCluster(open, open).up(null, null, true, false, false, false, broker -> {}))
                .hasMessageContaining("an unsecured cluster");
    }

    @Test
    void shouldSpreadThePortsOfTheBrokers() {
        var topology = LocalTopology.of(ID, 3, 7400);

        assertThat(topology.voters()).isEqualTo("1@127.0.0.1:7401:7402,2@127.0.0.1:7501:7502,3@127.0.0.1:7601:7602");
        assertThat(topology.brokers(new LocalLayout(folder)))
                .extracting(LocalBroker::client)
                .containsExactly("127.0.0.1:7400", "127.0.0.1:7500", "127.0.0.1:7600");
    }

    @Test
    void shouldHaveAnOddNumberOfVoters() {
        assertThat(LocalTopology.of(ID, 1, 7400).voters().split(",")).hasSize(1);
        assertThat(LocalTopology.of(ID, 4, 7400).voters().split(",")).hasSize(3);
        assertThat(LocalTopology.of(ID, 9, 7400).voters().split(",")).hasSize(5);
    }

    @Test
    void shouldTakeAProcessForEndedWhenItsLastThreadIs() {
        String state = "4711 (java (x) y) %s 1 4711 4711 0 -1 4228356 60 0 0 0 9 3 0 0 20 0 %d 0 123456 0 0";

        assertThat(ProcessIdentity.runs(ProcessIdentity.fields(state.formatted("S", 40))))
                .isTrue();
        assertThat(ProcessIdentity.runs(ProcessIdentity.fields(state.formatted("Z", 12))))
                .isTrue();
        assertThat(ProcessIdentity.runs(ProcessIdentity.fields(state.formatted("Z", 1))))
                .isFalse();
    }

    @Test
    void shouldRefuseWrongNumbers() {
        assertThatThrownBy(() -> LocalTopology.of(ID, 10, 7400)).isInstanceOf(CommandFailure.class);
        assertThatThrownBy(() -> LocalTopology.of(ID, 3, 80)).isInstanceOf(CommandFailure.class);
    }

    @Test
    void shouldFindItsTopologyAgain() {
        // given
        var layout = new LocalLayout(folder);
        var topology = LocalTopology.of(ID, 2, 21_000).withRegistry(true).withRest(true);

        // when
        layout.write(topology);

        // then
        assertThat(layout.readExisting()).isEqualTo(topology);
    }

    @Test
    void shouldSayThatThereIsNoCluster() {
        assertThatThrownBy(() -> new LocalCluster(folder, folder).status())
                .isInstanceOfSatisfying(
                        CommandFailure.class,
                        failure -> assertThat(failure.exitCode()).isEqualTo(ExitCode.NOT_FOUND));
    }

    @Test
    void shouldTellALiveProcessFromALaterUserOfItsNumber() throws IOException {
        // given
        var layout = new LocalLayout(folder);
        Files.createDirectories(layout.folder(1));
        layout.writeProcess(1, ProcessHandle.current());
        Files.createDirectories(layout.folder(2));
        Files.writeString(
                layout.folder(2).resolve("process"), ProcessHandle.current().pid() + "\n1970-01-01T00:00:00Z\n");

        // when, then
        assertThat(layout.process(1)).isEqualTo(ProcessHandle.current());
        assertThat(layout.process(2)).isNull();
        assertThat(layout.process(3)).isNull();
    }

    @Test
    void shouldNameThePortThatIsTaken() throws IOException {
        try (var taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            // given
            var topology = LocalTopology.of(ID, 1, Math.min(taken.getLocalPort(), 64_000));
            LocalBroker broker = topology.brokers(new LocalLayout(folder)).get(0);

            // when, then
            if (taken.getLocalPort() == topology.clientPort(1)) {
                assertThatThrownBy(() -> PortCheck.requireFree(topology, broker, "move"))
                        .isInstanceOf(CommandFailure.class)
                        .hasMessageContaining("port " + taken.getLocalPort() + " of broker 1 is in use");
            }
        }
    }

    @Test
    void shouldRefuseAnotherShapeOfAClusterThatExists() {
        // given
        new LocalLayout(folder).write(LocalTopology.of(ID, 3, 21_000));
        var cluster = new LocalCluster(folder, folder);

        // when, then
        assertThatThrownBy(() -> cluster.up(5, null, false, false, false, false, broker -> {}))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining("this directory already contains a cluster of 3 brokers with base port 21000");
    }

    @Test
    void shouldKnowAProcessAfterTheClockWasSet() throws IOException {
        // given: the time of its start is another one, computed from a clock that was set
        var layout = new LocalLayout(folder);
        Files.createDirectories(layout.folder(1));
        layout.writeProcess(1, ProcessHandle.current());
        Path noted = layout.folder(1).resolve("process");
        List<String> lines = Files.readAllLines(noted);
        assumeTrue(lines.get(2).startsWith("boot "), "the system does not keep the time of the start");

        // when
        Files.write(noted, List.of(lines.get(0), "2001-02-03T04:05:06Z", lines.get(2)));

        // then
        assertThat(layout.process(1)).isEqualTo(ProcessHandle.current());
    }

    @Test
    void shouldFindABrokerByItsArgumentsWhenItsDataIsLocked() throws IOException, InterruptedException {
        // given: a note that fits no process
        var layout = new LocalLayout(folder);
        Files.createDirectories(layout.dataFolder(1));
        Files.writeString(layout.folder(1).resolve("process"), "1\n2001-02-03T04:05:06Z\n");
        Process broker = new ProcessBuilder(
                        "sh",
                        "-c",
                        "read line; :",
                        "server",
                        "--config",
                        layout.configFile(1).toString())
                .start();
        FileChannel lock = lock(layout, 1);
        try {
            assumeTrue(broker.toHandle().info().arguments().isPresent(), "the system does not tell arguments");

            // when, then
            assertThat(layout.process(1)).isEqualTo(broker.toHandle());
            lock.close();
            assertThat(layout.process(1)).isNull();
        } finally {
            lock.close();
            broker.destroyForcibly().waitFor();
        }
    }

    @Test
    void shouldDeleteNothingWhileAProcessHasTheData() throws IOException {
        // given: nobody knows which one
        var layout = new LocalLayout(folder.resolve("cluster"));
        layout.write(LocalTopology.of(ID, 2, 21_000));
        Files.createDirectories(layout.dataFolder(1));
        Files.createDirectories(layout.dataFolder(2));
        Path record = Files.writeString(layout.dataFolder(1).resolve("record"), "kept");
        var cluster = new LocalCluster(layout.root(), folder);

        // when, then
        try (FileChannel lock = lock(layout, 2)) {
            assertThat(lock.isOpen()).isTrue();
            assertThat(cluster.status()).extracting(LocalBroker::state).containsExactly("stopped", "running");
            assertThatThrownBy(cluster::down).hasMessageContaining("is using " + layout.dataFolder(2));
            assertThatThrownBy(cluster::delete).hasMessageContaining("broker 2");
            assertThat(record).exists();
        }
        cluster.down();
        cluster.delete();
        assertThat(layout.root()).doesNotExist();
    }

    @Test
    void shouldDeleteNothingThatIsNotTheClusters() throws IOException {
        var layout = new LocalLayout(folder);
        layout.write(LocalTopology.of(ID, 1, 21_000));
        Files.createDirectories(layout.dataFolder(1));
        Path notes = Files.writeString(folder.resolve("notes.txt"), "mine");

        new LocalCluster(folder, folder).delete();

        assertThat(notes).exists();
        assertThat(layout.folder(1)).doesNotExist();
        assertThat(layout.exists()).isFalse();
    }

    private static FileChannel lock(LocalLayout layout, int id) throws IOException {
        FileChannel channel = FileChannel.open(
                layout.dataFolder(id).resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        assertThat(channel.tryLock()).isNotNull();
        return channel;
    }
}
