package io.thalweg.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.metadata.model.TopicDefaults;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A manifest as two lines of JSON: its content, and the SHA-256 of that line. Pure. */
final class ManifestJson {

    private static final long FORMAT = 1;

    /** For a backup that has schemas or omits tiered records, which earlier releases would restore incompletely. */
    private static final long EXTENDED_FORMAT = 2;

    /** For a backup with excluded transactions, or with registry state of feature level 5. */
    private static final long EXTRAS_FORMAT = 3;

    private static final int SEAL_BYTES = seal(new byte[0]).length;

    private ManifestJson() {}

    private static long format(Manifest manifest) {
        if (manifest.schemas().stream().anyMatch(Manifest.SchemaFile::hasExtras)
                || manifest.logs().stream().anyMatch(log -> !log.excluded().isEmpty())) {
            return EXTRAS_FORMAT;
        }
        return manifest.needsTier() || !manifest.schemas().isEmpty() ? EXTENDED_FORMAT : FORMAT;
    }

    static byte[] write(Manifest manifest) {
        byte[] content = content(manifest);
        return ByteBuffer.allocate(content.length + SEAL_BYTES)
                .put(content)
                .put(seal(content))
                .array();
    }

    /** The first line alone. */
    static byte[] content(Manifest manifest) {
        Map<String, Object> groups = new TreeMap<>();
        manifest.groups()
                .forEach((group, positions) -> groups.put(
                        group,
                        positions.entrySet().stream()
                                .map(ManifestJson::positionJson)
                                .toList()));
        Map<String, Object> queues = new TreeMap<>();
        manifest.queues().forEach((name, queue) -> queues.put(name, queueJson(queue)));
        Map<String, Object> settings = new TreeMap<>();
        manifest.groupSettings()
                .byGroup()
                .forEach((group, config) -> settings.put(group, Json.object("config", new TreeMap<>(config))));
        ExportedAccess access = manifest.access();
        return Json.text(Json.object(
                        "format",
                        format(manifest),
                        "id",
                        manifest.id(),
                        "clusterId",
                        manifest.clusterId(),
                        "began",
                        manifest.began().toEpochMilli(),
                        "topics",
                        manifest.topics().stream().map(ManifestJson::topicJson).toList(),
                        "groups",
                        groups,
                        "queues",
                        queues,
                        "groupSettings",
                        settings,
                        "topicDefaults",
                        Json.object("config", manifest.topicDefaults().values()),
                        "schemas",
                        manifest.schemas().stream()
                                .map(file -> Json.object(
                                        "backup",
                                        file.backup(),
                                        "bytes",
                                        file.bytes(),
                                        "sha256",
                                        file.sha256(),
                                        "extras",
                                        file.hasExtras()))
                                .toList(),
                        "access",
                        access == null
                                ? null
                                : Json.object("mode", access.mode().name(), "entries", access.encoded())))
                .getBytes(UTF_8);
    }

    private static byte[] seal(byte[] content) {
        return ("\n{\"sha256\":\"" + sha256(content) + "\"}\n").getBytes(UTF_8);
    }

