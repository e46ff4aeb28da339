package io.thalweg.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.benchmark.load.Metric;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PageTableTest {
    private static final Path HOME = Path.of("../../../..");

    @TempDir
    Path directory;

    private static Ratio ratio(Double... pairs) {
        return new Ratio(Spread.of(List.of(pairs)));
    }

    @Test
    void shouldGiveARatioWithTwoDigitsAndItsRange() {
        assertThat(ratio(2.24, 9.96, 123.4).verdict()).isEqualTo("10 (2.2–120) times better");
        assertThat(ratio(0.25, 0.5, 0.634).verdict()).isEqualTo("2.0 (1.6–4.0) times worse");
        assertThat(ratio(0.25, 0.5, 0.634).text()).isEqualTo("0.50 (0.25–0.63)");
    }

    @Test
    void shouldGiveNoRatioForTwoPairsOrARangeThatIncludesOne() {
        assertThat(ratio(5.0, 5.0).verdict()).isEqualTo("too few tries");
        assertThat(ratio(0.9, 2.0, 3.0).verdict()).isEqualTo("no clear difference");
        assertThat(ratio(1.04, 2.0, 3.0).verdict()).isEqualTo("no clear difference");
        assertThat(ratio(0.3, 0.5, 0.96).verdict()).isEqualTo("no clear difference");
    }

    @Test
    void shouldDrawALossAsLongAsAWin() throws IOException {
        Results results = new Results(directory.resolve("results.tsv"));
        for (int attempt = 1; attempt <= 3; attempt++) {
            results.add("Thalweg", attempt, "latency-1000", Map.of(Metric.ACK_P50, 4.0, Metric.ACK_P99, 5.0));
            results.add("Kafka", attempt, "latency-1000", Map.of(Metric.ACK_P50, 2.0, Metric.ACK_P99, 10.0));
        }

        assertThat(Chart.svg(results, new Results(directory.resolve("none.tsv"))))
                .containsSubsequence(
                        "median latency", "times worse", "M530 64H480", "p99", "times better", "M530 88H580");
    }

    @Test
    void shouldPublishOnlyWhatThePublishedTriesSupport() throws IOException {
        Path tries = HOME.resolve("docs/performance/results.tsv");
        Page page = new Page(new Results(tries), List.of());
        Files.write(
                directory.resolve("page.md"),
                Files.readAllLines(HOME.resolve("docs/performance.md")).stream()
                        .filter(line -> line.matches("##? .*"))
                        .toList());
        page.write(directory.resolve("page.md"), "");
        new CloudPage(new Results(tries.resolveSibling(CloudPage.DATA_FILE))).write(directory.resolve("page.md"));
        new InterfacePage(new Results(tries.resolveSibling(InterfacePage.DATA_FILE)))
                .write(directory.resolve("page.md"));
        page.writeReadme(directory.resolve("README.md"));

        assertThat(tables(HOME.resolve("docs/performance.md"))).isEqualTo(tables(directory.resolve("page.md")));
        assertThat(tables(HOME.resolve("README.md"))).isNotEmpty().isEqualTo(tables(directory.resolve("README.md")));
        assertThat(tries.resolveSibling("chart.svg")).hasSameBinaryContentAs(directory.resolve("page/chart.svg"));
    }

    private static List<String> tables(Path page) throws IOException {
        return Arrays.stream(Files.readString(page).split("\n\n", -1))
                .filter(block -> block.contains("| Measurement |") || block.contains("| Thalweg's collector |"))
                .flatMap(String::lines)
                .toList();
    }
}
