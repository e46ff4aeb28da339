package io.thalweg.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Configuration files as people, editors and other systems write them. */
final class ConfigurationFileTest {

    private static final String CLEAN = """
            # Zürich
            cluster.id = 5b8f1c2e-3a4d-4e5f-8a9b-0c1d2e3f4a5b
            broker.id = 1
            broker.rack = Zürich
            data.dir = /var/lib/thalweg
            metadata.voters = 1@b1.example:7401:7402,\\
              2@b2.example:7401:7402,3@b3.example:7401:7402
            listener.client.advertised = b1.example:7400
            """;

    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldSkipAByteOrderMark(String charset) throws Exception {
        assertThat(load(("\uFEFF" + CLEAN).getBytes(Charset.forName(charset))))
                .isEqualTo(load(CLEAN.getBytes(StandardCharsets.UTF_8)));
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"\r\n", "\r"})
    void shouldReadAnyLineEndsAndAnEmptyLastLine(String lineEnd) throws Exception {
        ServerSettings read = load((CLEAN + "\n \n").replace("\n", lineEnd).getBytes(StandardCharsets.UTF_8));

        assertThat(read).isEqualTo(load(CLEAN.getBytes(StandardCharsets.UTF_8)));
        assertThat(read.quorum().voters()).hasSize(3);
    }

    @Test
    void shouldNameTheLineOfAByteThatIsNotUtf8() {
        SettingsException problem = problemOf(CLEAN.getBytes(Charset.forName("windows-1252")));

        assertThat(problem).hasMessageContaining("Cannot read the configuration file");
        assertThat(problem.why()).isEqualTo("Line 1 is not valid UTF-8.");
        assertThat(problem.remedy()).isEqualTo("Save the file as UTF-8.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldNameTheEncodingOfAFileWithoutAMark(String charset) {
        SettingsException problem = problemOf("broker.id = 1\n".getBytes(Charset.forName(charset)));

        assertThat(problem.why()).contains("UTF-16");
        assertThat(problem.remedy()).isEqualTo("Save the file as UTF-8.");
    }

    @Test
    void shouldTellOfAKeyThatIsSetTwice() throws Exception {
        ServerSettings read = load((CLEAN + "broker.id = 2\nbroker.rack = Zürich\n").getBytes(StandardCharsets.UTF_8));

        assertThat(read.node().broker().value()).isEqualTo(2);
        assertThat(warnings)
                .filteredOn(warning -> warning.contains("twice"))
                .singleElement()
                .asString()
                .contains("broker.id", "line 3", "line 9");
    }

    @Test
    void shouldNameTheLineOfAWrongKeyOrValue() {
        assertThat(problemOf((CLEAN + "session.timeout = soon").getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("line 9");
        assertThat(problemOf("\n\nbroker.idd = 1".getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining("line 3");
        assertThat(problemOf("broker.rack = \\users".getBytes(StandardCharsets.UTF_8))
                        .why())
                .contains("Line 1 ");
    }

    @ParameterizedTest
    @CsvSource({
        "log.retention.hours, log.retention.ms",
        "log.dirs, data.dir",
        "advertised.listeners, listener.client.advertised",
        "listeners, listener.client.bind",
        "zookeeper.connect, metadata.voters",
        "controller.quorum.voters, metadata.voters",
        "node.id, broker.id",
        "node_id, broker.id",
        "max.message.bytes, message.max.bytes",
        "ssl.keystore.location, plaintext",
        "broker.idd, Did you mean broker.id?"
    })
    void shouldSayWhatAnotherSystemsSettingIsHere(String key, String named) {
        SettingsException inFile = problemOf((key + " = 1\n").getBytes(StandardCharsets.UTF_8));
        SettingsException asFlag = catchThrowableOfType(
                SettingsException.class, () -> ServerSettings.load(null, Map.of(), List.of(key + "=1")));

        assertThat(inFile.remedy()).contains(named);
        assertThat(asFlag.remedy()).contains(named);
    }

    @Test
    void shouldSayWhatAnotherSystemsVariableIsHere() {
        SettingsException problem = catchThrowableOfType(
                SettingsException.class, () -> ServerSettings.load(null, Map.of("THALWEG_LOG_DIRS", "/d"), List.of()));

        assertThat(problem.remedy()).contains("data.dir");
    }

    private ServerSettings load(byte[] content) throws IOException, SettingsException {
        Path file = folder.resolve("server.properties");
        Files.write(file, content);
        return ServerSettings.load(file, Map.of(), List.of(), warnings::add);
    }

    private SettingsException problemOf(byte[] content) {
        return catchThrowableOfType(SettingsException.class, () -> load(content));
    }
}
