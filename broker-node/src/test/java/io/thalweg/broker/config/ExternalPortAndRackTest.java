package io.thalweg.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ExternalPortAndRackTest {

    @TempDir
    private Path folder;

    @Test
    void shouldCountAnExternalPortAsExposed() throws SettingsException {
        assertThat(read("listener.external.bind=127.0.0.1:7403").isExposed()).isFalse();
        assertThat(read("listener.external.bind=0.0.0.0:7403", "listener.external.advertised=b1.test:443")
                        .isExposed())
                .isTrue();
    }

    @Test
    void shouldRefuseHalfAnExternalPort() {
        assertThatThrownBy(() -> read("listener.external.bind=0.0.0.0:7403"))
                .hasMessage("listener.external.advertised is needed");
        assertThatThrownBy(() -> read("listener.external.advertised=b1.test:443"))
                .hasMessage("listener.external.bind is needed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"eu-1a", "eu-1a\n", "\uFEFFeu-1a\r\n"})
    void shouldReadTheRackFromAFile(String text) throws Exception {
        assertThat(read(rackFile(text)).node().rack()).isEqualTo("eu-1a");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " \n", "a\nb"})
    void shouldRefuseAFileWithoutExactlyOneRack(String text) {
        assertThatThrownBy(() -> read(rackFile(text))).hasMessageStartingWith("No rack in");
    }

    @Test
    void shouldRefuseAMissingOrLongFileAndTwoRacks() {
        assertThatThrownBy(() -> read("broker.rack.file=" + folder.resolve("none")))
                .hasMessageStartingWith("No rack in");
        assertThatThrownBy(() -> read(rackFile("a".repeat(257)))).hasMessageStartingWith("No rack in");
        assertThatThrownBy(() -> read(rackFile("a"), "broker.rack=b")).hasMessageEndingWith("are both set");
    }

    private String rackFile(String text) throws IOException {
        return "broker.rack.file=" + Files.writeString(folder.resolve("zone"), text);
    }

    private static ServerSettings read(String... further) throws SettingsException {
        List<String> all = new ArrayList<>(List.of(
                "cluster.id=5b8f1c2e-3a4d-4e5f-8a9b-0c1d2e3f4a5b",
                "broker.id=1",
                "data.dir=/data",
                "metadata.voters=1@localhost:7401:7402",
                "listener.client.bind=localhost:7400",
                "listener.peer.bind=localhost:7401",
                "listener.raft.bind=localhost:7402"));
        all.addAll(List.of(further));
        return ServerSettings.load(null, Map.of(), all);
    }
}
