package io.thalweg.cli.mirror.kafka;

import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.jspecify.annotations.Nullable;

/** Translates the defaults of Kafka's topics. Pure. */
final class KafkaDefaults {
    private KafkaDefaults() {}

    /** Returns the defaults in a broker's configuration that differ from Kafka's built-in ones. */
    static TopicDefaults ofBroker(Config broker) {
        List<ConfigEntry> entries = new ArrayList<>();
        for (String name : TopicDefaults.NAMES) {
            String value = name.equals(TopicConfig.RETENTION_MS)
                    ? retentionMillis(broker)
                    : value(broker, TopicDefaults.brokerName(name));
            entries.add(new ConfigEntry(name, value));
        }
        return of(entries);
    }

    /** Returns a note for each default of the broker that a cluster cannot store, and that new topics would miss. */
    static List<String> notCopied(Config broker) {
        List<String> notes = new ArrayList<>();
        String partitions = value(broker, "num.partitions");
        if (partitions != null && !partitions.equals("1")) {
            notes.add("Kafka's num.partitions=" + partitions
                    + " is not copied; set it in the configuration file of the target's brokers");
        }
        String replicas = value(broker, "default.replication.factor");
        if (replicas != null && Integer.parseInt(replicas) > 3) {
            notes.add("Kafka's default.replication.factor=" + replicas
                    + " is not copied; a new topic gets at most 3 replicas, unless its creation asks for more");
        }
        return notes;
    }

    /** Returns the defaults among topic settings that differ from Kafka's built-in ones. */
    static TopicDefaults of(Collection<ConfigEntry> entries) {
        KafkaSettings settings = KafkaSettings.of(entries);
        Map<String, String> values = new HashMap<>(settings.optional());
        values.putAll(settings.required());
        return supported(values);
    }

    /** As in Kafka, the key with the smallest unit takes precedence. */
    private static @Nullable String retentionMillis(Config broker) {
        String millis = value(broker, "log.retention.ms");
        if (millis != null) {
            return millis;
        }
        String minutes = value(broker, "log.retention.minutes");
        if (minutes != null) {
            return Long.toString(TimeUnit.MINUTES.toMillis(Long.parseLong(minutes)));
        }
        String hours = value(broker, "log.retention.hours");
        return hours == null ? null : Long.toString(TimeUnit.HOURS.toMillis(Long.parseLong(hours)));
    }

    private static @Nullable String value(Config broker, String key) {
        ConfigEntry entry = broker.get(key);
        return entry == null ? null : entry.value();
    }

    /** Returns the settings of a copy, with the values that the Kafka topic inherits as the copy's defaults. */
    static Map<String, String> withInherited(Map<String, String> settings, Collection<ConfigEntry> ofTopic) {
        Map<String, String> inherited = new HashMap<>(settings);
        inherited.keySet().retainAll(TopicDefaults.NAMES);
        ofTopic.stream().filter(entry -> !isInherited(entry)).forEach(entry -> inherited.remove(entry.name()));
        return supported(inherited).addedTo(settings);
    }

    static boolean isInherited(ConfigEntry ofTopic) {
        return TopicDefaults.NAMES.contains(ofTopic.name())
                && ofTopic.source() != ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG;
    }

    /** The topics report a value that Thalweg does not support. */
    private static TopicDefaults supported(Map<String, String> values) {
        Map<String, String> valid = new HashMap<>();
        values.forEach((name, text) -> valid.compute(
                name,
                (unused, none) -> TopicConfig.parse(Map.of(name, text))
                        .fold(config -> config.everySetting(), problem -> Map.<String, String>of())
                        .get(name)));
        return new TopicDefaults(valid).withoutBuiltIn();
    }
}
