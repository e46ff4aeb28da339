package io.thalweg.metadata.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.AccessFixture;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.CleanupPolicy;
import io.thalweg.metadata.model.CompactionConfig;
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

final class CompactionSettingsTest {

    private static final TopicId ID = new TopicId(new UUID(7, 7));

    private static Topic topic(ClusterFixture cluster) {
        return Objects.requireNonNull(cluster.image().topic("t"));
    }

    private static Command alteration(ClusterFixture cluster, Map<String, String> changes, String... reset) {
        Topic topic = topic(cluster);
        return new Command.AlterTopic(topic.id(), topic.version(), changes, Set.of(reset), 1, List.of());
    }

    private static List<String> warningsOfChange(ClusterFixture cluster, Map<String, String> changes) {
        var planned = (AlterationPlan.Planned)
                AlterationPlanner.plan(cluster.image(), new AlterationRequest("t", changes, Set.of(), 0), 1);
        cluster.accept(planned.command());
        return planned.warnings();
    }

    /** The software of level 1 refuses each of these, and both must come to the same image. */
    @ParameterizedTest
    @CsvSource({
        "cleanup.policy, compact",
        "cleanup.policy, 'delete,delete'",
        "delete.retention.ms, 86400000",
        "min.compaction.lag.ms, 0",
        "max.compaction.lag.ms, 1h",
        "min.cleanable.dirty.ratio, 0.5"
    })
    void shouldRefuseThemBelowTheLevelEvenWithTheirDefault(String key, String value) {
        ClusterFixture cluster = ClusterFixture.withBrokers(3);
        cluster.createTopic("t", 2, 1, 2, 3);
        Map<String, String> config = Map.of(key, value, "retention.ms", "1h");
        List<List<BrokerId>> placed = List.of(List.of(new BrokerId(1), new BrokerId(2)));

        assertThat(cluster.reject(new Command.CreateTopic(ID, "u", false, config, placed)))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
        assertThat(cluster.reject(alteration(cluster, config))).isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
        assertThat(TopicPlanner.plan(cluster.image(), new TopicRequest("u", 1, 3, config), ID, 1)
                        .toString())
                .contains("log compaction needs feature level 2", "--finalise 2");
    }

    @Test
    void shouldRefuseToResetThemBelowTheLevel() {
        ClusterFixture cluster = ClusterFixture.withBrokers(3);
        cluster.createTopic("t", 2, 1, 2, 3);

        assertThat(cluster.reject(alteration(cluster, Map.of("retention.ms", "1h"), "delete.retention.ms")))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
        cluster.accept(alteration(cluster, Map.of("retention.ms", "1h"), "cleanup.policy"));
    }

    @Test
    void shouldChangeAndResetThemAtTheLevel() {
        ClusterFixture cluster = AccessFixture.withBrokers(3);
        cluster.createTopic("t", 2, 1, 2, 3);

        cluster.accept(alteration(cluster, Map.of("cleanup.policy", "compact", "delete.retention.ms", "1h")));
        cluster.accept(alteration(
                cluster, Map.of("min.compaction.lag.ms", "5s"), "delete.retention.ms", "max.compaction.lag.ms"));

        assertThat(topic(cluster).config().cleanupPolicy()).isEqualTo(CleanupPolicy.COMPACT);
        assertThat(topic(cluster).config().compaction())
                .isEqualTo(new CompactionConfig(86_400_000, 5_000, Long.MAX_VALUE, 0.5));
    }

    @Test
    void shouldWarnOfWhatAPolicyRemovesAndOfSettingsThatItIgnores() {
        ClusterFixture cluster = AccessFixture.withBrokers(3);
        cluster.createTopic("t", 2, 1, 2, 3);

        assertThat(warningsOfChange(cluster, Map.of("delete.retention.ms", "1h")))
                .singleElement()
                .asString()
                .contains("no effect");
        assertThat(warningsOfChange(cluster, Map.of("cleanup.policy", "compact")))
                .singleElement()
                .asString()
                .contains("same key");
        assertThat(warningsOfChange(cluster, Map.of("retention.ms", "1d")))
                .singleElement()
                .asString()
                .contains("cleanup.policy=compact,delete");
        assertThat(warningsOfChange(cluster, Map.of("cleanup.policy", "compact,delete")))
                .singleElement()
                .asString()
                .contains("including the newest record of a key");
    }
}
