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
    private static final PageTable.Row RATE = new PageTable.Row("", "any", Metric.RECORDS_PER_SECOND);
    private static final Spread KAFKA = new Spread(100, 99, 101, 3);

    @Test
    void shouldGiveARatioWithTwoDigits() {
        assertThat(PageTable.verdict(RATE, thrice(224), KAFKA)).isEqualTo("2.2 times better");
        assertThat(PageTable.verdict(RATE, thrice(996), KAFKA)).isEqualTo("10 times better");
        assertThat(PageTable.verdict(RATE, thrice(12_345), KAFKA)).isEqualTo("120 times better");
        assertThat(PageTable.verdict(RATE, thrice(50), KAFKA)).isEqualTo("2.0 times worse");
        assertThat(PageTable.verdict(new PageTable.Row("", "any", Metric.ACK_P99), thrice(50), KAFKA))
                .isEqualTo("2.0 times better");
    }

    @Test
    void shouldRequireThreeTriesOfBothSystems() {
        Spread twice = new Spread(500, 499, 501, 2);

        assertThat(PageTable.verdict(RATE, twice, KAFKA)).isEqualTo("better, but too few tries");
        assertThat(PageTable.verdict(RATE, KAFKA, twice)).isEqualTo("worse, but too few tries");
    }

    @Test
    void shouldGiveNoRatioForRangesThatTouchOrMediansThatAreClose() {
        assertThat(PageTable.verdict(RATE, new Spread(200, 101, 300, 3), KAFKA))
                .isEqualTo("better, but ranges overlap");
        assertThat(PageTable.verdict(RATE, new Spread(50, 40, 99, 3), KAFKA)).isEqualTo("worse, but ranges overlap");
        assertThat(PageTable.verdict(RATE, thrice(104), KAFKA)).isEqualTo("no clear difference");
    }

    @Test
    void shouldGiveNoRatioForAnUnconfirmedScenario() {
        for (String scenario : List.of("large-1kb-12p", "transactions-1", "transactions-32")) {
            assertThat(PageTable.verdict(new PageTable.Row("", scenario, RATE.metric()), thrice(200), KAFKA))
                    .isEqualTo("unconfirmed");
        }
    }

    @Test
    void shouldPublishOnlyTheVerdictsThatThePublishedFiguresSupport(@TempDir Path directory) throws IOException {
        Page page = new Page(publishedResults(directory), List.of());

        page.write(directory.resolve("page.md"), "");
        page.writeReadme(directory.resolve("README.md"));

        assertThat(verdicts(HOME.resolve("docs/performance.md"))).isEqualTo(verdicts(directory.resolve("page.md")));
        assertThat(verdicts(HOME.resolve("README.md")))
                .isNotEmpty()
                .isEqualTo(verdicts(directory.resolve("README.md")));
    }

    private static Spread thrice(double value) {
        return new Spread(value, value, value, 3);
    }

    /** Returns tries that have the count, minimum, maximum and median of each line of the data file. */
    private static Results publishedResults(Path directory) throws IOException {
        Results results = new Results(directory.resolve("results.tsv"));
        List<String> lines = Files.readAllLines(HOME.resolve("docs/performance/figures.tsv"));
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = line.split("\t", -1);
            Metric metric = Arrays.stream(Metric.values())
                    .filter(each -> each.title().equals(fields[2]))
                    .findFirst()
                    .orElseThrow();
            for (int attempt = 1; attempt <= Integer.parseInt(fields[4]); attempt++) {
                String value = fields[attempt <= 2 ? 5 + attempt : 5];
                results.add(fields[3], attempt, fields[0], Map.of(metric, Double.parseDouble(value)));
            }
        }
        return results;
    }

    /** Returns the first and last cell of each comparison. The data file is rounded, so other cells can differ. */
    private static List<String> verdicts(Path page) throws IOException {
        return Arrays.stream(Files.readString(page).split("\n\n", -1))
                .filter(block -> block.contains("| Thalweg vs. Kafka |"))
                .flatMap(String::lines)
                .map(row -> row.split("\\|", -1))
                .map(cells -> cells[1] + cells[cells.length - 2])
                .toList();
    }
}
