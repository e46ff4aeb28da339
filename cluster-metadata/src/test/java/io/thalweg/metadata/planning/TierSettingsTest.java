package io.thalweg.metadata.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.AccessFixture;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.apply.TierFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TierSettingsTest {
    private static final TopicId ID = new TopicId(new UUID(7, 7));

    private ClusterFixture cluster = AccessFixture.withBrokers(3, FeatureLevel.TIERING);

    /** Release 0.3.0 accepts these values, and stores them as written. */
    @ParameterizedTest
    @CsvSource({
        "remote.storage.enable, false, false, 21600000, -1",
        "remote.log.copy.disable, true, false, 21600000, -1",
        "local.retention.ms, -2, true, 21600000, -1",
        "local.retention.ms, -9999999999999999999, true, 21600000, -1",
        "local.retention.ms, 9999999999999999999, true, -1, -1",
        "local.retention.ms, -1, true, -1, -1",
        "local.retention.ms, 0, true, 0, -1",
        "local.retention.bytes, 007, true, 21600000, 7"
    })
    void shouldInterpretTheValuesOfTheLastRelease(String key, String value, boolean uploads, long millis, long bytes) {
        cluster = AccessFixture.withBrokers(3, FeatureLevel.KAFKA_TOPICS);

        create(Map.of(key, value));

        assertThat(topic().config().toMap()).containsEntry(key, value);
        assertThat(topic().config().tier()).isEqualTo(new TierConfig(uploads, millis, bytes));
    }

    @ParameterizedTest
    @CsvSource({
        "remote.storage.enable, TRUE, true",
        "local.retention.ms, 2h, 7200000",
        "local.retention.bytes, 1KiB, 1024"
    })
    void shouldAcceptNewValuesOnlyAtTheLevel(String key, String value, String stored) {
        create(Map.of(key, value));
        assertThat(topic().config().toMap()).containsEntry(key, stored);

        cluster = AccessFixture.withBrokers(3, FeatureLevel.TIERING - 1);
        create(Map.of());
        assertThat(cluster.reject(
                        new Command.AlterTopic(ID, topic().version(), Map.of(key, value), Set.of(), 1, List.of())))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
    }

    @Test
    void shouldWarnWhileTheSettingsHaveNoEffect() {
        assertThat(create(Map.of("local.retention.ms", "1h")))
                .singleElement()
                .asString()
                .contains("tiering enable");
        assertThat(cluster.image().uploadsToTier(topic())).isFalse();

        cluster.accept(TierFixture.ENABLE);
        assertThat(alter("local.retention.ms", "2h")).isEmpty();
        assertThat(cluster.image().uploadsToTier(topic())).isTrue();

        assertThat(alter("cleanup.policy", "compact")).anyMatch(warning -> warning.contains("not tiered"));
        assertThat(cluster.image().uploadsToTier(topic())).isFalse();
    }

    @Test
    void shouldTierATopicThatIsExcludedFromBackupsOnlyOnRequest() {
        cluster = AccessFixture.withBrokers(3, FeatureLevel.BACKUP_EXCLUSION);
        create(Map.of());
        cluster.accept(TierFixture.ENABLE);

        assertThat(alter("backup.enable", "false")).anyMatch(warning -> warning.contains("Uploads to the tier stop"));
        assertThat(cluster.image().uploadsToTier(topic())).isFalse();

        alter("remote.storage.enable", "true");
        assertThat(cluster.image().uploadsToTier(topic())).isTrue();
    }

    @Test
    void shouldNotSuggestTheTotalRetentionForAMisspelledLocalOne() {
        assertThat(plan(Map.of("local.retention", "1h")).toString()).contains("did you mean 'local.retention.ms'");
    }

    private TopicPlan plan(Map<String, String> config) {
        return TopicPlanner.plan(cluster.image(), new TopicRequest("t", 1, 3, config), ID, 1);
    }

    private List<String> create(Map<String, String> config) {
        var planned = (TopicPlan.Planned) plan(config);
        cluster.accept(planned.command());
        return planned.warnings();
    }

    private List<String> alter(String key, String value) {
        var planned = (AlterationPlan.Planned)
                AlterationPlanner.plan(cluster.image(), new AlterationRequest("t", Map.of(key, value), Set.of(), 0), 1);
        cluster.accept(planned.command());
        return planned.warnings();
    }

    private Topic topic() {
        return Objects.requireNonNull(cluster.image().topic(ID));
    }
}
