package io.thalweg.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Values with quotes, comments, variables and the like, and values that are allowed and probably mistakes. */
final class StrayValuesTest {

    private static final Map<String, String> LEAST = Map.of(
            "cluster.id", "5b8f1c2e-3a4d-4e5f-8a9b-0c1d2e3f4a5b",
            "broker.id", "1",
            "data.dir", "/var/lib/thalweg",
            "metadata.voters", "1@b1:7401:7402",
            "listener.client.advertised", "b1:7400");

    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "FOLDER  # fast disk",
                "FOLDER #fast",
                "FOLDER // fast disk",
                "\"FOLDER\"",
                "'FOLDER'",
                "\u201CFOLDER\u201D",
                "FOLDER\"",
                "FOLDER;",
                "FOLDER,/mnt/two",
                "~/thalweg",
                "~thalweg/data",
                "$HOME/thalweg",
                "${DATA}/thalweg",
                "FOLDER/$(POD_NAME)",
                "FOLDER/{{ name }}",
                "FOLDER/<name>",
                "file:FOLDER",
                "C:\\thalweg",
                "\u00A0FOLDER",
                "FOLDER\u200B",
                "FOLDER\thalweg",
                ""
            })
    void shouldRefuseADataFolderThatNobodyMeans(String written, @TempDir Path folder) {
        String value = written.replace("FOLDER", folder.resolve("data").toString());

        SettingsException problem = problemOf("data.dir", value);

        assertThat(problem).hasMessageContaining("data.dir = ");
        assertThat(problem.remedy()).contains("data.dir = /");
    }

    @Test
    void shouldRefuseAStrangeFolderInTheEnvironment() {
        List<String> others = flags("broker.rack", "").stream()
                .filter(flag -> !flag.startsWith("data.dir"))
                .toList();

        SettingsException problem = catchThrowableOfType(
                SettingsException.class,
                () -> ServerSettings.load(null, Map.of("THALWEG_DATA_DIR", "\"/var/lib/thalweg\""), others));

        assertThat(problem).hasMessageContaining("environment THALWEG_DATA_DIR");
        assertThat(problem.why()).contains("Quotes");
    }

    @Test
    void shouldTakeAStrangeFolderThatIsInUse(@TempDir Path folder) throws Exception {
        Path strange = folder.resolve("data # one");
        Path used = Files.createDirectories(strange.resolve("broker"));

        assertThat(load("data.dir", strange.toString()).node().dataDirectory()).isEqualTo(strange);
        assertThat(warnings).singleElement().asString().contains("Check that this is intended");
        assertThat(load("data.dir", used.resolve("new").toString()).node().dataDirectory())
                .isEqualTo(used.resolve("new"));
    }

    @Test
    void shouldTellWhereARelativeFolderIs() throws Exception {
        Path here = Path.of("").toAbsolutePath();

        assertThat(load("data.dir", "data").node().dataDirectory()).isEqualTo(here.resolve("data"));
        assertThat(warnings).singleElement().asString().contains(here.resolve("data") + ".", "absolute path");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    listener.client.advertised | b1.example :7400          | Expected HOST:PORT
                    listener.client.advertised | "b1.example:7400"         | Quotes
                    listener.client.advertised | 'b1.example':7400         | Expected HOST:PORT
                    listener.client.advertised | http://b1.example:7400    | protocol
                    listener.client.advertised | $(POD_NAME).thalweg:7400  | Variables
                    listener.client.bind       | 0.0.0.0:7400 # all        | comment
                    broker.id                  | 1 # first                 | comment
                    cluster.id                 | "5b8f1c2e-3a4d-4e5f-8a9b-0c1d2e3f4a5b" | Quotes
                    session.timeout            | 6s;                       | ';'
                    metadata.voters            | 1@"b1":7401:7402          | ID@HOST
                    metadata.voters            | 1@b1 :7401:7402           | ID@HOST
                    metadata.voters            | 1@b1:7401:7402, # one     | comment
                    metadata.voters            | 1@b1:7401:7402,2@b1:7401:7402 | ID@HOST
                    """)
    void shouldSayWhatIsStrangeInAValueThatIsNotAllowed(String key, String value, String named) {
        assertThat(problemOf(key, value).why()).contains("Expected ", named);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
                    metadata.voters            | 1@b1:7401:7402,2@b2:7401:7402 | one, three or five
                    listener.client.advertised | b1:0                          | 7400
                    listener.client.bind       | 0.0.0.0:0                     | advertised address is 7400
                    listener.client.advertised | localhost:7400                | only from this host
                    listener.peer.advertised   | b7:7401                       | metadata.voters lists this broker as b1:7401
                    broker.rack                | a1 # row three                | comment
                    broker.rack                | "a1"                          | Quotes
                    """)
    void shouldTellOfWhatIsAllowedAndProbablyAMistake(String key, String value, String named) throws Exception {
        load(key, value);

        assertThat(warnings).singleElement().asString().contains(named);
    }

    @Test
    void shouldSayNothingOfACleanConfiguration() throws Exception {
        load("broker.rack", "Row 3, place 12");

        assertThat(warnings).isEmpty();
    }

    private ServerSettings load(String key, String value) throws SettingsException {
        return ServerSettings.load(null, Map.of(), flags(key, value), warnings::add);
    }

    private SettingsException problemOf(String key, String value) {
        return catchThrowableOfType(SettingsException.class, () -> load(key, value));
    }

    private static List<String> flags(String key, String value) {
        Map<String, String> values = new HashMap<>(LEAST);
        values.put(key, value);
        return values.entrySet().stream()
                .map(entry -> entry.getKey() + "=" + entry.getValue())
                .toList();
    }
}
