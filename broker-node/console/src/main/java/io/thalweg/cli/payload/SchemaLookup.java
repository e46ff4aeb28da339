package io.thalweg.cli.payload;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaVersion;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decodes keys or values with the schemas whose ids they carry. Not thread-safe.
 *
 * <p>Other binary data can look like any number of ids. Therefore, unless the user asked for schemas, the lookups are
 * limited, and the schemas of other topics are not used. An outage of the registry never changes the format: a lookup
 * fails, unless the cluster has no schemas.
 */
public final class SchemaLookup {
    static final int MAX_MISSES = 20;
    static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(30);
    private static final int MAX_CACHED = 1_000;
    private static final int GUID_BYTES = 1 + 2 * Long.BYTES;
    private static final int EMPTY_REGISTRY_TIMEOUT_SECONDS = 10;
    private static final long UNKNOWN_REVISION = -1;

    private record Use(int id, List<String> topics) {}

    private final SchemaAdmin registry;
    private final String part;
    private final boolean required;
    private final Consumer<String> notes;
    private final LongSupplier nanoClock;
    private final Map<Use, PayloadCodec> codecs = new HashMap<>();
    /** By the id or GUID in a header. */
    private final Map<Object, PayloadCodec> headerCodecs = new HashMap<>();

    private final Set<String> notedCauses = new HashSet<>();
    private MessageChoice choice = MessageChoice.NONE;

    // These results last until the revision changes, so that they outlast an outage.
    private final Set<Object> misses = new HashSet<>();
    private final Set<Use> unlisted = new HashSet<>();
    private final Map<String, Set<Integer>> idsByTopic = new HashMap<>();
    private long revision = UNKNOWN_REVISION;

    // These two fields are reset after RETRY_NANOS.
    private int recentMisses;
    private boolean emptyAndUnavailable;

    private long resetNanos;

    /**
     * @param part {@code key} or {@code value}
     * @param required whether the user said that the data has schemas
     */
    public SchemaLookup(
            SchemaAdmin registry, String part, boolean required, Consumer<String> notes, LongSupplier nanoClock) {
        this.registry = registry;
        this.part = part;
        this.required = required;
        this.notes = notes;
        this.nanoClock = nanoClock;
        resetNanos = nanoClock.getAsLong() - RETRY_NANOS;
    }

    public String part() {
        return part;
    }

    /** Sets how ambiguous Protobuf data is read. Call it before decoding. */
    public void prefer(MessageChoice chosen) {
        choice = chosen;
    }

    /**
     * Returns JSON, or null if the bytes are not data of a registered schema.
     *
     * @param topics the topics that the record was written to, the original one first; asked only if there is an id
     * @throws ThalwegException if the registry cannot tell
     */
    public @Nullable String decode(byte[] bytes, Supplier<List<String>> topics) {
        int id = PayloadCodec.idOf(bytes);
        if (id == 0) {
            return null;
        }
        var use = new Use(id, topics.get());
        try {
            PayloadCodec codec = codecs.containsKey(use) ? codecs.get(use) : fetch(use, bytes.length);
            return codec == null ? null : codec.decode(bytes, text -> note(text, "with schema " + id + ", " + text));
        } catch (IllegalArgumentException e) {
            note("mismatch", "data that starts with schema id " + id + " cannot be decoded: " + e.getMessage());
            return null;
        }
    }

    /** Like {@link #decode}, for a record with a header that has the id or the GUID, and then any message indexes. */
    public @Nullable String decodeWithHeader(byte[] header, byte[] bytes, Supplier<List<String>> topics) {
        boolean hasGuid = header.length >= GUID_BYTES && header[0] == 1;
        if (!hasGuid && PayloadCodec.idOf(header) == 0) {
            return decode(bytes, topics);
        }
        ByteBuffer fields = ByteBuffer.wrap(header);
        Object id = hasGuid ? new UUID(fields.getLong(1), fields.getLong(1 + Long.BYTES)) : fields.getInt(1);
        byte[] joined = Arrays.copyOf(header, header.length + bytes.length);
        System.arraycopy(bytes, 0, joined, header.length, bytes.length);
        try {
            return headerCodec(id)
                    .decodeAfter(
                            hasGuid ? GUID_BYTES : PayloadCodec.HEADER_BYTES,
                            joined,
                            text -> note(text, "with schema " + id + ", " + text));
        } catch (IllegalArgumentException e) {
            // An application may have copied the headers of the record from which it derived this one.
            String json = decode(bytes, topics);
            if (json == null) {
                note(
                        "header",
                        "a " + part + " whose header names schema " + id + " cannot be decoded: " + e.getMessage());
            }
            return json;
        }
    }

    private PayloadCodec headerCodec(Object id) {
        PayloadCodec known = headerCodecs.get(id);
        if (known != null) {
            return known;
        }
        expireMisses();
        ResolvedSchema schema = emptyAndUnavailable || !misses.add(id)
                ? null
                : await(
                        id instanceof UUID guid
                                ? registry.idOf(guid).thenCompose(registry::resolve)
                                : registry.resolve((int) id));
        if (schema == null) {
            throw new IllegalArgumentException("the registry does not return that schema");
        }
        var codec = new PayloadCodec(schema, null, choice);
        if (headerCodecs.size() >= MAX_CACHED) {
            headerCodecs.clear();
        }
        headerCodecs.put(id, codec);
        misses.remove(id);
        return codec;
    }

