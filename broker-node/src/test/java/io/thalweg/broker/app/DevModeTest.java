package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.config.ConsoleSettings;
import io.thalweg.broker.config.ListenerSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.storage.folder.DataFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of {@code thalweg server --dev}, and whom they let in. */
final class DevModeTest {
    private final Path home;
    private final Path interfaces;
    private final Map<String, String> environment = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();

    DevModeTest(@TempDir Path home) {
        this.home = home;
        interfaces = home.resolve("net");
        environment.put("HOME", home.toString());
    }

    @Test
    void shouldNeedNoSettingsAndWriteNothingToReadThem() throws SettingsException {
        ServerSettings settings = CommandLine.parse(List.of("--dev")).settings(environment, warnings::add);

        assertThat(DevMode.summary(settings, new NodePorts(7400, 0, Map.of("kafka", 9092), 8081, 8082, 7401, 7480)))
                .containsExactly(
                        "Thalweg clients: 127.0.0.1:7400",
                        "Kafka clients:   127.0.0.1:9092",
                        "Schema registry: http://127.0.0.1:8081",
                        "HTTP clients:    http://127.0.0.1:8082",
                        "Console:         http://127.0.0.1:7480/",
                        "Data directory:  " + home.resolve(".local/state/thalweg/dev"));
        assertThat(warnings).isEmpty();
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void shouldListenOnLoopbackOutsideTheImage() throws Exception {
        Files.createDirectories(interfaces.resolve("eth0"));

        assertLoopbackOnly(settings());
    }

    @Test
    void shouldServePublishedPortsInAContainerWithItsOwnNetwork() throws Exception {
        environment.put("THALWEG_CONTAINER", "true");
        Files.createDirectories(interfaces.resolve("eth0"));

        ServerSettings settings = settings("data.dir=" + home);

        assertThat(settings.listeners().forClients())
                .map(listener -> listener.bind() + " " + listener.advertised())
                .containsExactly(
                        "0.0.0.0:7400 127.0.0.1:7400",
                        "0.0.0.0:9092 127.0.0.1:9092",
                        "0.0.0.0:8081 0.0.0.0:8081",
                        "0.0.0.0:8082 0.0.0.0:8082");
        assertThat(settings.listeners().http().bind()).hasToString("0.0.0.0:7480");
        assertThat(settings.listeners().peer().bind().isLoopback()).isTrue();
        assertThat(settings.listeners().raft().bind().isLoopback()).isTrue();
        assertThat(settings.console().changes()).isEqualTo(ConsoleSettings.Changes.ANYWHERE);
        assertThat(settings.isExposed()).isFalse();
        assertThat(warnings).singleElement().asString().contains("Anyone who can reach this container");
    }

    @ParameterizedTest
    @ValueSource(strings = {"net/wlan0/device", "net/docker0/bridge", "net", "no-sysfs"})
    void shouldListenOnLoopbackInAContainerThatMayShareTheHostNetwork(String present) throws Exception {
        environment.put("THALWEG_CONTAINER", "true");
        Files.createDirectories(home.resolve(present));

        assertLoopbackOnly(settings("data.dir=" + home));
        assertThat(warnings).singleElement().asString().contains("network of its host");
    }

    @Test
    void shouldDeriveEitherAddressOfANamedKafkaListenerFromTheOther() throws SettingsException {
        ServerSettings settings =
                settings("listener.kafka.a.advertised=thalweg:19092", "listener.kafka.b.bind=0.0.0.0:29092");

        assertThat(settings.listeners().forKafkaClients())
                .map(listener ->
                        listener.address().bind() + " " + listener.address().advertised())
                .endsWith("127.0.0.1:19092 thalweg:19092", "0.0.0.0:29092 127.0.0.1:29092");
        assertThat(DevMode.summary(settings, new NodePorts(7400, 0, Map.of(), 0, 0, 7401, 7480)))
                .contains("Kafka clients:   thalweg:19092 (listener.kafka.a)");
    }

    @Test
    void shouldGiveEachRestPortItsIdleTimeout() throws SettingsException {
        var listeners = settings("listener.rest.idle.timeout=70m").listeners();

        assertThat(Arrays.asList(listeners.registry(), listeners.rest()))
                .map(port -> Objects.requireNonNull(port).idleTimeout().toSeconds())
                .containsExactly(620L, 4_200L);
        assertThatThrownBy(() -> settings("listener.rest.bind=", "listener.rest.idle.timeout=70m"))
                .hasMessageContaining("listener.rest.bind");
    }

    @Test
    void shouldRequireTheRestPortsOnlyIfTheyAreConfigured() throws SettingsException {
        var byDefault = settings().listeners();
        var configured = settings("listener.registry.bind=127.0.0.1:8081", "listener.rest.bind=127.0.0.1:8082")
                .listeners();

        assertThat(byDefault.forClients()).map(byDefault::isOptional).containsExactly(false, false, true, true);
        assertThat(configured.forClients()).noneMatch(configured::isOptional);
        assertThat(configured.forClients())
                .map(port -> configured.maxConnections(port.name(), 5_000))
                .containsExactly(1_750, 1_750, 500, 1_000);
        assertThat(configured.forClients())
                .map(port -> configured.maxConnections(
                        port.name(), configured.mostConnections().client()))
                .containsExactly(2_500, 2_500, 500, 1_000);
    }

    @Test
    void shouldFollowChangedPorts() throws SettingsException {
        environment.put("THALWEG_LISTENER_CLIENT_BIND", "0.0.0.0:8400");

        ServerSettings settings = settings(
                "listener.kafka.bind=",
                "listener.registry.bind=",
                "listener.rest.bind=",
                "listener.peer.bind=127.0.0.1:8401",
                "listener.raft.bind=127.0.0.1:8402");

        assertThat(settings.listeners().forClients())
                .map(listener -> listener.advertised().toString())
                .containsExactly("127.0.0.1:8400");
        assertThat(settings.quorum().voters())
                .map(voter -> voter.peerPort() + " " + voter.raftPort())
                .containsExactly("8401 8402");
        assertThat(warnings).isEmpty();
        assertThatThrownBy(() -> settings("listener.raft.bind=127.0.0.1:0"))
                .hasMessage("listener.raft.bind has port 0");
        assertThatThrownBy(() -> settings("listener.kafka.bind=9092")).hasMessageContaining("9092 (--set)");
    }

    @Test
    void shouldKeepTheClusterIdOfItsDataDirectory() throws Exception {
        ServerSettings first = settings();
        DevMode.claim(first.node().dataDirectory(), first.node().clusterId());
        open(first.node().dataDirectory(), first.node().clusterId());

        assertThat(settings().node().clusterId()).isEqualTo(first.node().clusterId());
        assertThat(settings("data.dir=" + home.resolve("other")).node().clusterId())
                .isNotEqualTo(first.node().clusterId());
    }

    @Test
    void shouldRefuseTheDataAndTheSettingsOfAnotherCluster() {
        open(home, UUID.randomUUID());

        assertThatThrownBy(() -> settings("data.dir=" + home)).hasMessageContaining("cannot use the data directory");
        assertThatThrownBy(() -> settings("metadata.voters=1@b1.example:7401:7402"))
                .hasMessageContaining("cannot be combined with metadata.voters");
    }

    @Test
    void shouldRefuseAClusterThatUsedTheDirectoryAfterAFailedStart() throws Exception {
        DevMode.claim(home, UUID.randomUUID());
        open(home, UUID.randomUUID());

        assertThatThrownBy(() -> settings("data.dir=" + home)).hasMessageContaining("cannot use the data directory");
    }

    @Test
    void shouldLeaveAFileNamedDevUnchanged() throws Exception {
        Path script = Files.writeString(home.resolve("dev"), "make run");

        DevMode.claim(home, UUID.randomUUID());

        assertThat(script).hasContent("make run");
    }

    @Test
    void shouldRefuseADataDirectoryThatCannotBeCreated() throws IOException {
        Path file = Files.createFile(home.resolve("file"));

        assertThatThrownBy(() -> DevMode.claim(file.resolve("data"), UUID.randomUUID()))
                .isInstanceOf(StartRefusal.class)
                .hasMessageContaining("Cannot write to the data directory");
    }

    private ServerSettings settings(String... assignments) throws SettingsException {
        return new DevMode(environment, interfaces).settings(null, List.of(assignments), warnings::add);
    }

    private static void open(Path directory, UUID clusterId) {
        DataFolder.open(directory, clusterId, 1, "boot", UUID::randomUUID).closeCleanly();
    }

    private static void assertLoopbackOnly(ServerSettings settings) {
        ListenerSettings http = settings.listeners().http();
        assertThat(settings.listeners().isLoopbackOnly()).isTrue();
        assertThat(http.bind().isLoopback()).isTrue();
        assertThat(settings.console().changes()).isEqualTo(ConsoleSettings.Changes.LOOPBACK);
    }
}
