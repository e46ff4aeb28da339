package io.thalweg.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.benchmark.cloud.CloudScenario;
import io.thalweg.benchmark.cluster.KafkaSystem;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.plan.Catalogue;
import io.thalweg.benchmark.plan.Plan;
import io.thalweg.benchmark.plan.Step;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PageTest {
    private static final String OLD_PAGE = """
            ## Benchmarks

            Stale.

            ## Tuning

            Kept.

            ## Kafka's client

            Stale.

            ## Transactions

            Stale.
            """;

    private final Catalogue catalogue = new Catalogue(false);

    @TempDir
    Path directory;

    private Results results;
    private Path file;

    @BeforeEach
    void open() throws IOException {
        results = new Results(directory.resolve("results.tsv"));
        file = Files.writeString(directory.resolve("page.md"), OLD_PAGE);
    }

    private String page() throws IOException {
        new Page(results, catalogue.all()).write(file, "A caveat.");
        return Files.readString(file);
    }

    @Test
    void shouldReplaceItsSectionsWithTheFiguresThatExist() throws IOException {
        results.missing("Kafka", "scale-10000p", Results.Gap.NOT_RUN, "too few files");
        results.missing("Thalweg", "scale-10000p", Results.Gap.FAILED, "a timeout");
        results.add("Thalweg", 1, "scale-10000p", Map.of(Metric.HEAP_MEGABYTES, 90.0));
        results.add(
                "Thalweg",
                1,
                "consume-hot-1kb",
                Map.of(Metric.RECORDS_PER_CPU_SECOND, 3.0, Metric.RECORDS_PER_SECOND, 101.0));
        results.add("Thalweg", 2, "consume-hot-1kb", Map.of(Metric.RECORDS_PER_CPU_SECOND, 5.0));
        results.add(
                "Kafka",
                1,
                "consume-hot-1kb",
                Map.of(
                        Metric.RECORDS_PER_CPU_SECOND,
                        5.0,
                        Metric.RECORDS_PER_SECOND,
                        100.0,
                        Metric.COMPILER_CORES,
                        0.5));
        results.note(Note.MACHINE, "Machine.");
        results.note(Note.DISK, "Disk.");
        results.note(Note.METHOD, "Method.");
        results.note(Note.PROBLEM, "Problem.");

        assertThat(page())
                .contains("Machine. Disk.", "- Problem.", "(page/figures.tsv)", "Kept.")
                .contains("live heap in MB | 90.0 | not run |  |", "restart in s | failed | not run |  |")
                .contains("| Cached reads, records per CPU second | 4.00 (3.00–5.00) | 5.00 | too few tries |")
                .contains("| Cached reads, records/s | 101 | 100 | too few tries |")
                .contains("The published run did not include these measurements.")
                .doesNotContain("Stale.", "| NATS |", "Writes with");
        assertThat(Files.readAllLines(directory.resolve("page/figures.tsv"))).hasSize(1 + 6);
    }

    @Test
    void shouldMentionUnsteadyWarmUpsAndLeaveDetailsToTheDataFile() throws IOException {
        assertThat(page()).doesNotContain("not steady");
        results.note(Note.WARM_UP, "First.");
        results.note(Note.WARM_UP, "Second.");
        results.note(Note.METHOD, "Method.");
        results.note(Note.DETAIL, "Detail.");

        assertThat(page()).contains("not steady").doesNotContain("First.", "Method.", "Detail.");
        assertThat(directory.resolve("page/results.tsv")).content().contains("First.", "Method.", "Detail.");
    }

    @Test
    void shouldFillEveryRowFromThePublishedPlan() throws IOException {
        addPublishedPlan();

        String page = page();

        for (PageTable table : List.of(
                PageTable.WRITES,
                PageTable.READS,
                PageTable.SCALE,
                PageTable.KAFKA_CLIENT,
                PageTable.TRANSACTIONS,
                PageTable.QUEUES)) {
            assertThat(table.text(results)).hasLineCount(2 + table.rows().size());
            assertThat(page).contains(table.text(results));
        }
        assertThat(page).doesNotContain("|  |", "too few tries");
        assertThat(page.lines().filter(line -> !line.startsWith("|"))).allMatch(line -> line.length() <= 100);
    }

    @Test
    void shouldGiveTheReadmeTheFiguresOfThePage() throws IOException {
        addPublishedPlan();
        Path readme = Files.writeString(directory.resolve("README.md"), "## Performance\n\nStale.\n\n## Limits\n");

        new Page(results, catalogue.all()).writeReadme(readme);

        assertThat(page()).contains("| Writes with 16 KB batches, records/s | 2.00 (1.00–3.00) | 2.00 (1.00–3.00) |");
        assertThat(Files.readString(readme))
                .contains("| Writes with 16 KB batches, records/s | 2.00 (1.00–3.00) | 2.00 (1.00–3.00) |")
                .contains("| no clear difference |", "favors Thalweg", "(docs/performance.md)")
                .doesNotContain("Stale.")
                .endsWith("\n\n## Limits\n");
    }

    @Test
    void shouldKeepBothRunsInTheChartWhicheverIsReportedLast() throws IOException {
        addPublishedPlan();
        page();
        Results cloud = new Results(directory.resolve("cloud.tsv"));
        for (CloudScenario scenario : CloudScenario.values()) {
            Map<Metric, Double> figures = new EnumMap<>(Metric.class);
            Arrays.stream(Metric.values()).forEach(metric -> figures.put(metric, 2.0));
            figures.put(Metric.DEMOTED_BROKERS, scenario == CloudScenario.REBUILD ? 1.0 : 0.0);
            for (int attempt = 1; attempt <= 3; attempt++) {
                cloud.add("Thalweg", attempt, scenario.id(), figures);
                cloud.add("Kafka", attempt, scenario.id(), figures);
            }
        }

        new CloudPage(cloud).write(file);
        String chart = Files.readString(directory.resolve("page/chart.svg"));

        assertThat(chart).contains("Writes with zstd", "a separate run", "Rebuilding a replica");
        assertThat(page())
                .contains(CloudPage.COMPARED.rows().stream()
                        .map(PageTable.Row::title)
                        .toList())
                .contains("| Mixed retention |", "| Small batches |", "| A compacted topic |", "demoted in `rebuild`.");
        assertThat(directory.resolve("page/chart.svg")).hasContent(chart);
    }

    @Test
    void shouldCompareEachInterfaceWithItsPeerAndKeepTheOtherSections() throws IOException {
        for (int attempt = 1; attempt <= 3; attempt++) {
            results.add("Thalweg", attempt, "command-consume-large", Map.of(Metric.PROGRAM_CPU_SECONDS, 3.0));
            results.add("kcat", attempt, "command-consume-large", Map.of(Metric.PROGRAM_CPU_SECONDS, 1.5));
            results.add("Thalweg", attempt, "one-job-16", Map.of(Metric.RECORDS_PER_CPU_SECOND, 900.0));
            results.add("Release", attempt, "one-job-16", Map.of(Metric.RECORDS_PER_CPU_SECOND, 300.0));
        }
        results.note(Note.METHOD, "kcat 1.7 uses the Kafka port.");
        results.note(Note.METHOD, "Method.");

        new InterfacePage(results).write(file);

        assertThat(Files.readString(file))
                .startsWith(OLD_PAGE)
                .containsSubsequence(
                        "| Thalweg vs. kcat |",
                        "| `command-consume-large` (1,000,000 records), program CPU-s | 3.00 (3.00–3.00) |",
                        "2.0 (2.0–2.0) times worse",
                        "| Thalweg vs. Release |",
                        "3.0 (3.0–3.0) times better",
                        "- kcat 1.7 uses")
                .doesNotContain("NATS", "Node.js", "Method.");
        assertThat(directory.resolve("page/interfaces.tsv")).hasSameTextualContentAs(directory.resolve("results.tsv"));
    }

    /** Each step reports the number of its try for every figure of its section. */
    private void addPublishedPlan() throws IOException {
        for (Step step : Plan.published(catalogue, new KafkaSystem("4"), 3)) {
            Map<Metric, Double> figures = new EnumMap<>(Metric.class);
            step.scenario().section().metrics().forEach(metric -> figures.put(metric, (double) step.attempt()));
            results.add(step.system().title(), step.attempt(), step.scenario().name(), figures);
        }
    }
}
