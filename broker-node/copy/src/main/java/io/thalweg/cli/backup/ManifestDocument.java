package io.thalweg.cli.backup;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_NULL;
import static com.fasterxml.jackson.annotation.Nulls.AS_EMPTY;
import static com.fasterxml.jackson.annotation.Nulls.SET;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.TopicDefaults;
import io.thalweg.metadata.model.TopicGrowth;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of a {@link Manifest}. The names of the components are the names in the JSON. A component is required
 * unless it has a {@link JsonSetter}, which marks those that the backups of some releases lack.
 */
record ManifestDocument(
        long format,
        String id,
        String clusterId,
        long began,
        List<Topic> topics,
        Map<String, List<Position>> groups,
        @JsonSetter(nulls = AS_EMPTY) Map<String, Queue> queues,
        @JsonSetter(nulls = AS_EMPTY) Map<String, Settings> groupSettings,
        @JsonSetter(nulls = SET) @Nullable Settings topicDefaults,
        @JsonSetter(nulls = AS_EMPTY) List<Manifest.SchemaFile> schemas,
        @JsonSetter(nulls = SET) @Nullable Access access,

        @JsonSetter(nulls = SET) @JsonInclude(NON_NULL) @Nullable
        String accessMode,

        @JsonSetter(nulls = SET) @JsonInclude(NON_NULL) @Nullable
        Long reducedAt) {

    /** Format 4 adds the splits, which a reader must not ignore. Earlier formats have a subset of the fields. */
    static final long FORMAT = 4;

    private static final long FORMAT_WITHOUT_SPLITS = 3;

    record Growth(int formerCount, int count, List<Long> fences, boolean gapped) {}

    record Settings(Map<String, String> config) {}

    record Access(String mode, String entries) {}

    record Position(String topic, int partition, long offset, String metadata) {}

    record Start(String topic, int partition, long offset) {}

    record State(String topic, int partition, long start, long offset, String state) {}

    record Range(long from, long to) {}

    record Queue(
            Map<String, String> config,
            List<Start> startOffsets,
            @JsonSetter(nulls = AS_EMPTY) List<State> states) {

        static Queue of(QueueCopy queue) {
            return new Queue(
                    queue.settings(),
                    rows(queue.startOffsets(), (at, offset) -> new Start(at.topic(), at.partition(), offset)),
                    rows(
                            queue.states(),
                            (at, state) -> new State(
                                    at.topic(),
                                    at.partition(),
                                    state.startOffset(),
                                    state.readPosition(),
                                    state.encoded())));
        }

        QueueCopy toQueue() {
            var queue = new QueueCopy(config, new HashMap<>(), new HashMap<>());
            for (Start row : startOffsets) {
                require(row.offset() >= 0, "a queue has a negative offset");
                queue.startOffsets().put(new TopicPartition(row.topic(), row.partition()), row.offset());
            }
            for (State row : states) {
                require(row.offset() >= 0 && row.start() >= 0, "a queue has a negative offset");
                var state = new QueueState(row.start(), row.offset(), 0, row.state());
                queue.states().put(new TopicPartition(row.topic(), row.partition()), state);
            }
            return queue;
        }
    }

    record Topic(
            String name,
            String id,
            int replicas,
            Map<String, String> config,
            List<Log> partitions,

            @JsonSetter(nulls = AS_EMPTY) @JsonInclude(NON_EMPTY)
            List<Growth> splits) {

        static Topic of(Manifest.Topic topic) {
            TopicShape shape = topic.shape();
            List<Log> logs = topic.logs().stream().map(Log::of).toList();
            List<Growth> splits = shape.splits().stream()
                    .map(split -> new Growth(split.formerCount(), split.count(), split.fences(), split.gapped()))
                    .toList();
            return new Topic(shape.name(), shape.id().toString(), shape.replicas(), shape.config(), logs, splits);
        }

        Manifest.Topic toTopic() {
            require(
                    splits.stream().allMatch(split -> split.count() <= partitions.size()),
                    "a split has too many partitions");
            var growth = TopicGrowth.NONE.withSplits(splits.stream()
                    .map(split -> new Split(split.formerCount(), split.count(), split.fences(), split.gapped(), false))
                    .toList());
            var shape =
                    new TopicShape(name, UUID.fromString(id), partitions.size(), replicas, config).withSplitsOf(growth);
            return new Manifest.Topic(
                    shape,
                    IntStream.range(0, partitions.size())
                            .mapToObj(index -> partitions.get(index).toLog(shape.log(index)))
                            .toList());
        }
    }

    record Log(
            @JsonSetter(nulls = SET) @Nullable Long tieredFrom,
            long start,
            long end,
            long lastEpoch,
            @JsonSetter(nulls = AS_EMPTY) List<Range> excluded,
            List<Manifest.Segment> segments) {

        static Log of(Manifest.Log log) {
            return new Log(
                    log.tieredFrom(),
                    log.start(),
                    log.end(),
                    log.lastEpoch(),
                    rows(log.excluded(), Range::new),
                    log.segments());
        }

        Manifest.Log toLog(LogName name) {
            long reached = start;
            boolean first = true;
            for (Manifest.Segment segment : segments) {
                require(Backups.ID.matcher(segment.backup()).matches(), "a segment does not reference a backup");
                require(first ? segment.from() <= reached : segment.from() == reached, "a log has a gap");
                reached = segment.to();
                first = false;
            }
            require(first ? reached <= end : reached == end, "a log has no end offset");
            long from = Objects.requireNonNullElse(tieredFrom, start);
            require(from <= start, "the tiered records of a log begin after its start");
            NavigableMap<Long, Long> ranges = new TreeMap<>();
            for (Range range : excluded) {
                long previous = ranges.isEmpty() ? 0 : ranges.lastEntry().getValue();
                require(
                        previous <= range.from() && range.from() < range.to(),
                        "the excluded ranges of a log are not in order");
                ranges.put(range.from(), range.to());
            }
            return new Manifest.Log(name, from, start, end, lastEpoch, segments, ranges);
        }
    }

    static ManifestDocument of(Manifest manifest) {
        ExportedAccess access = manifest.access();
        AccessMode mode = manifest.accessMode();
        Instant reduced = manifest.reducedAt();
        return new ManifestDocument(
                manifest.topics().stream()
                                .allMatch(topic -> topic.shape().splits().isEmpty())
                        ? FORMAT_WITHOUT_SPLITS
                        : FORMAT,
                manifest.id(),
                manifest.clusterId(),
                manifest.began().toEpochMilli(),
                manifest.topics().stream().map(Topic::of).toList(),
                mapValues(
                        manifest.groups(),
                        positions -> rows(
                                positions,
                                (at, position) -> new Position(
                                        at.topic(), at.partition(), position.offset(), position.metadata()))),
                mapValues(manifest.queues(), Queue::of),
                mapValues(manifest.groupSettings().byGroup(), Settings::new),
                new Settings(manifest.topicDefaults().values()),
                manifest.schemas(),
                access == null ? null : new Access(access.mode().name(), access.encoded()),
                access != null || mode == null ? null : mode.name(),
                reduced == null ? null : reduced.toEpochMilli());
    }

    /** @throws IllegalArgumentException if the values are inconsistent */
    Manifest toManifest() {
        for (Manifest.SchemaFile file : schemas) {
            require(
                    Backups.ID.matcher(file.backup()).matches() && file.sha256().matches("[0-9a-f]{64}"),
                    "a schema file has an invalid name");
        }
        String mode = access == null ? accessMode : access.mode();
        return new Manifest(
                id,
                clusterId,
                Instant.ofEpochMilli(began),
                topics.stream().map(Topic::toTopic).toList(),
                mapValues(groups, ManifestDocument::toPositions),
                mapValues(queues, Queue::toQueue),
                access == null ? null : new ExportedAccess(AccessMode.valueOf(access.mode()), access.entries()),
                new GroupSettings(mapValues(groupSettings, Settings::config)),
                schemas,
                topicDefaults == null ? TopicDefaults.NONE : new TopicDefaults(topicDefaults.config()),
                mode == null ? null : AccessMode.valueOf(mode),
                reducedAt == null ? null : Instant.ofEpochMilli(reducedAt));
    }

    private static Map<TopicPartition, CommittedOffset> toPositions(List<Position> rows) {
        Map<TopicPartition, CommittedOffset> positions = new HashMap<>();
        rows.forEach(row -> positions.put(
                new TopicPartition(row.topic(), row.partition()),
                new CommittedOffset(row.offset(), -1, row.metadata())));
        return positions;
    }

    private static <K extends Comparable<K>, V, R> List<R> rows(Map<K, V> map, BiFunction<K, V, R> row) {
        return map.entrySet().stream()
                .sorted(Map.Entry.comparingByKey())
                .map(entry -> row.apply(entry.getKey(), entry.getValue()))
                .toList();
    }

    private static <V, R> Map<String, R> mapValues(Map<String, V> map, Function<V, R> convert) {
        Map<String, R> converted = new TreeMap<>();
        map.forEach((name, value) -> converted.put(name, convert.apply(value)));
        return converted;
    }

    static void require(boolean met, String otherwise) {
        if (!met) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
