package io.thalweg.metadata.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.AccessFixture;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.SchemaValidation;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicConfigParse;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class SchemaValidationTest {

    private static final TopicId ID = new TopicId(new UUID(5, 7));
    private static final String ALIAS = "confluent.value.schema.validation";

    @Test
    void shouldTreatAnAliasAsTheSameSetting() {
        TopicConfig on = valid(TopicConfig.parse(Map.of(ALIAS, "true")));

        assertThat(on.schemaValidation()).isEqualTo(new SchemaValidation(false, true));
        assertThat(on.toMap()).containsEntry(SchemaValidation.VALUE, "id").doesNotContainKey(SchemaValidation.KEY);
        assertThat(valid(on.altered(Map.of(ALIAS, "false"), Set.of()))).isEqualTo(TopicConfig.DEFAULT);
        assertThat(valid(on.altered(Map.of(), Set.of(ALIAS)))).isEqualTo(TopicConfig.DEFAULT);
        assertThat(on.altered(Map.of(ALIAS, "true", SchemaValidation.VALUE, "none"), Set.of())
                        .toString())
                .contains("set only one");
    }

    @Test
    void shouldNotValidateTheDeadLettersOfQueues() {
        assertThat(TopicConfig.parse(Map.of(SchemaValidation.KEY, "id", TopicConfig.DEAD_LETTERS, "true"))
                        .toString())
                .contains("Invalid", "must accept any record");
    }

    /** Release 0.3.0 rejects a command with any of these names, so none may enter the log during an upgrade. */
    @ParameterizedTest
    @CsvSource({
        "key.schema.validation, id",
        "confluent.value.schema.validation, true",
        "value.schema.validation, none",
        "confluent.key.schema.validation, false",
        "declared.value.schema.validation, false"
    })
    void shouldRejectTheSettingsBelowTheirLevel(String name, String value) {
        ClusterFixture cluster = AccessFixture.withBrokers(3, FeatureLevel.SCHEMAS - 1);
        Map<String, String> config = Map.of(name, value);

        var replicas = List.of(List.of(new BrokerId(1), new BrokerId(2)));
        assertThat(cluster.reject(new Command.CreateTopic(ID, "t", false, config, replicas)))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
    }

    private static TopicConfig valid(TopicConfigParse parse) {
        return ((TopicConfigParse.Valid) parse).config();
    }
}
