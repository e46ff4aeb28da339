package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.cli.copy.TargetSchemas;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the target's schemas like those of another registry. It polls, and it also copies at once when a record has a
 * new id, so that a consumer in the target finds the schema of every record. For one thread.
 */
final class RegistryMirror {

    private static final Duration MIN_POLL_INTERVAL = Duration.ofSeconds(10);

    /** Records wait during a poll, so the interval is at least this multiple of a poll's duration. */
    private static final int POLL_INTERVAL_FACTOR = 10;

    /** Other data can start with a zero byte too. After this many misses, a field's lookups are limited. */
    private static final int MAX_MISSES = 20;

    /** Limited lookups cover this many ids after the highest one. */
    private static final int MAX_ID_DISTANCE = 1_000;

    private static final int MAX_REMEMBERED = 100_000;

    private static final Set<String> GUID_HEADERS = Set.of("__key_schema_id", "__value_schema_id");

    /** A version byte and the GUID. Message indexes may follow. */
    private static final int GUID_BYTES = 17;

    /** The keys or the values of a topic. */
    private record Field(String topic, boolean isKey) {}

    private record Use(Field field, int id) {}

    private final RegistryReader source;
    private final TargetSchemas target;
    private final Set<Use> lookedUp = new HashSet<>();
    private final Map<Field, Integer> misses = new HashMap<>();
    private final Set<ByteBuffer> seenGuids = new HashSet<>();
    private int highestId;
    private long nextPollNanos;

    RegistryMirror(RegistryReader source, TargetSchemas target) {
        this.source = source;
        this.target = target;
    }

    /** Copies every schema that was registered before this call. */
    void copy() {
        long began = System.nanoTime();
        try {
            SchemaSource.Part registry = source.read();
            target.copy(parts -> parts.accept(registry));
            highestId = Math.max(highestId, registry.highestId());
        } finally {
            long now = System.nanoTime();
            nextPollNanos = now + Math.max(MIN_POLL_INTERVAL.toNanos(), POLL_INTERVAL_FACTOR * (now - began));
        }
    }

    void poll() {
        if (System.nanoTime() - nextPollNanos >= 0) {
            copy();
            target.keepImporting();
        }
    }

    /** Copies the new schemas of these records, and reserves the ids whose schemas are excluded or deleted. */
    void cover(Collection<KafkaReader.Chunk> chunks) {
        Set<Use> uses = new HashSet<>();
        Set<ByteBuffer> guids = new HashSet<>();
        for (KafkaReader.Chunk chunk : chunks) {
            for (var record : chunk.records()) {
                addUse(record.topic(), true, record.key(), uses);
                addUse(record.topic(), false, record.value(), uses);
                for (var header : record.headers()) {
                    if (GUID_HEADERS.contains(header.key()) && header.value() != null) {
                        guids.add(ByteBuffer.wrap(Arrays.copyOf(header.value(), GUID_BYTES)));
                    }
                }
            }
        }
        if (lookedUp.size() + seenGuids.size() >= MAX_REMEMBERED) {
            seenGuids.clear();
            lookedUp.clear();
            misses.clear();
        }
        List<Use> found = uses.stream().filter(this::lookUp).toList();
        if (!found.isEmpty() || !seenGuids.containsAll(guids)) {
            copy();
            seenGuids.addAll(guids);
            int highestFound = highestOf(found);
            if (highestFound > highestId) {
                source.forgetVersions();
                copy();
            }
            highestId = Math.max(highestId, highestFound);
            lookedUp.addAll(found);
        }
        target.reserve(highestOf(uses));
    }

    private void addUse(String topic, boolean isKey, byte @Nullable [] data, Set<Use> uses) {
        if (data != null && data.length > Integer.BYTES && data[0] == 0) {
            int id = ByteBuffer.wrap(data).getInt(1);
            if (target.mayLack(id)) {
                uses.add(new Use(new Field(topic, isKey), id));
            }
        }
    }

    /** Returns whether the id is new to this field, and the source has it. */
    private boolean lookUp(Use use) {
        boolean near = use.id() > highestId && use.id() - highestId <= MAX_ID_DISTANCE;
        if (lookedUp.contains(use) || (!near && misses.getOrDefault(use.field(), 0) >= MAX_MISSES)) {
            return false;
        }
        if (source.hasId(use.id())) {
            return true;
        }
        lookedUp.add(use);
        misses.merge(use.field(), 1, Integer::sum);
        return false;
    }

    private static int highestOf(Collection<Use> uses) {
        return uses.stream().mapToInt(Use::id).max().orElse(0);
    }

    void endImport() {
        target.endImport();
    }
}
