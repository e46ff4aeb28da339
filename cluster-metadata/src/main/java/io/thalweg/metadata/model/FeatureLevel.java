package io.thalweg.metadata.model;

/**
 * The feature levels, by what they bring. docs/compatibility.md lists the level of each release, and the steps to add a
 * level. A released level never gains a feature.
 */
public final class FeatureLevel {

    /** Users, tokens, rules, quotas, the access mode, and how brokers are secured. */
    public static final int ACCESS = 2;

    /** Copied batches and gaps in logs. */
    public static final int COPIES = 2;

    /** Gaps of a copy that have an append time, and count toward the end offset that Kafka clients see. */
    public static final int TIMED_GAPS = 3;

    /** Reassignments with a throttle. */
    public static final int THROTTLE = 2;

    /** Topic settings for log compaction, and logs that were compacted. */
    public static final int COMPACTION = 2;

    /** Batches whose records are encoded as Kafka's clients write them. */
    public static final int KAFKA_RECORDS = 2;

    /** A follower keeps its previous log of a compacted partition while it copies the new one. */
    public static final int PREVIOUS_LOG = 3;

    /** Trimming of {@code __coordinator}. It begins when all brokers support the level, finalised or not. */
    public static final int COORDINATOR_SNAPSHOTS = 3;

    /**
     * Client topics whose names start with two underscores, the settings {@code compression.type} and
     * {@code message.timestamp.type}, batches with a log append time or above 8 MiB, and
     * {@link InertSettings}.
     */
    public static final int KAFKA_TOPICS = 3;

    /** Elections, trims and producer expiry take no offsets. */
    public static final int DENSE_OFFSETS = 3;

    /** Negative committed offsets, and the stored type of a group of Kafka's consumer protocol. */
    public static final int KAFKA_GROUP_ROWS = 3;

    /** SCRAM salts of fewer than 16 bytes. */
    public static final int SHORT_SALTS = 3;

    /** Brokers ask each other for the sizes and traffic of topics. */
    public static final int TOPIC_USAGE = 3;

    /** Transactional batches, markers, and the rows and peer calls of transaction coordinators. */
    public static final int TRANSACTIONS = 3;

    /** Followers serve consumers in their rack. */
    public static final int FOLLOWER_READS = 3;

    /** Share groups: their rows in {@code __coordinator}, and the calls that brokers forward to each other. */
    public static final int QUEUES = 3;

    /** Degraded brokers, and the shorter default session timeout. */
    public static final int DEMOTION = 4;

    /** New partitions have replicas on brokers that are down, and the replicas of a dead broker are rebuilt. */
    public static final int FULL_PLACEMENT = 4;

    /** Quotas by client id. */
    public static final int CLIENT_QUOTAS = 4;

    /** Settings of consumer groups. */
    public static final int GROUP_SETTINGS = 4;

    /** Limits on the state that clients can create. */
    public static final int CLIENT_LIMITS = 4;

    /** Queues await topics that do not exist yet, and operators list and cancel scheduled records. */
    public static final int QUEUE_CONTROL = 4;

    /** Queues defer scheduled records, and store the locks of records without keys. */
    public static final int EXTENDED_QUEUE_STATE = 4;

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

    /** Queues store what a new leader needs to serve scheduled jobs at once, and tiers have gaps between jobs. */
    public static final int DURABLE_JOBS = 5;

    /** The hidden topics of mirrors, and the fence of a promoted standby. */
    public static final int STANDBY = 5;

    /** Brokers take cuts with whole transactions. */
    public static final int CUTS = 5;

    /** Topics that inherit the segments of another topic. */
    public static final int ATTACHED_TOPICS = 5;

    /** Partitions that a quorum recovery has marked, and a raised minimum of in-sync coordinator replicas. */
    public static final int QUORUM_RECOVERY = 5;

    /** The continuous backup, and moves of the tier. */
    public static final int CONTINUOUS_BACKUP = 5;

    /** The stored results of admin calls, in the metadata and in {@code __coordinator}. */
    public static final int CALL_RESULTS = 5;

    /** ACLs of roles, and the roles that are stored with group members and dead-letter settings. */
    public static final int ROLES = 5;

    /** The log store spreads its tables over column families of bounded size. */
    public static final int TABLE_FAMILIES = 6;

    /** Batches above 15 MiB, and a {@code max.message.bytes} above the limit that takes effect. */
    public static final int DECLARED_SIZES = 6;

    /** The idle times of consumer groups in {@code __coordinator}. */
    public static final int GROUP_EXPIRY = 6;

    /** The continuous backup stores large tails in runs of blocks. */
    public static final int BACKUP_BLOCKS = 6;

    /** Kafka's Java consumer gets large batches with {@code sendfile}, and must verify their checksums. */
    public static final int KAFKA_SENDFILE = 6;

    /** The image stores the level of a new cluster, in which ACLs can permit listing ACLs and quotas. */
    public static final int ACL_LISTING = 6;

    /** Gaps of up to 2^30 offsets in one batch, and the offsets that a quorum recovery skips. */
    public static final int WIDE_GAPS = 6;

    /** The cluster's defaults for new topics, and the entries in which a topic keeps them. */
    public static final int TOPIC_DEFAULTS = 6;

    /** Ticks that extend leases. */
    public static final int EXTENDED_LEASES = 6;

    /** After a quorum recovery, new and altered partitions accept writes with the brokers that are left. */
    public static final int LONE_SURVIVOR = 6;

    /** The automatic replacement of a voter that stays down. */
    public static final int VOTER_REPLACEMENT = 6;

    /** Partitions move in large groups. An older source counts their new records against its throttle. */
    public static final int MOVE_GROUPS = 6;

    /** The continuous backup stores partial cuts, and retains the last cut before a loss of records. */
    public static final int PARTIAL_CUTS = 6;

    /** The topic setting {@code backup.enable}. */
    public static final int BACKUP_EXCLUSION = 6;

    /** The topic setting {@code key.index}, the directory {@code keys}, and the calls that use them. */
    public static final int KEY_INDEX = 6;

    /** The lowest level at which a broker serves. {@code thalweg server --upgrade} raises a cluster to it. */
    public static final int OLDEST_SERVED = 6;

    /** The highest level that this software supports. A new cluster starts at it. */
    public static final int SUPPORTED = 7;

    private FeatureLevel() {}
}
