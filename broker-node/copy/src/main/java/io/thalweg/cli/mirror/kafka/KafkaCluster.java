package io.thalweg.cli.mirror.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.TopicDefaults;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.admin.TopicListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.SecurityDisabledException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.jspecify.annotations.Nullable;

/** The metadata of the Kafka cluster that a mirror reads. It changes nothing there. Thread-safe. */
public final class KafkaCluster implements AutoCloseable {

    /**
     * The offsets of a partition.
     *
     * @param stableEnd the first offset of the oldest open transaction, or the end if there is none
     * @param end the high watermark
     */
    record Bounds(long start, long stableEnd, long end) {}

    /**
     * @param shareGroups their names; they have no committed offsets
     * @param forbidden the consumer groups that the user may list, but not describe
     */
    record Groups(
            Map<String, Map<TopicPartition, CommittedOffset>> positions,
            List<String> shareGroups,
            List<String> forbidden) {}

    private final KafkaProperties properties;
    private final Admin admin;

    /** The settings that the described topics inherit from the brokers, by name. */
    private final Map<String, ConfigEntry> inherited = new ConcurrentHashMap<>();

    private KafkaCluster(KafkaProperties properties, Admin admin) {
        this.properties = properties;
        this.admin = admin;
    }

    public static KafkaCluster connect(String bootstrap, @Nullable Path propertiesFile, @Nullable Duration timeout) {
        var properties = KafkaProperties.of(bootstrap, propertiesFile, timeout);
        Admin admin;
        try {
            admin = properties.logIn(() -> Admin.create(properties.forAdmin()));
        } catch (KafkaException e) {
            throw KafkaFailures.invalidSettings(e);
        }
        var cluster = new KafkaCluster(properties, admin);
        try {
            var options = new DescribeClusterOptions().timeoutMs(properties.connectTimeoutMillis());
            await("connect to a broker", admin.describeCluster(options).nodes());
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw e instanceof RetriableException ? KafkaFailures.unreachable(properties.bootstrap()) : e;
        }
    }

    boolean usesLogin() {
        return properties.hasLogin();
    }

    Duration timeout() {
        return properties.requestTimeout();
    }

    KafkaReader newReader() {
        return KafkaReader.open(properties);
    }

    /** Reads a range of offsets with a consumer of its own, and returns the number of committed records. */
    long countRecords(LogName log, long from, long to) {
        long count = 0;
        long position = from;
        try (KafkaReader reader = newReader()) {
            reader.start(Map.of(log.partition(), from));
            long advancedNanos = System.nanoTime();
            // The reader stops if the range is not in the log; the count is then too low.
            while (position < to && !reader.isIdle()) {
                KafkaReader.Chunk chunk = reader.read().chunks().get(log.partition());
                if (chunk != null) {
                    count += chunk.records().stream()
                            .filter(record -> record.offset() < to)
                            .count();
                    position = chunk.next();
                    advancedNanos = System.nanoTime();
                } else if (System.nanoTime() - advancedNanos > timeout().toNanos()) {
                    throw RetryNotes.Side.SOURCE.failure(
                            ErrorReason.TIMED_OUT, "Kafka does not send the records of " + log);
                }
            }
        }
        return count;
    }

    /** Passes on the keys and values that a topic has now; none if it does not exist. */
    void scan(String topic, BiConsumer<byte[], byte[]> records) {
        List<TopicPartition> partitions = outlines(List.of(topic)).values().stream()
                .flatMap(shape -> shape.logs().stream())
                .map(LogName::partition)
                .toList();
        Map<TopicPartition, Bounds> all = bounds(partitions, Workers::rethrow);
        all.values().removeIf(bounds -> bounds.start() == bounds.end());
        try (KafkaReader reader = newReader()) {
            all.forEach((partition, bounds) -> reader.start(Map.of(partition, bounds.start())));
            long advancedNanos = System.nanoTime();
            while (!reader.isIdle()) {
                for (var chunk : reader.read().chunks().entrySet()) {
                    chunk.getValue().records().forEach(record -> records.accept(record.key(), record.value()));
                    if (chunk.getValue().next()
                            >= requireNonNull(all.get(chunk.getKey())).end()) {
                        reader.stop(Set.of(chunk.getKey()));
                        all.remove(chunk.getKey());
                    }
                    advancedNanos = System.nanoTime();
                }
                if (System.nanoTime() - advancedNanos > timeout().toNanos()) {
                    break;
                }
            }
        }
        if (!all.isEmpty()) {
            throw RetryNotes.Side.SOURCE.failure(ErrorReason.TIMED_OUT, "Kafka does not send the records of " + topic);
        }
    }

    /** The names of the topics that the user may describe, without Kafka's internal ones. */
    List<String> topicNames() {
        return await("list the topics", admin.listTopics().listings()).stream()
                .map(TopicListing::name)
                .sorted()
                .toList();
    }

    /** Those of these topics that exist, without their settings. */
    Map<String, TopicShape> outlines(Collection<String> names) {
        Map<String, TopicShape> found = new TreeMap<>();
        admin.describeTopics(names)
                .topicNameValues()
                .forEach((name, response) -> awaitUnless(
                                UnknownTopicOrPartitionException.class, "describe topic " + name, response)
                        .ifPresent(topic -> found.put(name, outline(topic))));
        return found;
    }

