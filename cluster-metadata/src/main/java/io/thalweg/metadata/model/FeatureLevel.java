package io.thalweg.metadata.model;

/**
 * The feature levels. A released level never gains a feature. Those up to {@link #OLDEST_SERVED} name only what the
 * state machine checks when it replays an old log, and what stored data can lack.
 */
public final class FeatureLevel {

    /** Users, tokens, rules, quotas, the access mode, and how brokers are secured. */
    public static final int ACCESS = 2;

    /** Reassignments with a throttle. */
    public static final int THROTTLE = 2;

    /** Topic settings for log compaction. */
    public static final int COMPACTION = 2;

    /** Names with two underscores, batches above 8 MiB, and Kafka's further topic settings. */
    public static final int KAFKA_TOPICS = 3;

    /** Trims through the metadata, which take no offsets. */
    public static final int DENSE_OFFSETS = 3;

    /** SCRAM salts of fewer than 16 bytes. */
    public static final int SHORT_SALTS = 3;

    /** ACLs for the settings of share groups. */
    public static final int QUEUES = 3;

    /** Degraded brokers. */
    public static final int DEMOTION = 4;

    /** Decommissions, and new replicas on brokers that are down. */
    public static final int FULL_PLACEMENT = 4;

    /** Quotas by client id. */
    public static final int CLIENT_QUOTAS = 4;

    /** Settings of consumer groups. */
    public static final int GROUP_SETTINGS = 4;

    /** Kafka's replication throttles, and any value of its limits on record timestamps. */
    public static final int KAFKA_RUNBOOKS = 4;

    /** A retry of an admin call fences its earlier attempts. */
    public static final int CALL_ATTEMPTS = 4;

    /** Tiering to object storage. */
    public static final int TIERING = 4;

    /** The schema registry. */
    public static final int SCHEMAS = 4;

    /** The registry's setting {@code normalize}, and imports that keep more of the source's state. */
    public static final int EXTENDED_SCHEMAS = 5;

    /** The hidden topics of mirrors. */
    public static final int STANDBY = 5;

    /** Topics that inherit the segments of another topic. */
    public static final int ATTACHED_TOPICS = 5;

    /** A raised minimum of in-sync coordinator replicas. */
    public static final int QUORUM_RECOVERY = 5;

    /** The continuous backup, and moves of the tier. */
    public static final int CONTINUOUS_BACKUP = 5;

    /** The stored results of admin calls. */
    public static final int CALL_RESULTS = 5;

    /** ACLs of roles. */
    public static final int ROLES = 5;

    /** Batches above 15 MiB, and a {@code max.message.bytes} above the limit that takes effect. */
    public static final int DECLARED_SIZES = 6;

    /** The image stores the level of a new cluster, in which ACLs can permit listing ACLs and quotas. */
    public static final int ACL_LISTING = 6;

    /** The offsets that a recovery skips. */
    public static final int WIDE_GAPS = 6;

    /** The cluster's defaults for new topics, and the entries in which a topic keeps them. */
    public static final int TOPIC_DEFAULTS = 6;

    /** After a quorum recovery, new and altered partitions accept writes with the brokers that are left. */
    public static final int LONE_SURVIVOR = 6;

    /** The topic setting {@code backup.enable}. */
    public static final int BACKUP_EXCLUSION = 6;

    /** The topic setting {@code key.index}. */
    public static final int KEY_INDEX = 6;

    /** Every leader rejects the conditional appends of a fenced producer id. */
    public static final int APPEND_FENCES = 7;

    /** The image tells a client's trim from one by retention. */
    public static final int REQUESTED_TRIMS = 7;

    /** A batch can erase the earlier records of its key. */
    public static final int KEY_ERASURE = 7;

    /** The image says whether the records of an indexed topic are in the partitions of their keys. */
    public static final int KEY_PLACEMENT = 7;

    /** The lowest level at which a broker serves. {@code thalweg server --upgrade} raises a cluster to it. */
    public static final int OLDEST_SERVED = 6;

    /** The coordinators store the topics in which they have committed a transaction. */
    public static final int TRANSACTIONAL_TOPICS = 7;

    /** Undo entries, and the trash. */
    public static final int UNDO = 7;

    /** Every broker returns the versions of keys with their topic, so a condition needs one. */
    public static final int KEY_VERSIONS = 7;

    /** The topic entry {@link TopicConfig#RESTORING}. */
    public static final int RESTORING_TOPICS = 7;

    /** The topic setting {@code key.order}, and {@link TopicGrowth}. */
    public static final int KEY_ORDER = 7;

    /** The highest level that this software supports. A new cluster starts at it. */
    public static final int SUPPORTED = 7;

    private FeatureLevel() {}
}
