package io.thalweg.broker.config;

import io.thalweg.metadata.model.NearestName;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Every key of the server's configuration. A key that is not here stops the start. Immutable. */
public final class SettingCatalogue {

    static final String CLUSTER_ID = "cluster.id";
    static final String BROKER_ID = "broker.id";
    static final String BROKER_RACK = "broker.rack";
    static final String BROKER_RACK_FILE = "broker.rack.file";
    static final String DATA_DIR = "data.dir";
    static final String UPGRADE = "upgrade";
    static final String METADATA_VOTERS = "metadata.voters";
    static final String MOVED_FROM = "metadata.moved.from";
    static final String ELECTION_TIMEOUT = "metadata.election.timeout";
    static final String SESSION_TIMEOUT = "session.timeout";
    static final String COMPACTION_RATE = "compaction.bytes.per.second";
    static final String ERASE_AFTER = "storage.erase.after";
    static final String UNDO_WINDOW = "undo.window";
    static final String TIER_DELETION_DELAY = "tier.deletion.delay";
    static final String DIRECT_WRITES = "storage.direct.writes";
    static final String EARLY_SORT = "storage.early.sort";
    static final String BULK_RATE = "replication.bulk.bytes.per.second";
    static final String TRANSACTION_TIMEOUT = "transaction.max.timeout.ms";
    static final String OFFSETS_RETENTION = "offsets.retention";
    static final String RETENTION_HOLD = "retention.hold";
    static final String SHUTDOWN_TIMEOUT = "shutdown.timeout";
    static final String AWAIT_PEERS = "shutdown.await.peers";
    static final String CLIENT_BIND = "listener.client.bind";
    static final String CLIENT_ADVERTISED = "listener.client.advertised";
    static final String CLIENT_CONNECTIONS = "listener.client.connections";
    static final String CLIENT_RECONNECTS = "listener.client.reconnects.per.second";
    static final String EXTERNAL_BIND = "listener.external.bind";
    static final String EXTERNAL_ADVERTISED = "listener.external.advertised";
    static final String KAFKA_BIND = "listener.kafka.bind";
    static final String KAFKA_CREATES_TOPICS = "kafka.auto.create.topics";
    static final String NUM_PARTITIONS = "num.partitions";
    static final String KAFKA_SESSION_TIMEOUT = "kafka.consumer.session.timeout";
    static final String KAFKA_SENDFILE = "kafka.sendfile";
    static final String PEER_BIND = "listener.peer.bind";
    static final String PEER_ADVERTISED = "listener.peer.advertised";
    static final String PEER_CONNECTIONS = "listener.peer.connections";
    static final String RAFT_BIND = "listener.raft.bind";
    static final String HTTP_BIND = "http.bind";

    private static final String HOST_PORT = HostPort.ALLOWED;
    private static final String CONNECTIONS = "a whole number from 1 to 1000000";
    static final String DURATION = "a duration such as 500ms, 6s or 5m, from ";