    private @Nullable PayloadCodec fetch(Use use, int length) {
        expireMisses();
        // A long also starts with a zero, and its next bytes may equal the id of a shared schema.
        boolean doubtful = !required && (length == Long.BYTES || recentMisses >= MAX_MISSES);
        if (emptyAndUnavailable || misses.contains(use) || (doubtful && !isListed(use))) {
            return null;
        }
        misses.add(use);
        recentMisses++;
        ResolvedSchema schema = await(registry.resolve(use.id()));
        if (schema == null) {
            return null;
        }
        var codec = new PayloadCodec(schema, null, choice);
        if (!required && !doubtful && !isRelated(use, codec)) {
            note(
                    "unrelated",
                    "a " + part + " starts with the id of schema " + use.id()
                            + ", which belongs to another topic; to decode such data, add --" + part
                            + "-format schema");
            return null;
        }
        if (codecs.size() >= MAX_CACHED) {
            codecs.clear();
        }
        codecs.put(use, codec);
        misses.remove(use);
        recentMisses--;
        return codec;
    }

    private void expireMisses() {
        boolean full = misses.size() + unlisted.size() + idsByTopic.size() >= MAX_CACHED;
        if (!full && nanoClock.getAsLong() - resetNanos < RETRY_NANOS) {
            return;
        }
        long current = localRevision();
        // A new ACL does not change the revision.
        if (full
                || current != revision
                || current == UNKNOWN_REVISION
                || notedCauses.contains(ErrorReason.FORBIDDEN.name())) {
            misses.clear();
            unlisted.clear();
            idsByTopic.clear();
        }
        revision = current;
        recentMisses = 0;
        emptyAndUnavailable = false;
        resetNanos = nanoClock.getAsLong();
    }

    /** A broker reports its revision even without a metadata quorum. */
    private long localRevision() {
        return registry.revision(false).exceptionally(unreachable -> revision).join();
    }

    /** Returns whether the id is a version of {@code TOPIC-key} or {@code TOPIC-value}, whichever is decoded. */
    private boolean isListed(Use use) {
        boolean mayRefresh = recentMisses < MAX_MISSES && !unlisted.contains(use);
        for (String topic : use.topics()) {
            Set<Integer> ids = idsByTopic.get(topic);
            // An existing subject may have gained a version since it was listed.
            if (ids == null || (mayRefresh && !ids.isEmpty() && !ids.contains(use.id()))) {
                ids = versions(topic).stream().map(SchemaVersion::id).collect(Collectors.toSet());
                idsByTopic.put(topic, ids);
                unlisted.add(use);
                recentMisses++;
            }
            if (ids.contains(use.id())) {
                return true;
            }
        }
        return false;
    }

    private List<SchemaVersion> versions(String topic) {
        return Objects.requireNonNullElse(await(registry.versions(topic + "-" + part, true)), List.of());
    }

    private boolean isRelated(Use use, PayloadCodec codec) {
        // Lists need a metadata quorum, but these two calls, which cover the usual case, do not.
        boolean found = registry.get(use.id())
                .thenCompose(schema -> registry.find(use.topics().get(0) + "-" + part, schema))
                .handle((version, failure) -> failure == null)
                .join();
        if (found) {
            return true;
        }
        List<String> subjects = Objects.requireNonNullElse(await(registry.subjectsOf(use.id())), List.of());
        return subjects.stream().anyMatch(subject -> isOwnOrShared(subject, use.topics(), codec))
                || use.topics().stream().anyMatch(topic -> isReferenced(use.id(), topic));
    }

    /** The subjects {@code TOPIC-key}, {@code TOPIC-value} and {@code TOPIC-RECORD} have a topic; others are shared. */
    private static boolean isOwnOrShared(String subject, List<String> topics, PayloadCodec codec) {
        return Stream.concat(Stream.of("key", "value"), codec.recordNames())
                .filter(name -> subject.endsWith("-" + name))
                .findFirst()
                .map(name -> topics.contains(subject.substring(0, subject.length() - name.length() - 1)))
                .orElse(true);
    }

    /** A topic with several record types can list them as references of its latest version. */
    private boolean isReferenced(int id, String topic) {
        List<SchemaVersion> versions = versions(topic);
        ResolvedSchema latest = versions.isEmpty()
                ? null
                : await(registry.resolve(versions.get(versions.size() - 1).id()));
        return latest != null && latest.dependencies().stream().anyMatch(version -> version.id() == id);
    }

    private <T> @Nullable T await(CompletableFuture<T> response) {
        try {
            return required || revision != 0
                    ? response.join()
                    : response.copy()
                            .orTimeout(EMPTY_REGISTRY_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                            .join();
        } catch (CompletionException e) {
            ThalwegException failure = e.getCause() instanceof TimeoutException
                    ? ThalwegException.of(ErrorReason.TIMED_OUT, "the registry does not respond")
                    : ThalwegException.from(e);
            if (failure.reason() != ErrorReason.SCHEMA_NOT_FOUND) {
                tolerateOrThrow(failure);
            }
            return null;
        }
    }

    private void tolerateOrThrow(ThalwegException failure) {
        ErrorReason reason = failure.reason();
        if (required) {
            throw failure;
        }
        if (reason == ErrorReason.FORBIDDEN || reason == ErrorReason.SCHEMA_INVALID) {
            note(reason.name(), "data that may have a schema is printed undecoded: " + failure.getMessage());
        } else if (localRevision() == 0) {
            emptyAndUnavailable = true;
        } else {
            throw failure;
        }
    }

    private void note(String cause, String text) {
        if (notedCauses.add(cause)) {
            notes.accept(text);
        }
    }
}
