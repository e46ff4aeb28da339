package io.thalweg.compatibility.differential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

final class DifferencesTest {
    private static final String STEP = "Metadata v7 | by name";
    private static final String LISTED = "Metadata v# | * | topic.epoch: 0 -> #";

    private final Differences differences =
            new Differences(yaml("[{reason: a reason, differences: ['" + LISTED + "']}]"));

    @Test
    void shouldReportEveryDifferenceThatIsNotListed() {
        JsonNode kafka = yaml("{topic: {epoch: 0, leader: 1}, broker: {}}");
        JsonNode thalweg = yaml("{topic: {epoch: -1, leader: 1, rack: a}}");

        assertThat(differences.unintended(STEP, kafka, thalweg))
                .containsExactly(
                        STEP + " | topic.epoch: 0 -> -1",
                        STEP + " | topic.rack: absent -> a",
                        STEP + " | broker: present -> absent");
    }

    @Test
    void shouldReportAListedDifferenceUntilItOccurs() {
        JsonNode kafka = yaml("{topic: {epoch: 0}}");

        assertThat(differences.unintended(STEP, kafka, kafka)).isEmpty();
        assertThat(differences.disappeared()).containsExactly(LISTED);

        assertThat(differences.unintended(STEP, kafka, yaml("{topic: {epoch: 12}}")))
                .isEmpty();
        assertThat(differences.disappeared()).isEmpty();
    }

    @Test
    void shouldRequireAReason() {
        assertThatThrownBy(() -> new Differences(yaml("[{differences: [x]}]"))).hasMessageContaining("needs a reason");
    }

    private static JsonNode yaml(String text) {
        return YAMLMapper.shared().readTree(text);
    }
}