    static String sha256(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    private static Object positionJson(Map.Entry<TopicPartition, CommittedOffset> position) {
        return Json.object(
                "topic",
                position.getKey().topic(),
                "partition",
                position.getKey().partition(),
                "offset",
                position.getValue().offset(),
                "metadata",
                position.getValue().metadata());
    }

    private static Object queueJson(QueueCopy queue) {
        return Json.object(
                "config",
                new TreeMap<>(queue.settings()),
                "startOffsets",
                new TreeMap<>(queue.startOffsets())
                        .entrySet().stream()
                                .map(start -> Json.object(
                                        "topic", start.getKey().topic(),
                                        "partition", start.getKey().partition(),
                                        "offset", start.getValue()))
                                .toList(),
                "states",
                new TreeMap<>(queue.states())
                        .entrySet().stream()
                                .map(state -> Json.object(
                                        "topic",
                                        state.getKey().topic(),
                                        "partition",
                                        state.getKey().partition(),
                                        "start",
                                        state.getValue().startOffset(),
                                        "offset",
                                        state.getValue().readPosition(),
                                        "state",
                                        state.getValue().encoded()))
                                .toList());
    }

    private static Object topicJson(Manifest.Topic topic) {
        TopicShape shape = topic.shape();
        return Json.object(
                "name",
                shape.name(),
                "id",
                shape.id(),
                "replicas",
                shape.replicas(),
                "config",
                new TreeMap<>(shape.config()),
                "partitions",
                topic.logs().stream().map(ManifestJson::logJson).toList());
    }

    private static Object logJson(Manifest.Log log) {
        return Json.object(
                "tieredFrom",
                log.tieredFrom(),
                "start",
                log.start(),
                "end",
                log.end(),
                "lastEpoch",
                log.lastEpoch(),
                "excluded",
                log.excluded().entrySet().stream()
                        .map(range -> Json.object("from", range.getKey(), "to", range.getValue()))
                        .toList(),
                "segments",
                log.segments().stream().map(ManifestJson::segmentJson).toList());
    }

    private static Object segmentJson(Manifest.Segment segment) {
        return Json.object(
                "backup",
                segment.backup(),
                "from",
                segment.from(),
                "to",
                segment.to(),
                "bytes",
                segment.bytes(),
                "sha256",
                segment.sha256());
    }

    /** @throws IllegalArgumentException with what is wrong */
    static Manifest read(byte[] stored) {
        byte[] content = Arrays.copyOf(stored, Math.max(0, stored.length - SEAL_BYTES));
        require(
                Arrays.equals(seal(content), Arrays.copyOfRange(stored, content.length, stored.length)),
                "its checksum does not match");
        return parse(content);
    }

    /** The first line alone. */
    static Manifest parse(byte[] content) {
        Manifest manifest = parseWithoutSegments(content);
        require(
                manifest.logs().stream()
                        .allMatch(log ->
                                log.start() == log.end() || !log.segments().isEmpty()),
                "a log has no end offset");
        return manifest;
    }

    /** Also accepts logs without segments, whose batches are in the packs of a {@link StoredCut}. */
    static Manifest parseWithoutSegments(byte[] content) {
        var json = new Node(Json.parse(content, ManifestJson::compact));
        long format = json.number("format");
        require(format >= FORMAT && format <= EXTRAS_FORMAT, "it was written by a newer version of thalweg");
        Map<String, Map<TopicPartition, CommittedOffset>> groups = new TreeMap<>();
        json.at("groups").members().forEach((group, positions) -> groups.put(group, positions(positions)));
        Map<String, QueueCopy> queues = new TreeMap<>();
        // The backups of 0.2.0 have no such field.
        if (json.at("queues").value() != null) {
            json.at("queues").members().forEach((name, queue) -> queues.put(name, queue(queue)));
        }
        Map<String, Map<String, String>> settings = new TreeMap<>();
        // The backups of 0.3.0 have no such field.
        if (json.at("groupSettings").value() != null) {
            json.at("groupSettings").members().forEach((name, group) -> settings.put(name, config(group)));
        }
        Node access = json.at("access");
        return new Manifest(
                json.text("id"),
                json.text("clusterId"),
                Instant.ofEpochMilli(json.number("began")),
                json.at("topics").elements().stream().map(ManifestJson::topic).toList(),
                groups,
                queues,
                access.value() == null
                        ? null
                        : new ExportedAccess(AccessMode.valueOf(access.text("mode")), access.text("entries")),
                new GroupSettings(settings),
                // The backups of 0.3.0 have no such field.
                json.at("schemas").value() == null
                        ? List.of()
                        : json.at("schemas").elements().stream()
                                .map(ManifestJson::schemaFile)
                                .toList(),
                // The backups of 0.5.0 have no such field.
                json.at("topicDefaults").value() == null
                        ? TopicDefaults.NONE
                        : new TopicDefaults(config(json.at("topicDefaults"))));
    }

    private static Manifest.SchemaFile schemaFile(Node json) {
        boolean extras = json.at("extras").value() instanceof Boolean value && value;
        var file = new Manifest.SchemaFile(json.text("backup"), json.number("bytes"), json.text("sha256"), extras);
        require(
                Backups.ID.matcher(file.backup()).matches() && file.sha256().matches("[0-9a-f]{64}"),
                "a schema file has an invalid name");
        return file;
    }

    private static Map<TopicPartition, CommittedOffset> positions(Node json) {
        Map<TopicPartition, CommittedOffset> positions = new HashMap<>();
        for (Node position : json.elements()) {
            positions.put(
                    new TopicPartition(position.text("topic"), (int) position.number("partition")),
                    new CommittedOffset(position.number("offset"), -1, position.text("metadata")));
        }
        return positions;
    }

    /** A manifest can have hundreds of thousands of positions, and a command has a small heap. */
    private static Object compact(Map<String, @Nullable Object> object) {
        return object.containsKey("offset") && !object.containsValue(null) ? Map.copyOf(object) : object;
    }

    private static QueueCopy queue(Node json) {
        Map<TopicPartition, Long> startOffsets = new HashMap<>();
        for (Node start : json.at("startOffsets").elements()) {
            require(start.number("offset") >= 0, "a queue has a negative offset");
            startOffsets.put(
                    new TopicPartition(start.text("topic"), (int) start.number("partition")), start.number("offset"));
        }
        Map<TopicPartition, QueueState> states = new HashMap<>();
        // The backups of 0.3.0 have no such field.
        if (json.at("states").value() != null) {
            for (Node state : json.at("states").elements()) {
                require(state.number("offset") >= 0 && state.number("start") >= 0, "a queue has a negative offset");
                states.put(
                        new TopicPartition(state.text("topic"), (int) state.number("partition")),
                        new QueueState(state.number("start"), state.number("offset"), 0, state.text("state")));
            }
        }
        return new QueueCopy(config(json), startOffsets, states);
    }

    private static Map<String, String> config(Node json) {
        Map<String, String> config = new HashMap<>();
        json.at("config").members().forEach((key, value) -> config.put(key, value.as(String.class)));
        return config;
    }

    private static Manifest.Topic topic(Node json) {
        List<Node> logs = json.at("partitions").elements();
        var shape = new TopicShape(
                json.text("name"),
                UUID.fromString(json.text("id")),
                logs.size(),
                (int) json.number("replicas"),
                config(json));
        return new Manifest.Topic(
                shape,
                IntStream.range(0, logs.size())
                        .mapToObj(index -> log(shape.log(index), logs.get(index)))
                        .toList());
    }

    private static Manifest.Log log(LogName name, Node json) {
        List<Manifest.Segment> segments = new ArrayList<>();
        long reached = json.number("start");
        for (Node each : json.at("segments").elements()) {
            var segment = new Manifest.Segment(
                    each.text("backup"),
                    each.number("from"),
                    each.number("to"),
                    each.number("bytes"),
                    each.text("sha256"));
            require(Backups.ID.matcher(segment.backup()).matches(), "a segment does not reference a backup");
            require(segments.isEmpty() ? segment.from() <= reached : segment.from() == reached, "a log has a gap");
            reached = segment.to();
            segments.add(segment);
        }
        long end = json.number("end");
        require(segments.isEmpty() ? reached <= end : reached == end, "a log has no end offset");
        long start = json.number("start");
        // The backups of 0.3.0 have no such field.
        long tieredFrom = json.at("tieredFrom").value() == null ? start : json.number("tieredFrom");
        require(tieredFrom <= start, "the tiered records of a log begin after its start");
        return new Manifest.Log(
                name, tieredFrom, start, end, json.number("lastEpoch"), segments, excluded(json.at("excluded")));
    }

    private static NavigableMap<Long, Long> excluded(Node json) {
        NavigableMap<Long, Long> ranges = new TreeMap<>();
        // The backups of 0.4.0 have no such field.
        for (Node range : json.value() == null ? List.<Node>of() : json.elements()) {
            long reached = ranges.isEmpty() ? 0 : ranges.lastEntry().getValue();
            require(
                    reached <= range.number("from") && range.number("from") < range.number("to"),
                    "the excluded ranges of a log are not in order");
            ranges.put(range.number("from"), range.number("to"));
        }
        return ranges;
    }

    private static void require(boolean met, String otherwise) {
        if (!met) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /** A value of a parsed document. */
    private record Node(@Nullable Object value) {

        <T> T as(Class<T> type) {
            require(type.isInstance(value), "a field is missing or has the wrong type");
            return requireNonNull(type.cast(value));
        }

        Node at(String name) {
            return new Node(as(Map.class).get(name));
        }

        long number(String name) {
            return at(name).as(Long.class);
        }

        String text(String name) {
            return at(name).as(String.class);
        }

        List<Node> elements() {
            List<?> list = as(List.class);
            return list.stream().map(Node::new).toList();
        }

        Map<String, Node> members() {
            Map<?, ?> map = as(Map.class);
            Map<String, Node> members = new HashMap<>();
            map.forEach((name, member) -> members.put(String.valueOf(name), new Node(member)));
            return members;
        }
    }
}
