package io.thalweg.cli.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.health.QueueHealth;
import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.queue.QueueDescription;
import io.thalweg.client.api.admin.queue.QueueFigures;
import io.thalweg.client.api.admin.queue.QueuePartition;
import io.thalweg.client.api.admin.queue.QueueStatus;
import io.thalweg.client.api.admin.queue.QueueSummary;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class QueueViewTest {
    private static final QueueFigures TROUBLED = new QueueFigures(90, 3, 2, Duration.ofSeconds(65), 1, 4, 5, true);

    @Test
    void shouldNotShowZerosForAPartitionWhoseLeaderIsSilent() {
        var queue = new QueueDescription(
                "mail",
                Map.of("order", "key"),
                Map.of(),
                List.of(),
                List.of(
                        new QueuePartition(new TopicPartition("mails", 0), 7, TROUBLED),
                        new QueuePartition(new TopicPartition("mails", 1), -1, null)));

        assertThat(QueueView.text(queue)).isEqualTo("""
                queue mail
                SETTING  VALUE
                order    key

                TOPIC  PARTITION  START  BACKLOG  IN FLIGHT  SCHEDULED  OLDEST DUE  DEAD LETTERS
                mails          0      7       90          3          2   1 min 5 s             1
                mails          1      -        -          -          -           -             -
                """);
        assertThat(Json.text(QueueView.json(queue))).contains("\"partition\":1,\"startOffset\":null,\"figures\":null");
        assertThat(QueueView.warnings(queue)).contains("mails-1: the leader did not respond");
    }

    @Test
    void shouldBoundTheWarningsOfTheHealthCheck() {
        var queue = new QueueSummary("mail", List.of(), 0, TROUBLED, 0);
        var status = new QueueStatus<>(queue, List.of("It fails."), 3, "two\nlines", null);

        assertThat(QueueHealth.warnings(Collections.nCopies(500, status)))
                .hasSize(11)
                .startsWith("queue mail: It fails. (failed attempts: 3; last Receive: unknown; last error: two lines)");
    }

    @Test
    void shouldWarnOfWhatTheListHasNoColumnFor() {
        assertThat(QueueView.warnings(new QueueSummary("mail", List.of("mails"), 0, TROUBLED, 2)))
                .containsExactly(
                        "queue mail: too many records are unfinished, so later records are not delivered yet",
                        "queue mail: unfinished records removed by retention or a trim: 5",
                        "queue mail: records dropped without a dead letter: 4",
                        "queue mail: the figures omit 2 of its partitions, whose leaders did not respond");
    }
}
