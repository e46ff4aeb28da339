package io.thalweg.broker.kafka.admin.config;

import io.thalweg.broker.kafka.admin.config.ConfigKey.ValueType;
import io.thalweg.broker.kafka.admin.config.ShownConfig.Source;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.CompactionConfig;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.planning.TopicPlanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What is told about the settings of topics and brokers: only what is true here. Pure. */
public final class ShownConfigs {

    private static final Map<String, String> DEFAULTS = Map.copyOf(TopicConfig.DEFAULT.everySetting());

    private static final List<ConfigKey> OURS = List.of(
            new ConfigKey(
                    TopicConfig.CLEANUP_POLICY,
                    "log.cleanup.policy",
                    ValueType.LIST,
                    "The cleanup policy: delete, compact, or both."),
            new ConfigKey(
                    CompactionConfig.DELETE_RETENTION_MS,
                    "log.cleaner.delete.retention.ms",
                    ValueType.LONG,
                    "How long a tombstone is retained in a compacted log."),
            new ConfigKey(
                    TopicConfig.DURABILITY,
                    TopicConfig.DURABILITY,
                    ValueType.STRING,
                    "fsync acknowledges a write after it is synced to disk; os acknowledges it before the sync."),
            new ConfigKey(
                    CompactionConfig.MAX_LAG_MS,
                    "log.cleaner.max.compaction.lag.ms",
                    ValueType.LONG,
                    "The age of an uncompacted record at which the log is compacted regardless of its dirty ratio."),
            new ConfigKey(
                    TopicConfig.MAX_MESSAGE_BYTES,
                    "message.max.bytes",
                    ValueType.INT,
                    "The maximum batch size, up to 8 MiB."),
            new ConfigKey(
                    CompactionConfig.MIN_DIRTY_RATIO,
                    "log.cleaner.min.cleanable.ratio",
                    ValueType.DOUBLE,
                    "The uncompacted fraction of a log above which the log is compacted."),
            new ConfigKey(
                    CompactionConfig.MIN_LAG_MS,
                    "log.cleaner.min.compaction.lag.ms",
                    ValueType.LONG,
                    "The minimum age of a record before it can be compacted."),
            new ConfigKey(
                    TopicConfig.MIN_INSYNC_REPLICAS,
                    TopicConfig.MIN_INSYNC_REPLICAS,
                    ValueType.INT,
                    "The minimum number of in-sync replicas required to commit records."),
            new ConfigKey(
                    TopicConfig.RETENTION_BYTES,
                    "log.retention.bytes",
                    ValueType.LONG,
                    "The partition size above which the oldest records are deleted; -1 for no limit."),
            new ConfigKey(
                    TopicConfig.RETENTION_MS,
                    "log.retention.ms",
                    ValueType.LONG,
                    "The age at which records are deleted; -1 for no limit."));

    /** Choices in Kafka that are none here, and that tools look at. */
    private static final List<ShownConfig> FIXED = List.of(
            fixed(
                    "compression.type",
                    "",
                    ValueType.STRING,
                    "producer",
                    "Batches are stored with the producer's compression."),
            fixed(
                    "message.timestamp.type",
                    "log.",
                    ValueType.STRING,
                    "CreateTime",
                    "Records keep the producer's timestamp."),
            fixed(
                    "unclean.leader.election.enable",
                    "",
                    ValueType.BOOLEAN,
                    "false",
                    "An out-of-sync replica is never elected automatically."));

    private ShownConfigs() {}

    private static ShownConfig fixed(String name, String brokerPrefix, ValueType type, String value, String meaning) {
        return ShownConfig.fixed(new ConfigKey(name, brokerPrefix + name, type, meaning), value);
    }

    /**
     * Every setting of a topic. One that has its default value counts as not set, whether it was named or not.
     *
     * @param own in canonical form; those with their default may be missing
     */
    public static List<ShownConfig> ofTopic(Map<String, String> own) {
        List<ShownConfig> shown = new ArrayList<>();
        for (ConfigKey key : OURS) {
            String usual = DEFAULTS.getOrDefault(key.name(), "");
            String value = own.getOrDefault(key.name(), usual);
            shown.add(new ShownConfig(key, value, usual, value.equals(usual) ? Source.DEFAULT : Source.TOPIC, false));
        }
        shown.addAll(FIXED);
        return shown;
    }

    /** Who a broker is, and what new topics get. None of it can be changed through this port. */
    public static List<ShownConfig> ofBroker(ClusterImage image, Broker broker, boolean createsTopics) {
        List<ShownConfig> shown = new ArrayList<>();
        String id = broker.id().toString();
        shown.add(own("broker.id", ValueType.INT, id, "The broker's id."));
        shown.add(own("node.id", ValueType.INT, id, "The broker's id."));
        shown.add(own(
                "broker.rack", ValueType.STRING, broker.rack().isEmpty() ? null : broker.rack(), "The broker's rack."));
        shown.add(own(
                "default.replication.factor",
                ValueType.INT,
                Integer.toString(TopicPlanner.defaultReplicas(image)),
                "The default replication factor: 3, or the number of available brokers if that is lower."));
        shown.add(fixed(
                "num.partitions",
                "",
                ValueType.INT,
                Integer.toString(TopicPlanner.DEFAULT_PARTITIONS),
                "The default number of partitions of a new topic."));
        shown.add(own(
                "auto.create.topics.enable",
                ValueType.BOOLEAN,
                Boolean.toString(createsTopics),
                "Whether a missing topic is created when a client requests it."));
        shown.add(fixed("delete.topic.enable", "", ValueType.BOOLEAN, "true", "Topics can be deleted."));
        shown.add(fixed(
                "auto.leader.rebalance.enable",
                "",
                ValueType.BOOLEAN,
                "true",
                "Leadership returns to the preferred replicas automatically."));
        for (ShownConfig usual : ofTopic(Map.of())) {
            ConfigKey key = usual.key();
            ConfigKey renamed = new ConfigKey(key.brokerName(), key.brokerName(), key.type(), key.meaning());
            shown.add(new ShownConfig(renamed, usual.value(), usual.usual(), Source.DEFAULT, true));
        }
        return shown;
    }

    private static ShownConfig own(String name, ValueType type, @Nullable String value, String meaning) {
        Source source = value == null ? Source.DEFAULT : Source.BROKER;
        return new ShownConfig(new ConfigKey(name, name, type, meaning), value, null, source, true);
    }
}
