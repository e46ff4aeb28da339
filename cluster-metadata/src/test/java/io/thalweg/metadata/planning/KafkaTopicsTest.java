package io.thalweg.metadata.planning;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.AccessFixture;
import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.TopicNames;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The names and settings of {@link FeatureLevel#KAFKA_TOPICS}. */
final class KafkaTopicsTest {

    private static final TopicId ID = new TopicId(new UUID(7, 7));
    private static final List<List<BrokerId>> PLACED = List.of(List.of(new BrokerId(1), new BrokerId(2)));

    private final ClusterFixture before = AccessFixture.withBrokers(3, FeatureLevel.KAFKA_TOPICS - 1);
    private final ClusterFixture cluster = AccessFixture.withBrokers(3, FeatureLevel.KAFKA_TOPICS);

    @Test
    void shouldCreateAnOrdinaryTopicWithTwoUnderscoresOnlyAtTheLevel() {
        String name = "__debezium-heartbeat.shop";

        cluster.accept(((TopicPlan.Planned) plan(cluster, name, Map.of())).command());

        assertThat(topic(cluster, name).internal()).isFalse();
        assertThat(plan(before, name, Map.of()).toString()).contains("INVALID_NAME", "--finalise 3");
        assertThat(before.reject(new Command.CreateTopic(ID, name, false, Map.of(), PLACED)))
                .isEqualTo(RejectionReason.INVALID_NAME);
    }

    @ParameterizedTest
    @ValueSource(strings = {TopicPlanner.COORDINATOR_TOPIC, "__consumer_offsets", "__transaction_state", "__thalweg.x"})
    void shouldKeepReservedNamesFromClients(String name) {
        assertThat(TopicNames.isReserved(name)).isTrue();
        assertThat(plan(cluster, name, Map.of()).toString()).contains("INVALID_NAME", "reserved");
        assertThat(cluster.reject(new Command.CreateTopic(ID, name, false, Map.of(), PLACED)))
                .isEqualTo(RejectionReason.INVALID_NAME);
    }

    /** The software of level 2 refuses each of these commands, and both must come to the same image. */
    @ParameterizedTest
    @CsvSource({
        "segment.ms, 600000",
        "compression.type, producer",
        "message.timestamp.type, CreateTime",
        "errors.deadletterqueue.group.enable, false",
        "declared.retention.ms, 604800000"
    })
    void shouldRejectSettingsWithoutEffectBelowTheLevel(String key, String value) {
        Map<String, String> config = Map.of(key, value);
        assertThat(before.reject(new Command.CreateTopic(ID, "t", false, config, PLACED)))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);

        before.accept(((TopicPlan.Planned) plan(before, "t", Map.of())).command());

        Topic topic = topic(before, "t");
        assertThat(topic.config()).isEqualTo(TopicConfig.DEFAULT);
        assertThat(before.reject(new Command.AlterTopic(ID, topic.version(), Map.of(), Set.of(key), 1, List.of())))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
    }

    @ParameterizedTest
    @CsvSource({
        "compression.type, lz4, --finalise 3",
        "message.timestamp.type, LogAppendTime, --finalise 3",
        "errors.deadletterqueue.group.enable, true, --finalise 3",
        "max.message.bytes, 9MiB, --finalise 3",
        "remote.storage.enable, true, --finalise 4"
    })
    void shouldNotDropOtherSettingsBelowTheLevel(String key, String value, String why) {
        assertThat(plan(before, "t", Map.of(key, value)).toString()).contains("Refused", key, why);
    }

    @Test
    void shouldStoreSettingsWithoutEffectAndSaySo() {
        var planned = (TopicPlan.Planned) plan(cluster, "t", Map.of("segment.ms", "600000", "preallocate", "TRUE"));
        cluster.accept(planned.command());

        assertThat(planned.warnings()).singleElement().asString().contains("no effect", "preallocate, segment.ms");
        assertThat(alter(cluster, Map.of("flush.ms", "5"), Set.of("segment.ms", "segment.bytes")))
                .singleElement()
                .asString()
                .contains("no effect", "flush.ms");
        TopicConfig config = topic(cluster, "t").config();
        assertThat(config.inert()).isEqualTo(Map.of("preallocate", "true", "flush.ms", "5"));
        assertThat(config.toMap()).containsAllEntriesOf(config.inert());
    }

    @Test
    void shouldDropADeclarationWithItsValue() {
        Map<String, String> declared = Map.of(
                "declared.retention.ms", "604800000", "declared.durability", "fsync", "declared.retention.bytes", "-1");
        cluster.accept(((TopicPlan.Planned) plan(cluster, "t", declared)).command());

        alter(cluster, Map.of("retention.ms", "1d"), Set.of("durability"));

        assertThat(topic(cluster, "t").config().inert()).containsOnlyKeys("declared.retention.bytes");
    }

    private static TopicPlan plan(ClusterFixture cluster, String name, Map<String, String> config) {
        return TopicPlanner.plan(cluster.image(), new TopicRequest(name, 1, 3, config), ID, 1);
    }

    private static List<String> alter(ClusterFixture cluster, Map<String, String> config, Set<String> reset) {
        var planned = (AlterationPlan.Planned)
                AlterationPlanner.plan(cluster.image(), new AlterationRequest("t", config, reset, 0), 1);
        cluster.accept(planned.command());
        return planned.warnings();
    }

    private static Topic topic(ClusterFixture cluster, String name) {
        return Objects.requireNonNull(cluster.image().topic(name));
    }
}
