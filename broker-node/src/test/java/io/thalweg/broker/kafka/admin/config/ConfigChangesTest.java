package io.thalweg.broker.kafka.admin.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.metadata.model.InertSettings;
import io.thalweg.metadata.model.RetentionHold;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicDefaults;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigChangesTest {

    private static final Map<String, String> OURS = TopicConfig.DEFAULT.everySetting();

    private final ConfigChanges changes = ConfigChanges.ofNewTopic(TopicDefaults.NONE);

    /** What Terraform and Spring's KafkaAdmin need in order to converge. */
    @ParameterizedTest
    @CsvSource({
        "segment.bytes, 52428800, 3",
        "segment.ms, 604800000, 3",
        "flush.messages, 1, 3",
        "message.timestamp.type, CreateTime, 3",
        "message.timestamp.type, LogAppendTime, 3",
        "message.timestamp.after.max.ms, 9223372036854775807, 3",
        "compression.type, producer, 3",
        "compression.type, zstd, 3",
        "key.schema.validation, none, 3",
        "value.schema.validation, id, 3",
        "confluent.key.schema.validation, false, 3",
        "confluent.value.schema.validation, true, 3",
        "unclean.leader.election.enable, false, 3",
        "leader.replication.throttled.replicas, '', 3",
        "message.format.version, 3.0-IV1, 3",
        "cleanup.policy, delete, 3",
        "cleanup.policy, 'delete,compact', 3",
        "retention.ms, 604800000, 3",
        "retention.ms, 9223372036854775807, 3",
        "delete.retention.ms, 86400000, 3",
        "min.cleanable.dirty.ratio, 1.0, 3",
        "min.insync.replicas, 2, 3",
        "min.insync.replicas, 1, 1",
        "min.insync.replicas, 2, 1"
    })
    void shouldDescribeExactlyWhatWasSetUntilItIsDeleted(String name, String value, int replicas)
            throws RejectedException {
        TopicConfig unset = TopicConfig.DEFAULT.withMinInsyncReplicas(Math.min(2, replicas));
        ConfigChanges setting = new ConfigChanges(unset, replicas);
        setting.set(name, value);
        TopicConfig set = applied(unset, setting);
        ConfigChanges deleting = new ConfigChanges(set, replicas);
        deleting.deleteOthers();

        assertThat(describedAsSet(set, replicas)).isEqualTo(Map.of(name, value));
        assertThat(applied(set, deleting)).isEqualTo(unset);
        assertThat(describedAsSet(unset, replicas)).isEmpty();
    }

    @Test
    void shouldDescribeTheValueInEffectIfTheDeclarationMeansAnother() throws RejectedException {
        ConfigChanges single = new ConfigChanges(TopicConfig.DEFAULT, 1);
        single.set("min.insync.replicas", "2");
        single.set("retention.ms", "7d");

        assertThat(describedAsSet(applied(TopicConfig.DEFAULT, single), 3))
                .isEqualTo(Map.of("min.insync.replicas", "1", "retention.ms", "604800000"));
    }

    @Test
    void shouldRefuseToPromiseFlushesOfATopicThatDoesNotSync() throws RejectedException {
        changes.set("flush.messages", "1");
        changes.set("durability", "os");

        assertThatThrownBy(changes::changed).hasMessageContaining("durability=fsync");
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 9223372036854775807, -1",
        "retention.ms, ' 5000 ', 5000",
        "retention.ms, -5, -5",
        "retention.bytes, 9223372036854775807, -1",
        "retention.bytes, -5, -1",
        "retention.mss, 1, 1"
    })
    void shouldPassOnInOurWords(String name, String value, String ours) throws RejectedException {
        changes.set(name, value);

        assertThat(changes.changed()).containsEntry(name, ours);
    }

    @Test
    void shouldSetBackWhatWasNotNamedButNeedNoMoreReplicasThanThereAre() throws RejectedException {
        Map<String, String> own = Map.of(
                "min.insync.replicas", "1",
                "durability", "os",
                "retention.bytes", "5",
                "compression.type", "lz4",
                "default.compression.type", "lz4");
        ConfigChanges single =
                new ConfigChanges(TopicConfig.parse(own).fold(valid -> valid, invalid -> TopicConfig.DEFAULT), 1);
        single.set("retention.ms", "1000");
        single.delete("segment.ms");

        single.deleteOthers();

        assertThat(single.changed()).isEqualTo(Map.of("retention.ms", "1000", "min.insync.replicas", "1"));
        assertThat(single.reset())
                .containsExactlyInAnyOrder(
                        "durability",
                        "retention.bytes",
                        "key.schema.validation",
                        "value.schema.validation",
                        "backup.enable",
                        "key.index",
                        "errors.deadletterqueue.group.enable");
    }

    @Test
    void shouldRefuseMalformedEdits() throws RejectedException {
        changes.set("retention.ms", "1");

        assertThatThrownBy(() -> changes.delete("retention.ms")).hasMessageContaining("twice");
        assertThatThrownBy(() -> changes.set("retention.bytes", null)).hasMessageContaining("no value");
        assertThatThrownBy(() -> changes.append("durability", "os")).hasMessageContaining("not a list");
    }

    /** A new release of the library may bring settings that nobody has judged yet. */
    @Test
    void shouldKnowEveryTopicSettingOfKafka() throws IllegalAccessException {
        for (Field field : org.apache.kafka.common.config.TopicConfig.class.getFields()) {
            if (field.getName().endsWith("_CONFIG")) {
                assertThat((String) field.get(null))
                        .matches(name -> OURS.containsKey(name) || InertSettings.isOfKafka(name));
            }
        }
    }

    @Test
    void shouldShowAllOurSettingsAndTakeBackWhatItShows() throws RejectedException {
        for (ShownConfig shown : ShownConfigs.ofTopic(Map.of(), 3, false)) {
            changes.set(shown.key().name(), shown.value());
        }

        assertThat(applied(TopicConfig.DEFAULT, changes).everySetting()).isEqualTo(OURS);
        assertThat(changes.changed()).containsAllEntriesOf(OURS).containsKey("segment.ms");
    }

    @Test
    void shouldKeepATopicTieredIfAToolWritesBackWhatItRead() throws RejectedException {
        for (ShownConfig shown : ShownConfigs.ofTopic(Map.of(), 3, true)) {
            changes.set(shown.key().name(), shown.value());
        }

        changes.checkTiering(true);
        assertThat(applied(TopicConfig.DEFAULT, changes).tier()).isEqualTo(TierConfig.DEFAULT);
        assertThatThrownBy(() -> changes.checkTiering(false)).hasMessageContaining("cluster tiering enable");
    }

    @Test
    void shouldNotLetAReconcilingToolEndARetentionHold() throws RejectedException {
        changes.set("retention.ms", Long.toString(RetentionHold.held(60_000)));
        TopicConfig held = applied(TopicConfig.DEFAULT, changes);
        ConfigChanges original = new ConfigChanges(held, 3);
        original.set("retention.ms", "60000");
        ConfigChanges replaced = new ConfigChanges(held, 3);
        replaced.deleteOthers();
        ConfigChanges chosen = new ConfigChanges(held, 3);
        chosen.set("retention.ms", "90000");

        assertThatThrownBy(original::changed).hasMessageContaining("thalweg backup release");
        assertThatThrownBy(replaced::changed).hasMessageContaining("thalweg backup release");
        assertThat(applied(held, chosen).retentionMillis()).isEqualTo(90_000);
    }

    private static TopicConfig applied(TopicConfig before, ConfigChanges changes) throws RejectedException {
        return before.altered(changes.changed(), changes.reset()).fold(config -> config, problem -> {
            throw new AssertionError(problem.message());
        });
    }

    private static Map<String, String> describedAsSet(TopicConfig config, int replicas) {
        return ShownConfigs.ofTopic(config.toMap(), replicas, false).stream()
                .filter(shown -> shown.source() == ShownConfig.Source.TOPIC)
                .collect(Collectors.toMap(shown -> shown.key().name(), shown -> String.valueOf(shown.value())));
    }
}
