package io.thalweg.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.benchmark.load.Metric;
import io.thalweg.benchmark.plan.Catalogue;
import io.thalweg.benchmark.report.Results.Note;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class TablesTest {
    private static final String SCENARIO = "produce-1kb-12p";

    @TempDir
    Path directory;

    private Results results;

    @BeforeEach
    void open() throws IOException {
        results = new Results(directory.resolve("results.tsv"));
    }

    private void add(String system, int attempt, double recordsPerSecond) throws IOException {
        results.add(system, attempt, SCENARIO, Map.of(Metric.RECORDS_PER_SECOND, recordsPerSecond));
    }

    private Tables tables() {
        return new Tables(results, new Catalogue(true).all());
    }

    @Test
    void shouldCompareTryByTry() throws IOException {
        add("Thalweg", 1, 100);
        add("Kafka", 1, 10);
        add("Kafka", 2, 100);
        add("Thalweg", 2, 300);
        add("Thalweg", 3, 200);
        add("Kafka", 3, 40);

        assertThat(tables().text())
                .contains("| Scenario | Figure | Thalweg | Kafka | Thalweg / Kafka |\n")
                .contains("| records/s | 200 (100–300) | 40.0 (10.0–100) | 5.0 (3.0–10) |\n");
    }

    @Test
    void shouldGiveNoRatioForDifferentTries() throws IOException {
        add("Thalweg", 1, 100);
        add("Kafka", 2, 50);

        assertThat(tables().text()).contains("| records/s | 100 | 50.0 | - |\n");
    }

    @Test
    void shouldReadTheFiguresAndNotesOfAnEarlierRun() throws IOException {
        add("Thalweg", 1, 100);
        results.note(Note.PROBLEM, "Kafka failed.");
        results.note(Note.PROBLEM, "Kafka failed.");

        Results again = new Results(directory.resolve("results.tsv"));

        assertThat(again.median("Thalweg", SCENARIO, Metric.RECORDS_PER_SECOND)).isEqualTo(100);
        assertThat(again.has("Thalweg", 1, SCENARIO)).isTrue();
        assertThat(again.has("Thalweg", 2, SCENARIO)).isFalse();
        assertThat(again.notes(Note.PROBLEM)).containsExactly("Kafka failed.");
    }

    @Test
    void shouldRejectAFileOfAnotherKind() throws IOException {
        Path page = Files.writeString(directory.resolve("page.md"), "# Performance\n");

        assertThatThrownBy(() -> new Results(page)).hasMessageContaining("page.md is not a results file");
    }

    @Test
    void shouldWriteOneLineOfDataPerFigureAndSystem() throws IOException {
        add("Thalweg", 1, 123_456);
        add("Thalweg", 2, 100_000);
        add("Kafka", 1, 61_728);

        assertThat(tables().data())
                .hasLineCount(3)
                .contains("\trecords/s\tThalweg\t2\t111700\t100000\t123500\n")
                .contains("\trecords/s\tKafka\t1\t61730\t61730\t61730\n");
        assertThat(tables().data().lines().map(line -> line.split("\t", -1).length))
                .containsOnly(8);
    }
}