    private static final List<Setting> GENERAL = List.of(
            new Setting(CLUSTER_ID, null, "a UUID", "The id of the cluster; the same on all its brokers."),
            new Setting(
                    BROKER_ID,
                    null,
                    "a whole number from 1 to 2147483647",
                    "The id of this broker, unique in the cluster."),
            new Setting(
                    BROKER_RACK,
                    "",
                    "any text",
                    "The rack or availability zone of the broker; replicas are spread across racks."),
            new Setting(
                    BROKER_RACK_FILE,
                    "",
                    "the path of a file",
                    "The file that contains the rack, as an alternative to broker.rack; the broker does not start while"
                            + " the file is empty."),
            CpuSetting.CPUS,
            new Setting(
                    DATA_DIR, null, "a path", "The directory for records and metadata; created if it does not exist."),
            new Setting(
                    UPGRADE,
                    "false",
                    "true or false",
                    "States that all brokers of earlier releases are stopped, and upgrades a data directory below format 6, as --upgrade does. It has no effect on current data."),
            new Setting(
                    METADATA_VOTERS,
                    null,
                    "a comma-separated list of ID@HOST:PEERPORT:RAFTPORT",
                    "The initial voters (one, three or five), which a broker contacts to find the metadata leader; the"
                            + " same list on all brokers."),
            new Setting(
                    MOVED_FROM,
                    "",
                    HOST_PORT,
                    "A former peer address of a voter. It confirms that most voters have moved, and that this data"
                            + " directory is not a clone. Only the first start after such a move needs it."),
            new Setting(CLIENT_BIND, "0.0.0.0:7400", HOST_PORT, "The address on which the broker listens for clients."),
            new Setting(
                    CLIENT_ADVERTISED,
                    "",
                    HOST_PORT,
                    "The address advertised to clients; by default the bind address, and required if that is a"
                            + " wildcard."),
            new Setting(
                    CLIENT_CONNECTIONS,
                    "5000",
                    CONNECTIONS,
                    "The maximum number of client connections; further connections are closed immediately."),
            new Setting(
                    CLIENT_RECONNECTS,
                    "1000",
                    CONNECTIONS,
                    "The rate at which each client port serves the new connections of addresses that keep"
                            + " reconnecting; a TLS connection counts as ten."),
            new Setting(
                    EXTERNAL_BIND,
                    "",
                    HOST_PORT,
                    "The address of a second client listener, for clients that reach the brokers at other addresses."),
            new Setting(
                    EXTERNAL_ADVERTISED,
                    "",
                    HOST_PORT,
                    "The address advertised to clients of the external listener; by default its bind address."),
            new Setting(
                    KAFKA_CREATES_TOPICS,
                    "true",
                    "true or false",
                    "Whether a missing topic is created when a Kafka client requests it and allows automatic"
                            + " creation."),
            new Setting(
                    NUM_PARTITIONS,
                    "1",
                    "a whole number from 1 to 10000",
                    "The default number of partitions for topics that Kafka clients create, explicitly or"
                            + " automatically."),
            new Setting(
                    KAFKA_SESSION_TIMEOUT,
                    "45s",
                    DURATION + "3s to 5m",
                    "The time without a heartbeat after which a Kafka consumer with group.protocol=consumer is removed"
                            + " from its group."),
            new Setting(
                    KAFKA_SENDFILE,
                    "true",
                    "true or false",
                    "Whether Kafka's Java consumer may get large batches with sendfile. The"
                            + " broker then leaves their checksums to the consumer. Set it to false if consumers use"
                            + " check.crcs=false."),
            new Setting(
                    PEER_BIND, "0.0.0.0:7401", HOST_PORT, "The address on which the broker listens for other brokers."),
            new Setting(
                    PEER_ADVERTISED,
                    "",
                    HOST_PORT,
                    "The address advertised to other brokers; by default this broker's entry in metadata.voters, or"
                            + " else the bind address."),
            new Setting(
                    PEER_CONNECTIONS,
                    "1000",
                    CONNECTIONS,
                    "The maximum number of connections to the peer listener; further connections are closed"
                            + " immediately."),
            new Setting(
                    RAFT_BIND, "0.0.0.0:7402", HOST_PORT, "The address on which a voter listens for the other voters."),
            new Setting(
                    HTTP_BIND,
                    "0.0.0.0:7480",
                    HOST_PORT,
                    "The address on which the console, metrics and health endpoints are served."),
            new Setting(
                    SESSION_TIMEOUT,
                    "2s",
                    DURATION + "2s to 60s",
                    "The time without a heartbeat after which the metadata leader fences this broker and elects new"
                            + " leaders for its partitions. If you do not set it, it is 10s while a broker is short of"
                            + " CPU time, and up to 6s during a change of the metadata leader, for a voter that still"
                            + " responds to Raft, or with a raised metadata.election.timeout."),
            new Setting(
                    ELECTION_TIMEOUT,
                    "600ms",
                    DURATION + "100ms to 30s",
                    "The time without contact with the metadata leader after which a voter starts an election."),
            new Setting(
                    BULK_RATE,
                    "0",
                    "a whole number from 65536 to 1000000000000, or 0 for no limit",
                    "The maximum total rate at which this broker sends data to replicas that are far behind."),
            new Setting(
                    COMPACTION_RATE,
                    "134217728",
                    "a whole number from 65536 to 1000000000000, or 0 for no limit",
                    "The maximum total rate at which this broker reads and writes data to compact the partitions that"
                            + " it leads."),
            new Setting(
                    ERASE_AFTER,
                    "30d",
                    "a duration such as 12h or 30d, from 1s to 3650d, or never",
                    "How long deleted records may remain in the files of this broker."),
            new Setting(
                    UNDO_WINDOW,
                    "1d",
                    "a duration from 0s to 7d",
                    "How long a deletion can be undone. With 0s, every change is final. At most a fifth of"
                            + " storage.erase.after applies. Use the same value on all"
                            + " brokers."),
            new Setting(
                    TIER_DELETION_DELAY,
                    "1d",
                    "a duration from 0s to 7d",
                    "How long deleted records stay in the bucket, where they can be restored. If storage.erase.after"
                            + " is below 28d, at most a fifth of it applies. Use the same value on all brokers."),
            new Setting(
                    DIRECT_WRITES,
                    "true",
                    "true or false",
                    "Whether followers write large batches with direct I/O on ext4 and XFS, which saves CPU time and"
                            + " page cache."),
            new Setting(
                    EARLY_SORT,
                    "true",
                    "true or false",
                    "Whether small batches are written a second time, sorted by partition, while the disk has bandwidth"
                            + " to spare. That speeds up replays; false halves the disk wear."),
            new Setting(
                    TRANSACTION_TIMEOUT,
                    "3600000",
                    "1000 to 604800000",
                    "The longest transaction timeout that a producer may request, in milliseconds."),
            new Setting(
                    OFFSETS_RETENTION,
                    "never",
                    "a duration such as 12h or 30d, from 1s to 3650d, or never",
                    "How long a consumer group without members or commits keeps its offsets. Use the same value on all brokers."),
            new Setting(
                    RETENTION_HOLD,
                    "30d",
                    DURATION + "0s to 3650d",
                    "How long after its last use a group or queue keeps its unread records from a retention that the topic"
                            + " inherits. 0s makes such a retention a hard limit. Use the same value on all brokers."),
            new Setting(
                    SHUTDOWN_TIMEOUT,
                    "285s",
                    DURATION + "0s to 1h",
                    "The maximum time for a graceful shutdown, including the transfer of partition leadership."),
            new Setting(
                    AWAIT_PEERS,
                    "auto",
                    "auto, true or false",
                    "Whether a stopping broker keeps serving while it is needed in place of a faulty broker, up to"
                            + " shutdown.timeout. auto means true if the image runs on Kubernetes."));

