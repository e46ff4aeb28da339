package io.thalweg.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.terminal.CommandFailure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class Level2SettingsTest {
    private final List<String> notes = new ArrayList<>();
    private final Level2Settings settings = new Level2Settings(notes::add);

    @Test
    void shouldLeaveOutWhatTheTargetRejectsAndReportItOnce() {
        TopicShape topic = topic(Map.of(
                "segment.ms", "60000",
                "compression.type", "zstd",
                "max.message.bytes", "10485760",
                "retention.ms", "-1"));

        assertThat(settings.reduce(topic))
                .isEqualTo(topic(Map.of("max.message.bytes", "8388608", "retention.ms", "-1")));
        settings.reduce(topic);

        assertThat(notes)
                .satisfiesExactly(
                        note -> assertThat(note).contains("topic orders", "compression.type=zstd is not copied"),
                        note -> assertThat(note).contains("max.message.bytes=10485760 is lowered"),
                        note -> assertThat(note).contains("segment.ms=60000 is not copied"));
    }

    @Test
    void shouldLowerOnlyASizeLimitThatLevel5Rejects() {
        TopicShape largest = topic(Map.of("max.message.bytes", "15728640"));

        assertThat(settings.withSizeLimit(largest)).isEqualTo(largest);
        assertThat(notes).isEmpty();
        assertThat(settings.withSizeLimit(topic(Map.of("max.message.bytes", "16000000"))))
                .isEqualTo(largest);
        assertThat(settings.withSizeLimit(topic(Map.of("max.message.bytes", "10485760", "cleanup.policy", "compact"))))
                .isEqualTo(topic(Map.of("max.message.bytes", "8388608", "cleanup.policy", "compact")));
        assertThat(notes).hasSize(2).allMatch(note -> note.contains("is lowered") && note.contains("level 6"));
    }

    @Test
    void shouldLeaveOutTheKeyIndexWithAnyValueAndReportALostIndexOnce() {
        TopicShape plain = topic(Map.of("retention.ms", "-1"));
        assertThat(settings.withoutKeyIndex(topic(Map.of("retention.ms", "-1", "key.index", "false"))))
                .isEqualTo(plain);
        assertThat(notes).isEmpty();

        TopicShape indexed = topic(Map.of("retention.ms", "-1", "key.index", "true"));
        assertThat(settings.withoutKeyIndex(indexed)).isEqualTo(plain);
        settings.withoutKeyIndex(indexed);
        assertThat(notes).singleElement().asString().contains("key.index=true is not copied", "level 6");
    }

    @Test
    void shouldKeepEverySettingOfLevel2() {
        TopicShape topic = topic(Map.of(
                "retention.ms", "1",
                "retention.bytes", "2",
                "min.insync.replicas", "3",
                "cleanup.policy", "compact",
                "max.message.bytes", "8388608",
                "durability", "os",
                "delete.retention.ms", "4",
                "min.compaction.lag.ms", "5",
                "max.compaction.lag.ms", "6",
                "min.cleanable.dirty.ratio", "0.7"));

        assertThat(settings.reduce(topic)).isEqualTo(topic);
        assertThat(notes).isEmpty();
    }

    @Test
    void shouldRejectATopicWhoseRecordsTheTargetCannotStore() {
        assertThatThrownBy(() -> settings.reduce(topic(Map.of("message.timestamp.type", "LogAppendTime"))))
                .isInstanceOfSatisfying(
                        CommandFailure.class, e -> assertThat(e.reason()).isEqualTo("FEATURE_LEVEL_UNSUPPORTED"));
    }

    @Test
    void shouldLeaveOutOnlyTheRequestForTieringAtLevel3() {
        TopicShape local = topic(Map.of("remote.storage.enable", "false"));
        TopicShape tiered = topic(Map.of("remote.storage.enable", "true", "local.retention.ms", "5"));

        assertThat(settings.withoutTiering(local)).isEqualTo(local);
        assertThat(settings.withoutTiering(tiered)).isEqualTo(topic(Map.of("local.retention.ms", "5")));
        assertThat(notes).singleElement().asString().contains("remote.storage.enable=true is not copied");
    }

    @Test
    void shouldLeaveOutSchemaValidationAtLevel3() {
        assertThat(settings.withoutTiering(topic(Map.of("value.schema.validation", "id"))))
                .isEqualTo(topic(Map.of()));
        assertThat(notes).singleElement().asString().contains("value.schema.validation=id is not copied");
    }

    private static TopicShape topic(Map<String, String> config) {
        return new TopicShape("orders", new UUID(1, 2), 3, 2, config);
    }
}
