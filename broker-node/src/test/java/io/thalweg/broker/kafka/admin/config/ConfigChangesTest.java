package io.thalweg.broker.kafka.admin.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.metadata.model.TopicConfig;
import java.lang.reflect.Field;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ConfigChangesTest {

    private static final Map<String, String> OURS = TopicConfig.DEFAULT.everySetting();

    private final ConfigChanges changes = ConfigChanges.ofNewTopic();

    @ParameterizedTest
    @CsvSource({
        "segment.bytes, 52428800",
        "segment.ms, 600000",
        "flush.messages, 1",
        "message.timestamp.type, CreateTime",
        "message.timestamp.after.max.ms, 9223372036854775807",
        "compression.type, producer",
        "unclean.leader.election.enable, FALSE",
        "leader.replication.throttled.replicas, ''",
        "message.format.version, 3.0-IV1"
    })
    void shouldTakeAndForgetWhatChangesNothingHere(String name, String value) throws RejectedException {
        changes.set(name, value);

        assertThat(changes.changed()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "segment.bytes, big, whole number",
        "message.timestamp.type, LogAppendTime, only CreateTime",
        "message.timestamp.after.max.ms, 3600000, do not validate",
        "compression.type, zstd, in the producer",
        "unclean.leader.election.enable, true, partition recover",
        "remote.storage.enable, true, tiered storage is not supported",
        "follower.replication.throttled.replicas, 0:1, --throttle",
        "max.decompressed.message.bytes, 1000000, max.message.bytes"
    })
    void shouldRefuseWhatWouldNotHappen(String name, String value, String why) throws RejectedException {
        changes.set(name, value);

        assertThatThrownBy(changes::changed).hasMessageContainingAll(name, value, why);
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

        assertThat(changes.changed()).isEqualTo(Map.of(name, ours));
    }

    @Test
    void shouldSetBackWhatWasNotNamedButNeedNoMoreReplicasThanThereAre() throws RejectedException {
        ConfigChanges single = new ConfigChanges(TopicConfig.DEFAULT.withMinInsyncReplicas(1), 1);
        single.set("retention.ms", "1000");
        single.delete("segment.ms");

        single.deleteOthers();

        assertThat(single.changed()).isEqualTo(Map.of("retention.ms", "1000", "min.insync.replicas", "1"));
        assertThat(single.reset())
                .containsExactlyInAnyOrder("durability", "cleanup.policy", "retention.bytes", "max.message.bytes");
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
                        .matches(name -> OURS.containsKey(name) || KafkaOnlyConfigs.has(name));
            }
        }
    }

    @Test
    void shouldShowAllOurSettingsAndTakeBackWhatItShows() throws RejectedException {
        for (ShownConfig shown : ShownConfigs.ofTopic(Map.of())) {
            changes.set(shown.key().name(), shown.value());
        }

        assertThat(changes.changed()).isEqualTo(OURS);
    }
}
