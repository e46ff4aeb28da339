package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.copy.TopicShape;
import io.thalweg.metadata.model.InheritedLimits;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ConfigEntry.ConfigSource;

/**
 * The settings of a Kafka topic in Thalweg's terms. They include what the topic inherits from the configuration of its
 * brokers, because the target has other defaults. Pure.
 *
 * @param required the settings that decide which records are kept or accepted; the copy must have them
 * @param optional the others that differ from Kafka's built-in default; the target may not support them
 * @param adjusted an explanation for each setting, as {@code name=value}, that had to be given another value
 */
record KafkaSettings(Map<String, String> required, Map<String, String> optional, Map<String, String> adjusted) {

    private static final String CLEANUP_POLICY = "cleanup.policy";
    private static final String RETENTION_MS = "retention.ms";
    private static final String RETENTION_BYTES = "retention.bytes";
    private static final String MAX_MESSAGE_BYTES = "max.message.bytes";
    private static final String MIN_INSYNC_REPLICAS = "min.insync.replicas";
    private static final String MAX_COMPACTION_LAG_MS = "max.compaction.lag.ms";
    private static final String DELETE_RETENTION_MS = "delete.retention.ms";
    private static final String UNLIMITED = "-1";

    /** Programs write numbers near the largest long for "unlimited". */
    private static final long MIN_UNLIMITED = 1_000_000_000_000_000_000L;

    /** Kafka's defaults, which mean the same as Thalweg's. */
    private static final Map<String, String> REQUIRED_DEFAULTS = Map.of(
            CLEANUP_POLICY,
            "delete",
            RETENTION_MS,
            "604800000",
            RETENTION_BYTES,
            UNLIMITED,
            MAX_MESSAGE_BYTES,
            "1048588",
            DELETE_RETENTION_MS,
            "86400000",
            "min.compaction.lag.ms",
            "0",
            MAX_COMPACTION_LAG_MS,
            UNLIMITED,
            "min.cleanable.dirty.ratio",
            "0.5");

    static KafkaSettings of(Collection<ConfigEntry> entries) {
        var settings = new KafkaSettings(new HashMap<>(), new HashMap<>(), new HashMap<>());
        entries.stream().filter(entry -> entry.value() != null).forEach(settings::add);
        // An empty policy means that Kafka never deletes a record.
        if ("".equals(settings.required.get(CLEANUP_POLICY))) {
            settings.required.remove(CLEANUP_POLICY);
            settings.required.remove(RETENTION_BYTES);
            settings.required.put(RETENTION_MS, UNLIMITED);
        }
        settings.limitBatchSize();
        settings.translateValidation("key");
        settings.translateValidation("value");
        return settings;
    }

    /** With another subject name strategy, the copy would reject the records of every producer. */
    private void translateValidation(String part) {
        String name = part + ".schema.validation";
        String strategy = optional.remove("confluent." + part + ".subject.name.strategy");
        if (!Boolean.parseBoolean(optional.remove("confluent." + name))) {
            return;
        }
        if (strategy == null || strategy.endsWith(".TopicNameStrategy")) {
            optional.put(name, "id");
        } else {
            adjusted.put("confluent." + name + "=true", "is not copied: Thalweg validates only with TopicNameStrategy");
        }
    }

    private void limitBatchSize() {
        String value = required.get(MAX_MESSAGE_BYTES);
        if (value != null && Long.parseLong(value) < 1) {
            required.put(MAX_MESSAGE_BYTES, "1");
            adjusted.put(MAX_MESSAGE_BYTES + "=" + value, "is raised to 1, which also rejects every new record");
        }
    }

    private void add(ConfigEntry entry) {
        String name = entry.name();
        if (REQUIRED_DEFAULTS.containsKey(name)) {
            // By value, because Kafka may report a value that comes from log.retention.hours as a default.
            String value = translate(name, entry.value().strip());
            if (!value.equals(REQUIRED_DEFAULTS.get(name))) {
                required.put(name, value);
                if (InheritedLimits.NAMES.contains(name) && entry.source() != ConfigSource.DYNAMIC_TOPIC_CONFIG) {
                    required.put(TopicDefaults.entryOf(name), value);
                }
            }
        } else if (name.equals(MIN_INSYNC_REPLICAS)) {
            // Kafka's cluster-wide default of 1 is nobody's choice, and Thalweg's default is safer.
            if (entry.source() == ConfigSource.DYNAMIC_TOPIC_CONFIG
                    || !entry.value().equals("1")) {
                required.put(name, entry.value());
            }
        } else if (!entry.isDefault() && !TopicShape.isThrottle(name)) {
            optional.put(name, entry.value());
        }
    }

    private static String translate(String name, String value) {
        return switch (name) {
            case CLEANUP_POLICY -> value.contains("compact") && value.contains("delete") ? "compact,delete" : value;
            case RETENTION_MS, RETENTION_BYTES, MAX_COMPACTION_LAG_MS, DELETE_RETENTION_MS -> {
                long number = Long.parseLong(value);
                yield number < 0 || number >= MIN_UNLIMITED ? UNLIMITED : value;
            }
            default -> value;
        };
    }
}
