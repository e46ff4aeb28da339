package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The files in {@code deploy/monitoring}. {@link MonitoringIT} compares them with a broker's metrics. */
final class AlertRulesTest {

    static List<String> find(String regex, Path file) throws IOException {
        return Pattern.compile(regex)
                .matcher(Files.readString(file))
                .results()
                .map(found -> found.group(1))
                .toList();
    }

    static List<Path> unitTests() throws IOException {
        try (Stream<Path> files = Files.list(Promtool.MONITORING.resolve("tests"))) {
            return files.toList();
        }
    }

    @ParameterizedTest
    @MethodSource("unitTests")
    void shouldFireWhenDueAndNotBefore(Path file) throws Exception {
        Promtool.Result result = Promtool.run("", "test", "rules", file.toString());

        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    @Test
    void shouldHaveAUnitTestAndAParagraphForEachAlert() throws IOException {
        List<String> alerts = find("- alert: (\\w+)", Promtool.MONITORING.resolve("alerts.yaml"));
        List<String> tested = new ArrayList<>();
        for (Path file : unitTests()) {
            tested.addAll(find("- alertname: (\\w+)", file));
        }

        assertThat(alerts)
                .isNotEmpty()
                .hasSameElementsAs(tested)
                .isEqualTo(find("### (\\w+)", Path.of("../docs/operations/monitoring.md")));
    }

    @Test
    void shouldHaveValidQueriesInTheDashboard(@TempDir Path folder) throws Exception {
        List<String> queries = find("\"expr\": (\".*\")", Promtool.MONITORING.resolve("dashboard.json"));
        StringBuilder rules = new StringBuilder("groups:\n- name: panels\n  rules:\n");
        for (int at = 0; at < queries.size(); at++) {
            rules.append("  - {record: query%d, expr: %s}%n"
                    .formatted(at, queries.get(at).replace("$__rate_interval", "1m")));
        }

        Promtool.Result result = Promtool.run(
                "",
                "check",
                "rules",
                Files.writeString(folder.resolve("rules"), rules).toString());

        assertThat(queries).isNotEmpty();
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
