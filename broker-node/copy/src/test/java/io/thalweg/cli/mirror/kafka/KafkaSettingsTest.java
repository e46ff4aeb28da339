package io.thalweg.cli.mirror.kafka;

import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DEFAULT_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
import static org.apache.kafka.clients.admin.ConfigEntry.ConfigSource.STATIC_BROKER_CONFIG;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.mirror.staging.RetentionGuard;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.api.Test;

final class KafkaSettingsTest {
    private static final String MAX_LONG = Long.toString(Long.MAX_VALUE);

    @Test
    void shouldLeaveDefaultsOut() {
        KafkaSettings settings = of(
                entry("retention.ms", "604800000", DEFAULT_CONFIG),
                entry("max.compaction.lag.ms", MAX_LONG, DEFAULT_CONFIG),
                entry("max.message.bytes", "1048588", DEFAULT_CONFIG),
                entry("segment.bytes", "1073741824", DEFAULT_CONFIG),
                entry("min.insync.replicas", "1", DYNAMIC_DEFAULT_BROKER_CONFIG));

        assertThat(settings).isEqualTo(new KafkaSettings(Map.of(), Map.of(), Map.of()));
    }

    @Test
    void shouldCopyWhatATopicInheritsFromItsBrokers() {
        KafkaSettings settings = of(
                entry("retention.ms", "2592000000", DEFAULT_CONFIG),
                entry("min.insync.replicas", "3", STATIC_BROKER_CONFIG),
                entry("compression.type", "zstd", STATIC_BROKER_CONFIG));

        assertThat(settings.required())
                .isEqualTo(Map.of(
                        "retention.ms",
                        "2592000000",
                        "default.retention.ms",
                        "2592000000",
                        "min.insync.replicas",
                        "3"));
        assertThat(settings.optional()).isEqualTo(Map.of("compression.type", "zstd"));
    }

    @Test
    void shouldTranslateValuesAndKeepALargeSizeLimit() {
        KafkaSettings settings = of(
                entry("retention.ms", MAX_LONG, DYNAMIC_TOPIC_CONFIG),
                entry("cleanup.policy", "delete,compact", DYNAMIC_TOPIC_CONFIG),
                entry("min.insync.replicas", "1", DYNAMIC_TOPIC_CONFIG),
                entry("max.message.bytes", "20000000", DYNAMIC_TOPIC_CONFIG));

        assertThat(settings.required())
                .containsEntry("retention.ms", "-1")
                .containsEntry("cleanup.policy", "compact,delete")
                .containsEntry("min.insync.replicas", "1")
                .containsEntry("max.message.bytes", "20000000");
        assertThat(settings.adjusted()).isEmpty();
        assertThat(of(entry("max.message.bytes", "20000000", STATIC_BROKER_CONFIG))
                        .required())
                .containsEntry("max.message.bytes", "20000000");
    }

    @Test
    void shouldNeverDeleteFromATopicWithoutACleanupPolicy() {
        KafkaSettings settings = of(
                entry("cleanup.policy", "", DYNAMIC_TOPIC_CONFIG),
                entry("retention.bytes", "1000", DYNAMIC_TOPIC_CONFIG),
                entry("retention.ms", "1000", DYNAMIC_TOPIC_CONFIG));

        assertThat(settings.required()).isEqualTo(Map.of("retention.ms", "-1"));
    }

    @Test
    void shouldNotCopyTheThrottledReplicasOfTheSource() {
        assertThat(of(entry("leader.replication.throttled.replicas", "0:1", DYNAMIC_TOPIC_CONFIG))
                        .optional())
                .isEmpty();
    }

    @Test
    void shouldCopySchemaValidationOnlyForSubjectsThatAreNamedAfterTheTopic() {
        KafkaSettings settings = of(
                entry("confluent.key.schema.validation", "true", DYNAMIC_TOPIC_CONFIG),
                entry("confluent.value.schema.validation", "true", DYNAMIC_TOPIC_CONFIG),
                entry("confluent.value.subject.name.strategy", "subject.RecordNameStrategy", DYNAMIC_TOPIC_CONFIG));

        assertThat(settings.optional()).isEqualTo(Map.of("key.schema.validation", "id"));
        assertThat(settings.adjusted()).containsOnlyKeys("confluent.value.schema.validation=true");
    }

    private static KafkaSettings of(ConfigEntry... entries) {
        return KafkaSettings.of(List.of(entries));
    }

    private static ConfigEntry entry(String name, String value, ConfigEntry.ConfigSource source) {
        return new ConfigEntry(name, value, source, false, false, List.of(), ConfigEntry.ConfigType.STRING, "");
    }

    @Test
    void shouldKeepAClosedTopicClosed() {
        KafkaSettings settings = KafkaSettings.of(List.of(new ConfigEntry("max.message.bytes", "0")));

        assertThat(settings.required()).containsEntry("max.message.bytes", "1");
        assertThat(settings.adjusted()).containsKey("max.message.bytes=0");
    }

    @Test
    void shouldFindTheSettingsThatCouldEmptyACopy() {
        var keeping = Map.of("cleanup.policy", "compact", "retention.ms", "-1");
        var emptying = Map.of("retention.bytes", "1");

        assertThat(RetentionGuard.keepingLess(emptying, keeping))
                .isEqualTo(Map.of("cleanup.policy", "delete", "retention.ms", "604800000", "retention.bytes", "1"));
        assertThat(RetentionGuard.keepingLess(keeping, emptying)).isEqualTo(Map.of("cleanup.policy", "compact"));
        assertThat(RetentionGuard.keepingLess(Map.of("retention.ms", "-1"), emptying))
                .isEmpty();
    }
}
