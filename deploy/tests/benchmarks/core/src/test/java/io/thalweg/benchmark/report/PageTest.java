package io.thalweg.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.plan.Catalogue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PageTest {
    @TempDir
    Path folder;

    @Test
    void shouldShowWhatPeopleAskFirstAndLinkTheRest() throws IOException {
        Results results = new Results(folder.resolve("results.tsv"));
        for (Metric metric : new Metric[] {Metric.MEGABYTES_PER_SECOND, Metric.CPU_SECONDS_PER_GIGABYTE}) {
            results.add(new Sample("25", "Kafka", 1, "large-1kb-1p", Durability.PAGE_CACHE, metric, 7));
        }
        results.add(new Sample("25", "Kafka", 1, "kill-leader", Durability.PAGE_CACHE, Metric.WORST_GAP, 900));
        results.add(new Sample("25", "Thalweg", 1, "kill-leader", Durability.FSYNC, Metric.WORST_GAP, 90));
        results.add(
                new Sample("25", "Thalweg", 1, "consume-hot-1kb", Durability.FSYNC, Metric.RECORDS_PER_CPU_SECOND, 4));
        results.add(new Sample(
                "25", "Kafka", 1, "consume-hot-1kb", Durability.PAGE_CACHE, Metric.RECORDS_PER_CPU_SECOND, 5));
        results.add(new Sample("25", "Kafka", 1, "idle", Durability.PAGE_CACHE, Metric.FOREIGN_CORES, 0.5));
        results.remark("Something failed.");
        results.measuredOn("On this.");
        Path file = Files.writeString(folder.resolve("figures.md"), "## Benchmarks\n\nStale.\n\n## Tuning\n");

        Page.Rival rival = new Page.Rival("Kafka 4.4.0", List.of("It ran."));
        new Page(results, new Catalogue(true).all(), "Kafka")
                .write(file, new Page.Setting(rival, "3g", 30, 15, 4, "A trial."));

        assertThat(Files.readString(file))
                .contains("Kafka 4.4.0", "- It ran.", "On this. A", "heap of 3g", "for 30 s", "for 15 s", "of 4 runs")
                .contains("(figures/figures.tsv)", "used 0.50 CPUs", "- Something failed.")
                .contains("| Write pause after kill -9 of a broker, ms | 90.0 | 900 | Thalweg, 10.0 times |")
                .contains("records per CPU second | 4.00 | 5.00 | Kafka, 1.25 times |")
                .endsWith("\n\n## Tuning\n")
                .doesNotContain("%s", "%d", "Stale.");
        assertThat(Files.readAllLines(file)).allMatch(line -> line.length() <= 100);
        assertThat(Files.readAllLines(folder.resolve("figures/figures.tsv")))
                .hasSize(1 + 4)
                .anyMatch(line -> line.contains("a broker that leads partitions"));
    }
}