    private static TopicShape outline(TopicDescription topic) {
        // A partition that is being reassigned has more replicas than it keeps.
        int replicas = topic.partitions().stream()
                .mapToInt(partition -> partition.replicas().size())
                .min()
                .orElse(1);
        return new TopicShape(
                topic.name(),
                id(topic.name(), topic.topicId()),
                topic.partitions().size(),
                replicas,
                Map.of());
    }

    /** Topics have no id before Kafka 2.8. */
    private static UUID id(String name, @Nullable Uuid id) {
        return id == null || id.equals(Uuid.ZERO_UUID)
                ? UUID.nameUUIDFromBytes(name.getBytes(UTF_8))
                : new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }

    /** Returns the defaults for new topics. A user who may not describe a broker gets those that topics inherit. */
    public TopicDefaults topicDefaults(CopyReport report) {
        try {
            int id = await("list the brokers", admin.describeCluster().nodes()).stream()
                    .mapToInt(Node::id)
                    .min()
                    .orElseThrow(() -> ThalwegException.of(ErrorReason.TIMED_OUT, "Kafka lists no broker"));
            var broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(id));
            var response = admin.describeConfigs(List.of(broker)).values().get(broker);
            var settings = await("read the settings of broker " + id, requireNonNull(response));
            KafkaDefaults.notCopied(settings).forEach(report::note);
            return KafkaDefaults.ofBroker(settings);
        } catch (CommandFailure e) {
            // Kafka has no durability.
            List<String> unknown = TopicDefaults.NAMES.stream()
                    .filter(name -> !inherited.containsKey(name) && !name.equals("durability"))
                    .toList();
            if (!unknown.isEmpty()) {
                report.note("Kafka's defaults of " + String.join(", ", unknown) + " for new topics are not copied: "
                        + e.getMessage() + "; allow DescribeConfigs on its cluster, or use `thalweg topic defaults`");
            }
            return KafkaDefaults.of(inherited.values());
        }
    }

    /** The settings of those of these topics that exist. */
    Map<String, Collection<ConfigEntry>> settings(Collection<String> names) {
        Map<String, Collection<ConfigEntry>> found = new HashMap<>();
        admin.describeConfigs(names.stream()
                        .map(name -> new ConfigResource(ConfigResource.Type.TOPIC, name))
                        .toList())
                .values()
                .forEach((topic, response) -> awaitUnless(
                                UnknownTopicOrPartitionException.class,
                                "read the settings of topic " + topic.name(),
                                response)
                        .ifPresent(config -> found.put(topic.name(), config.entries())));
        found.values().stream()
                .flatMap(Collection::stream)
                .filter(KafkaDefaults::isInherited)
                .forEach(entry -> inherited.put(entry.name(), entry));
        return found;
    }

    /** @param unavailable is told about each partition that is missing from the result */
    Map<TopicPartition, Bounds> bounds(
            Collection<TopicPartition> partitions, Consumer<RetriableException> unavailable) {
        ListOffsetsResult starts = list(partitions, OffsetSpec.earliest(), IsolationLevel.READ_UNCOMMITTED);
        ListOffsetsResult ends = list(partitions, OffsetSpec.latest(), IsolationLevel.READ_UNCOMMITTED);
        ListOffsetsResult stableEnds = list(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
        Map<TopicPartition, Bounds> found = new HashMap<>();
        for (TopicPartition partition : partitions) {
            try {
                long start = offset(starts, partition);
                long stableEnd = offset(stableEnds, partition);
                // The three responses are from different moments.
                long end = Math.max(Math.max(start, stableEnd), offset(ends, partition));
                found.put(partition, new Bounds(start, Math.max(start, stableEnd), end));
            } catch (RetriableException e) {
                unavailable.accept(e);
            }
        }
        return found;
    }

    private ListOffsetsResult list(Collection<TopicPartition> partitions, OffsetSpec which, IsolationLevel isolation) {
        return admin.listOffsets(
                partitions.stream().collect(Collectors.toMap(KafkaReader::kafkaPartition, partition -> which)),
                // A partition without a leader delays all others for this long.
                new ListOffsetsOptions(isolation).timeoutMs(properties.connectTimeoutMillis()));
    }

    private static long offset(ListOffsetsResult offsets, TopicPartition partition) {
        return await("read the offsets of " + partition, offsets.partitionResult(KafkaReader.kafkaPartition(partition)))
                .offset();
    }

    /** @param stable whether to omit each offset that an open transaction is about to replace */
    Groups groups(boolean stable) {
        Map<String, ListConsumerGroupOffsetsSpec> wanted = new HashMap<>();
        List<String> shareGroups = new ArrayList<>();
        for (GroupListing group : await("list the groups", admin.listGroups().all())) {
            if (group.type().equals(Optional.of(GroupType.SHARE))) {
                shareGroups.add(group.groupId());
            } else if (!group.groupId().startsWith(SourceCluster.CHECKPOINT_GROUPS)) {
                wanted.put(group.groupId(), new ListConsumerGroupOffsetsSpec());
            }
        }
        Map<String, KafkaFuture<Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata>>> responses =
                new HashMap<>();
        if (!wanted.isEmpty()) {
            var all =
                    admin.listConsumerGroupOffsets(wanted, new ListConsumerGroupOffsetsOptions().requireStable(stable));
            wanted.keySet().forEach(group -> responses.put(group, all.partitionsToOffsetAndMetadata(group)));
        }
        return awaitGroups(responses, shareGroups);
    }

    /**
     * Asks the group's coordinator, and fails while it is unavailable. The list of groups silently lacks those without
     * a coordinator, and those that the user may not describe.
     */
    boolean isDeleted(String group) {
        Groups found = awaitGroups(
                Map.of(group, admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()), List.of());
        return found.forbidden().isEmpty()
                && found.positions().values().stream().allMatch(Map::isEmpty);
    }

    static Groups awaitGroups(
            Map<String, KafkaFuture<Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata>>> responses,
            List<String> shareGroups) {
        Map<String, Map<TopicPartition, CommittedOffset>> positions = new TreeMap<>();
        List<String> forbidden = new ArrayList<>();
        responses.forEach((group, response) -> {
            try {
                awaitUnless(GroupIdNotFoundException.class, "read the offsets of group " + group, response)
                        .ifPresent(offsets -> positions.put(group, positions(offsets)));
            } catch (CommandFailure e) {
                if (!e.reason().equals("FORBIDDEN")) {
                    throw e;
                }
                forbidden.add(group);
            }
        });
        return new Groups(positions, shareGroups, forbidden);
    }

    /** The progress of a share group. A value is empty if Kafka has stored no start offset for the partition. */
    Map<TopicPartition, Optional<SharePartitionOffsetInfo>> shareOffsets(String group) {
        Map<TopicPartition, Optional<SharePartitionOffsetInfo>> found = new HashMap<>();
        var response = admin.listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()));
        await("read the offsets of share group " + group, response.partitionsToOffsetInfo(group))
                .forEach((partition, info) -> found.put(
                        KafkaReader.ownPartition(partition),
                        Optional.ofNullable(info).filter(known -> known.startOffset() >= 0)));
        return found;
    }

    Collection<ConfigEntry> groupSettings(String group) {
        var resource = new ConfigResource(ConfigResource.Type.GROUP, group);
        return await(
                        "read the settings of group " + group,
                        requireNonNull(admin.describeConfigs(List.of(resource))
                                .values()
                                .get(resource)))
                .entries();
    }

    /** Kafka's leader epochs mean nothing in the target. */
    private static Map<TopicPartition, CommittedOffset> positions(
            Map<org.apache.kafka.common.TopicPartition, OffsetAndMetadata> offsets) {
        Map<TopicPartition, CommittedOffset> positions = new HashMap<>();
        offsets.forEach((partition, committed) -> {
            if (committed != null) {
                positions.put(
                        KafkaReader.ownPartition(partition),
                        new CommittedOffset(committed.offset(), -1, requireNonNullElse(committed.metadata(), "")));
            }
        });
        return positions;
    }

    /** Empty if Kafka has no authorizer. */
    Optional<Collection<AclBinding>> acls() {
        return awaitUnless(
                SecurityDisabledException.class,
                "list the ACLs",
                admin.describeAcls(AclBindingFilter.ANY).values());
    }

    private static <T> T await(String action, KafkaFuture<T> response) {
        return awaitUnless(Void.class, action, response).orElseThrow();
    }

    /** Empty if the request failed with an exception of this type. Kafka's client enforces the timeout. */
    private static <T> Optional<T> awaitUnless(Class<?> tolerated, String action, KafkaFuture<T> response) {
        try {
            return Optional.of(response.get());
        } catch (ExecutionException e) {
            Throwable cause = requireNonNull(e.getCause());
            if (tolerated.isInstance(cause)) {
                return Optional.empty();
            }
            throw KafkaFailures.of(action, cause);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ThalwegException.of(ErrorReason.INTERRUPTED, "interrupted while waiting for Kafka");
        }
    }

    @Override
    public void close() {
        admin.close(Duration.ZERO);
    }

    /** The settings of those of the groups that use the consumer protocol, which Kafka has had since 4.0. */
    GroupSettings consumerSettings(Set<String> groups, CopyReport report) {
        Map<String, Map<String, String>> settings = new TreeMap<>();
        try {
            for (GroupListing group :
                    await("list the groups", admin.listGroups().valid())) {
                if (group.type().equals(Optional.of(GroupType.CONSUMER)) && groups.contains(group.groupId())) {
                    groupSettings(group.groupId()).stream()
                            .filter(entry -> entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG
                                    && entry.name().startsWith("consumer."))
                            .forEach(entry -> settings.computeIfAbsent(group.groupId(), name -> new TreeMap<>())
                                    .put(entry.name(), entry.value()));
                }
            }
        } catch (CommandFailure e) {
            report.note("the settings of some consumer groups are not copied: " + e.getMessage());
        }
        return new GroupSettings(settings);
    }
}
