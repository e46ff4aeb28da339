package io.thalweg.cli.mirror.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class KafkaGroupsTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @Test
    void shouldReportOnceWhatTheTargetCannotStore() {
        List<String> notes = new ArrayList<>();
        var groups = new KafkaGroups(notes::add);
        var kafka = new KafkaCluster.Groups(
                Map.of(
                        "verbose",
                        Map.of(ORDERS, new CommittedOffset(7, -1, "x".repeat(4_097))),
                        "n".repeat(250),
                        Map.of(ORDERS, CommittedOffset.of(1)),
                        "elsewhere",
                        Map.of(new TopicPartition("excluded", 0), CommittedOffset.of(1))),
                List.of("queue"),
                List.of("payroll"));

        groups.select(kafka, Set.of(ORDERS));

        assertThat(groups.select(kafka, Set.of(ORDERS)))
                .isEqualTo(Map.of("verbose", Map.of(ORDERS, CommittedOffset.of(7))));
        assertThat(notes).hasSize(3);
        assertThat(String.join("\n", notes))
                .contains("group payroll is not copied", "1 to 249 bytes", "without their metadata");
    }
}
