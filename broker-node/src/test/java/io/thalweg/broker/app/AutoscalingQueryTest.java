package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The query of the manual's recipe for KEDA. {@link MonitoringIT} evaluates it on the metrics of real brokers. */
final class AutoscalingQueryTest {
    private final Map<String, String> series = new HashMap<>();
    private final Path directory;

    AutoscalingQueryTest(@TempDir Path directory) {
        this.directory = directory;
    }

    @Test
    void shouldSumTheDueJobsInAllTopicsOfOneQueue() throws Exception {
        report(1, "mail", "mails", "500x8", "200x8");
        report(1, "mail", "reminders", "40x8", "0x8");
        report(2, "audit", "mails", "9000x8", "0x8");

        assertResult(directory, series, "mail", "[{labels: '{}', value: 340}]");
    }

    @Test
    void shouldCountATopicOnceWhileTwoCoordinatorsReportIt() throws Exception {
        report(1, "mail", "mails", "500x8", "200x8");
        report(2, "mail", "mails", "_x7 500 500", "_x7 200 200");

        assertResult(directory, series, "mail", "[{labels: '{}', value: 300}]");
    }

    @Test
    void shouldBridgeAFailoverInWhichPartitionsAreMissing() throws Exception {
        report(1, "mail", "mails", "500x6 stale", "0x6 stale");
        report(2, "mail", "mails", "_x8 100", "_x8 0");

        assertResult(directory, series, "mail", "[{labels: '{}', value: 500}]");
    }

    @Test
    void shouldForgetTheBacklogThatAFormerCoordinatorReported() throws Exception {
        report(1, "mail", "mails", "500x2 stale", "0x2 stale");
        report(2, "mail", "mails", "_x3 0x5", "_x3 0x5");

        assertResult(directory, series, "mail", "[{labels: '{}', value: 0}]");
    }

    @Test
    void shouldNotMistakeAnOutageForAnEmptyQueue() throws Exception {
        report(1, "mail", "mails", "500x2 stale", "0x2 stale");

        assertResult(directory, series, "mail", "[]");
    }

    private void report(int broker, String group, String topic, String backlog, String scheduled) {
        String labels = "{job=\"thalweg\",instance=\"%d\",group=\"%s\",topic=\"%s\"}".formatted(broker, group, topic);
        series.put("thalweg_queue_backlog_records" + labels, backlog);
        series.put("thalweg_queue_scheduled_records" + labels, scheduled);
    }

    /** Evaluates the query at the ninth scrape. The values of the series and the samples are in promtool's notation. */
    static void assertResult(Path directory, Map<String, String> series, String group, String samples)
            throws IOException, InterruptedException {
        String query = AlertRulesTest.find("query: \\|([^`]+)", Path.of("../docs/queues.md"))
                .get(0)
                .replace("mail", group)
                .replace('\n', ' ');
        String input = series.entrySet().stream()
                .map(each -> "{series: '%s', values: '%s'}".formatted(each.getKey(), each.getValue()))
                .collect(Collectors.joining(", "));
        Path file = Files.writeString(directory.resolve("autoscaling.yaml"), """
                tests:
                  - interval: 15s
                    input_series: [%s]
                    promql_expr_test: [{expr: '%s', eval_time: 2m, exp_samples: %s}]
                """.formatted(input, query, samples));

        Promtool.Result result = Promtool.run("", "test", "rules", file.toString());

        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