    /** The catalogue in the order of the manual. */
    public static final List<Setting> ALL = Stream.of(
                    GENERAL,
                    KafkaListenerKeys.CATALOGUE,
                    RestPortSettings.CATALOGUE,
                    RepairSettings.CATALOGUE,
                    TierLimits.CATALOGUE,
                    TopicDefaultKeys.CATALOGUE,
                    MonitoringSettings.CATALOGUE,
                    ConsoleSettings.CATALOGUE,
                    SecurityCatalogue.ALL,
                    SsoSettings.CATALOGUE)
            .flatMap(List::stream)
            .toList();

    private static final Map<String, Setting> BY_KEY = ALL.stream()
            .flatMap(setting -> setting.names().stream().map(name -> Map.entry(name, setting)))
            .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));

    private SettingCatalogue() {}

    /** Returns the setting of that key or alias, or null. */
    static @Nullable Setting find(String key) {
        Setting listed = BY_KEY.get(key);
        return listed != null ? listed : KafkaListenerKeys.find(key);
    }

    /** Returns the known key that looks most like {@code key}. */
    static String nearest(String key) {
        return NearestName.of(
                key.replaceFirst("authorit\\w*$", "ca"),
                ALL.stream().map(Setting::key).toList());
    }

    /** Returns the known environment variable that looks most like {@code name}. */
    static String nearestEnvironmentName(String name) {
        return NearestName.of(name, ALL.stream().map(Setting::environmentName).toList());
    }
}
