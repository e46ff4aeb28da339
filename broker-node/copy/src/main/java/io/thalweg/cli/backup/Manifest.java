package io.thalweg.cli.backup;

import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.model.TopicDefaults;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All of one backup but the batches. It is written last, so a backup without one does not exist.
 *
 * @param id begins with the time; later backups of a store have higher ones
 * @param began all that was acknowledged before is in it
 * @param access null if users and rules were left out
 * @param schemas the parts of the schema registry, in the order in which they are imported
 * @param topicDefaults the defaults for new topics that the cluster has stored
 * @param accessMode of the cluster, also without {@code access}; null if an earlier release left both out
 * @param reducedAt when pruning reduced the backup to the topics that no later one has; null if it is whole
 */
public record Manifest(
        String id,
        String clusterId,
        Instant began,
        List<Topic> topics,
        Map<String, Map<TopicPartition, CommittedOffset>> groups,
        Map<String, QueueCopy> queues,
        @Nullable ExportedAccess access,
        GroupSettings groupSettings,
        List<SchemaFile> schemas,
        TopicDefaults topicDefaults,
        @Nullable AccessMode accessMode,
        @Nullable Instant reducedAt) {

    /** A whole backup, with the mode of its {@code access}. */
    public Manifest(
            String id,
            String clusterId,
            Instant began,
            List<Topic> topics,
            Map<String, Map<TopicPartition, CommittedOffset>> groups,
            Map<String, QueueCopy> queues,
            @Nullable ExportedAccess access,
            GroupSettings groupSettings,
            List<SchemaFile> schemas,
            TopicDefaults topicDefaults) {
        this(
                id,
                clusterId,
                began,
                topics,
                groups,
                queues,
                access,
                groupSettings,
                schemas,
                topicDefaults,
                access == null ? null : access.mode(),
                null);
    }

    /**
     * One object with a part of the schema registry.
     *
     * @param backup id of the backup that wrote it
     */
    public record SchemaFile(String backup, long bytes, String sha256) {

        String key() {
            return Backups.DATA + backup + "/" + sha256 + ".schemas";
        }
    }

    /** A topic with its logs, in the order of the partitions. */
    public record Topic(TopicShape shape, List<Log> logs) {}

    /**
     * What a log held.
     *
     * @param tieredFrom the records from here to the start are in the cluster's tier, and not in the segments
     * @param lastEpoch leader epoch of its last batch, or -1
     * @param segments without a gap up to the end; the first may begin below the start
     * @param excluded as {@link LogCut#excluded}. The segments have these batches, so that later backups can reuse them
     */
    public record Log(
            LogName name,
            long tieredFrom,
            long start,
            long end,
            long lastEpoch,
            List<Segment> segments,
            NavigableMap<Long, Long> excluded) {
        public Log(LogName name, long tieredFrom, long start, long end, long lastEpoch, List<Segment> segments) {
            this(name, tieredFrom, start, end, lastEpoch, segments, Collections.emptyNavigableMap());
        }

        boolean needsTier() {
            return tieredFrom < start;
        }

        public String key(Segment segment) {
            return Backups.DATA + segment.backup() + "/" + name.topicId() + "-"
                    + name.partition().partition() + "-" + segment.from() + "-" + segment.to() + ".batches";
        }
    }

    /**
     * One object with the batches from one offset to below the other.
     *
     * @param backup id of the backup that wrote it
     */
    public record Segment(String backup, long from, long to, long bytes, String sha256) {}

    /** Whether a restore also has to read the cluster's tier. */
    public boolean needsTier() {
        return logs().stream().anyMatch(Log::needsTier);
    }

    public List<String> topicNames() {
        return topics.stream().map(topic -> topic.shape().name()).toList();
    }

    /** Consumer groups and queues. */
    public int groupCount() {
        return groups.size() + queues.size();
    }

    public List<Log> logs() {
        return topics.stream().flatMap(topic -> topic.logs().stream()).toList();
    }

    /** Of all its segments and schema files. */
    public long bytes() {
        return segments().mapToLong(Segment::bytes).sum() + schemaBytes();
    }

    long schemaBytes() {
        return schemas.stream().mapToLong(SchemaFile::bytes).sum();
    }

    /** Of the objects that it did not take over from an earlier backup. */
    public long newBytes() {
        long newSchemaBytes = schemas.stream()
                .filter(file -> file.backup().equals(id))
                .mapToLong(SchemaFile::bytes)
                .sum();
        return newSchemaBytes
                + segments()
                        .filter(segment -> segment.backup().equals(id))
                        .mapToLong(Segment::bytes)
                        .sum();
    }

    private Stream<Segment> segments() {
        return logs().stream().flatMap(log -> log.segments().stream());
    }

    Manifest withTopics(List<Topic> others) {
        return new Manifest(
                id,
                clusterId,
                began,
                others,
                groups,
                queues,
                access,
                groupSettings,
                schemas,
                topicDefaults,
                accessMode,
                reducedAt);
    }

    /** Without users and ACLs, which a later backup has in a newer state. */
    Manifest reducedTo(Set<String> names, Instant time) {
        Manifest rest = only(names::contains);
        return new Manifest(
                id,
                clusterId,
                began,
                rest.topics,
                rest.groups,
                rest.queues,
                null,
                rest.groupSettings,
                schemas,
                topicDefaults,
                accessMode,
                reducedAt == null ? time : reducedAt);
    }

    /** With the chosen topics only, and the groups and queues that read them. */
    public Manifest only(Predicate<String> chosen) {
        Map<String, Map<TopicPartition, CommittedOffset>> readers = new TreeMap<>(groups);
        readers.values()
                .removeIf(positions ->
                        positions.keySet().stream().map(TopicPartition::topic).noneMatch(chosen));
        List<Topic> kept = topics.stream()
                .filter(topic -> chosen.test(topic.shape().name()))
                .toList();
        Map<String, QueueCopy> keptQueues = QueueCopy.select(queues, chosen, kept.size() == topics.size());
        return new Manifest(
                id,
                clusterId,
                began,
                kept,
                readers,
                keptQueues,
                access,
                kept.size() == topics.size() ? groupSettings : groupSettings.only(readers.keySet()),
                schemas,
                topicDefaults,
                accessMode,
                reducedAt);
    }
}
