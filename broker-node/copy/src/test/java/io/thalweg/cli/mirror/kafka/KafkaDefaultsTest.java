package io.thalweg.cli.mirror.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.junit.jupiter.api.Test;

final class KafkaDefaultsTest {
    @Test
    void shouldTakeTheRetentionWithTheSmallestUnit() {
        var hours = new ConfigEntry("log.retention.hours", "720");
        var minutes = new ConfigEntry("log.retention.minutes", "5");

        assertThat(defaults(hours, new ConfigEntry("log.retention.ms", null)))
                .isEqualTo(Map.of("retention.ms", "2592000000"));
        assertThat(defaults(hours, minutes)).isEqualTo(Map.of("retention.ms", "300000"));
        assertThat(defaults(minutes, new ConfigEntry("log.retention.ms", "7"))).isEqualTo(Map.of("retention.ms", "7"));
        assertThat(defaults(new ConfigEntry("log.retention.hours", "-1"))).isEqualTo(Map.of("retention.ms", "-1"));
    }

    @Test
    void shouldFindNoDefaultsInAnUnchangedKafka() {
        assertThat(defaults(
                        new ConfigEntry("log.retention.hours", "168"),
                        new ConfigEntry("message.max.bytes", "1048588"),
                        new ConfigEntry("min.insync.replicas", "1"),
                        new ConfigEntry("compression.type", "producer"),
                        new ConfigEntry("log.cleaner.max.compaction.lag.ms", Long.toString(Long.MAX_VALUE))))
                .isEmpty();
    }

    @Test
    void shouldNameTheDefaultsThatAClusterCannotStore() {
        assertThat(notCopied("1", "3")).isEmpty();
        assertThat(notCopied("12", "3")).singleElement().asString().contains("num.partitions=12");
        assertThat(notCopied("1", "4")).singleElement().asString().contains("default.replication.factor=4");
    }

    private static List<String> notCopied(String partitions, String replicas) {
        return KafkaDefaults.notCopied(new Config(List.of(
                new ConfigEntry("num.partitions", partitions),
                new ConfigEntry("default.replication.factor", replicas))));
    }

    private static Map<String, String> defaults(ConfigEntry... entries) {
        return KafkaDefaults.ofBroker(new Config(List.of(entries))).values();
    }
}
