package io.thalweg.metadata.model;

import io.thalweg.metadata.model.InertSettings.KafkaType;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The catalog of topic settings. Parsing, the stored form, the feature level check and Kafka's {@code DescribeConfigs}
 * follow from it. To add a setting, add a row here and a component to {@link TopicConfig}.
 *
 * @param brokerName the name of the setting's default in a Kafka broker
 * @param level the feature level that introduced the setting
 */
public record TopicSetting<T>(
        String name,
        String brokerName,
        int level,
        SettingSyntax<T> syntax,
        T defaultValue,
        Function<TopicConfig, T> value,
        String description) {
    private static final Map<String, TopicSetting<?>> BY_NAME = new LinkedHashMap<>();

    static final TopicSetting<CleanupPolicy> CLEANUP_POLICY = add(new TopicSetting<>(
            TopicConfig.CLEANUP_POLICY,
            "log.cleanup.policy",
            1,
            SettingSyntax.POLICY,
            CleanupPolicy.DELETE,
            TopicConfig::cleanupPolicy,
            "The cleanup policy: delete, compact, or both."));
    static final TopicSetting<Long> DELETE_RETENTION_MS = add(new TopicSetting<>(
            CompactionConfig.DELETE_RETENTION_MS,
            "log.cleaner.delete.retention.ms",
            FeatureLevel.COMPACTION,
            SettingSyntax.AGE,
            CompactionConfig.DEFAULT.deleteRetentionMillis(),
            config -> config.compaction().deleteRetentionMillis(),
            "How long a tombstone is retained in a compacted log."));
    static final TopicSetting<Durability> DURABILITY = add(new TopicSetting<>(
            TopicConfig.DURABILITY,
            TopicConfig.DURABILITY,
            1,
            SettingSyntax.DURABILITY,
            Durability.FSYNC,
            TopicConfig::durability,
            "fsync acknowledges a write after it is synced to disk; os acknowledges it before the sync."));
    static final TopicSetting<Long> MAX_LAG_MS = add(new TopicSetting<>(
            CompactionConfig.MAX_LAG_MS,
            "log.cleaner.max.compaction.lag.ms",
            FeatureLevel.COMPACTION,
            SettingSyntax.AGE,
            CompactionConfig.DEFAULT.maxLagMillis(),
            config -> config.compaction().maxLagMillis(),
            "The age of an uncompacted record at which the log is compacted regardless of its dirty ratio."));
    static final TopicSetting<Integer> MAX_MESSAGE_BYTES = add(new TopicSetting<>(
            TopicConfig.MAX_MESSAGE_BYTES,
            "message.max.bytes",
            1,
            SettingSyntax.positive(Quantity.Unit.BYTES, Integer.MAX_VALUE),
            1 << 20,
            TopicConfig::declaredMessageBytes,
            "The maximum batch size. At most 16000000 bytes take effect, and 8 MiB in a compacted topic."));
    static final TopicSetting<Double> MIN_DIRTY_RATIO = add(new TopicSetting<>(
            CompactionConfig.MIN_DIRTY_RATIO,
            "log.cleaner.min.cleanable.ratio",
            FeatureLevel.COMPACTION,
            SettingSyntax.RATIO,
            CompactionConfig.DEFAULT.minDirtyRatio(),
            config -> config.compaction().minDirtyRatio(),
            "The uncompacted fraction of a log above which the log is compacted."));
    static final TopicSetting<Long> MIN_LAG_MS = add(new TopicSetting<>(
            CompactionConfig.MIN_LAG_MS,
            "log.cleaner.min.compaction.lag.ms",
            FeatureLevel.COMPACTION,
            SettingSyntax.AGE,
            CompactionConfig.DEFAULT.minLagMillis(),
            config -> config.compaction().minLagMillis(),
            "The minimum age of a record before it can be compacted."));
    static final TopicSetting<Integer> MIN_INSYNC_REPLICAS = add(new TopicSetting<>(
            TopicConfig.MIN_INSYNC_REPLICAS,
            TopicConfig.MIN_INSYNC_REPLICAS,
            1,
            SettingSyntax.positive(Quantity.Unit.COUNT, Short.MAX_VALUE),
            2,
            TopicConfig::minInsyncReplicas,
            "The minimum number of in-sync replicas required to commit records."));
    static final TopicSetting<Long> RETENTION_BYTES = add(new TopicSetting<>(
            TopicConfig.RETENTION_BYTES,
            "log.retention.bytes",
            1,
            SettingSyntax.limit(Quantity.Unit.BYTES),
            -1L,
            TopicConfig::retentionBytes,
            "The partition size above which the oldest records are deleted; -1 for no limit."));
    static final TopicSetting<Long> RETENTION_MS = add(new TopicSetting<>(
            TopicConfig.RETENTION_MS,
            "log.retention.ms",
            1,
            SettingSyntax.limit(Quantity.Unit.MILLIS),
            7L * 24 * 60 * 60 * 1000,
            TopicConfig::retentionMillis,
            "The age at which records are deleted; -1 for no limit."));
    static final TopicSetting<TopicCompression> COMPRESSION_TYPE = add(new TopicSetting<>(
            TopicConfig.COMPRESSION_TYPE,
            TopicConfig.COMPRESSION_TYPE,
            FeatureLevel.KAFKA_TOPICS,
            SettingSyntax.choice(KafkaType.STRING, List.of(TopicCompression.values()), TopicCompression::text),
            TopicCompression.PRODUCER,
            TopicConfig::compression,
            "The codec with which batches are stored; producer keeps the codec of each batch."));
    static final TopicSetting<TimestampType> TIMESTAMP_TYPE = add(new TopicSetting<>(
            TopicConfig.TIMESTAMP_TYPE,
            "log.message.timestamp.type",
            FeatureLevel.KAFKA_TOPICS,
            SettingSyntax.choice(KafkaType.STRING, List.of(TimestampType.values()), TimestampType::text),
            TimestampType.CREATE_TIME,
            TopicConfig::timestampType,
            "CreateTime keeps the producer's timestamps; LogAppendTime replaces them with the leader's time."));
    static final TopicSetting<Boolean> DEAD_LETTERS = add(new TopicSetting<>(
            TopicConfig.DEAD_LETTERS,
            TopicConfig.DEAD_LETTERS,
            FeatureLevel.KAFKA_TOPICS,
            SettingSyntax.BOOLEAN,
            false,
            TopicConfig::acceptsDeadLetters,
            "Whether share groups may write their dead letters to the topic."));

    static final TopicSetting<Boolean> KEY_VALIDATION = add(new TopicSetting<>(
            SchemaValidation.KEY,
            SchemaValidation.KEY,
            FeatureLevel.SCHEMAS,
            SchemaValidation.SYNTAX,
            false,
            config -> config.schemaValidation().keys(),
            "id rejects a key without a schema id of the subject TOPIC-key; none accepts any key."));

    static final TopicSetting<Boolean> VALUE_VALIDATION = add(new TopicSetting<>(
            SchemaValidation.VALUE,
            SchemaValidation.VALUE,
            FeatureLevel.SCHEMAS,
            SchemaValidation.SYNTAX,
            false,
            config -> config.schemaValidation().values(),
            "id rejects a value without a schema id of the subject TOPIC-value; none accepts any value."));

    static final TopicSetting<Boolean> BACKUP_ENABLE = add(new TopicSetting<>(
            TopicConfig.BACKUP_ENABLE,
            TopicConfig.BACKUP_ENABLE,
            FeatureLevel.BACKUP_EXCLUSION,
            SettingSyntax.BOOLEAN,
            true,
            TopicConfig::backedUp,
            "false excludes the topic from new backups and, unless remote.storage.enable is set, from tiering."));

    static final TopicSetting<Boolean> KEY_INDEX = add(new TopicSetting<>(
            TopicConfig.KEY_INDEX,
            TopicConfig.KEY_INDEX,
            FeatureLevel.KEY_INDEX,
            SettingSyntax.BOOLEAN,
            false,
            TopicConfig::keyIndex,
            "true allows reads and conditional appends by key. The topic is not tiered, and cannot get partitions."));

    static final TopicSetting<Boolean> KEY_ORDER = add(new TopicSetting<>(
            TopicConfig.KEY_ORDER,
            TopicConfig.KEY_ORDER,
            FeatureLevel.KEY_ORDER,
            SettingSyntax.choice(KafkaType.STRING, List.of(true, false), kept -> kept ? "preserve" : "none"),
            true,
            TopicConfig::keyOrder,
            "preserve lets a topic with keys grow only to a multiple of its partitions; none allows any count."));

    private static <T> TopicSetting<T> add(TopicSetting<T> setting) {
        BY_NAME.put(setting.name, setting);
        return setting;
    }

    public static Collection<TopicSetting<?>> all() {
        return Collections.unmodifiableCollection(BY_NAME.values());
    }

    static boolean exists(String name) {
        return BY_NAME.containsKey(name);
    }

    /** Software below this feature level rejects a command that names the setting. 1 for an unknown name. */
    public static int levelOf(String name) {
        TopicSetting<?> setting = BY_NAME.get(SchemaValidation.canonicalName(name));
        if (setting != null) {
            return setting.level;
        }
        if (TopicDefaults.isEntry(name)) {
            return FeatureLevel.TOPIC_DEFAULTS;
        }
        if (name.equals(TopicConfig.RESTORING)) {
            return FeatureLevel.RESTORING_TOPICS;
        }
        if (InertSettings.isDeclaration(name)) {
            return Math.max(FeatureLevel.KAFKA_TOPICS, levelOf(InertSettings.declaredBy(name)));
        }
        return InertSettings.has(name) ? FeatureLevel.KAFKA_TOPICS : 1;
    }

    /** Whether a cluster at this level lacks the setting. {@link TopicConfig#namesCompaction} covers level 2. */
    public static boolean isAbove(int featureLevel, String name) {
        return levelOf(name) > Math.max(featureLevel, FeatureLevel.COMPACTION);
    }

    public KafkaType type() {
        return syntax.type();
    }

    T read(Map<String, String> settings) {
        String text = settings.get(name);
        try {
            return text == null ? defaultValue : syntax.parse().apply(text);
        } catch (IllegalArgumentException invalid) {
            throw new TopicConfigParser.BadValue(name, String.valueOf(invalid.getMessage()));
        }
    }

    String text(TopicConfig config) {
        return syntax.format().apply(value.apply(config));
    }

    /** A later level's setting is not stored with its default, so that software without the setting agrees. */
    boolean isStored(TopicConfig config) {
        return level == 1 || !value.apply(config).equals(defaultValue);
    }
}
