package io.thalweg.cli.mirror.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.harness.MetricsTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class MirrorMetricsTest {
    private long nowMillis = 10_000;
    private final MirrorMetrics metrics = new MirrorMetrics(() -> nowMillis);

    @Test
    void shouldAgeTheLastCutWhileNothingIsReported() {
        assertThat(metrics.page()).contains("cut_age_seconds +Inf\n").doesNotContain("lag_records");

        metrics.cutCompleted(9_000);
        nowMillis += 60_500;

        assertThat(metrics.page()).contains("cut_age_seconds 61.5\n");
    }

    @Test
    void shouldSumAllTopicsAndNameThoseThatLagMost() {
        metrics.lag(LongStream.rangeClosed(1, 200).boxed().collect(Collectors.toMap(lag -> "t" + lag, lag -> lag)));

        assertThat(metrics.page())
                .contains("mirror_lag_records 20100\n", "{topic=\"t101\"} 101\n")
                .doesNotContain("\"t100\"");
    }

    @Test
    void shouldNameTheTopicsThatAreBehind() {
        assertThat(metrics.page()).contains("topics_behind 0\n");

        metrics.behind(Map.of("scratch", "TOPIC_EXISTS"));

        assertThat(metrics.page())
                .contains("topics_behind 1\n", "topic_behind{topic=\"scratch\",reason=\"TOPIC_EXISTS\"} 1\n");
    }

    @Test
    void shouldHaveEveryMetricOfTheAlertsAndTheManual() throws IOException {
        metrics.lag(Map.of("orders", 1L));
        metrics.retryNotes(note -> {});
        metrics.accessFollowed();
        metrics.behind(Map.of("scratch", "TOPIC_EXISTS"));

        MetricsTable.assertCurrent(Path.of("../../docs/operations/metrics.md"), "mirror metrics", metrics.page());
        assertThat(names(metrics.page()))
                .containsAll(namesIn("docs/operations/monitoring.md"))
                .containsAll(namesIn("deploy/monitoring/alerts.yaml"));
    }

    private static Set<String> namesIn(String file) throws IOException {
        return names(Files.readString(Path.of("../..", file)));
    }

    private static Set<String> names(String text) {
        return Pattern.compile("thalweg_mirror_\\w+")
                .matcher(text)
                .results()
                .map(MatchResult::group)
                .collect(Collectors.toSet());
    }
}
