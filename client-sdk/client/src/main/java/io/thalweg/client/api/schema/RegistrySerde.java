package io.thalweg.client.api.schema;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serializer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A serde that uses the schema registry. It writes Confluent's wire format: a zero byte, the schema id in four bytes,
 * and the data. It also reads the values that the same serde writes without a registry, and those whose id or
 * GUID is in a record header. Thread-safe.
 *
 * <p>The first value for a topic, and the first value that is read with an id, block for calls to the registry. Later
 * values use a cache. If the registry does not respond, the serde throws {@link ErrorReason#REGISTRY_UNAVAILABLE}, on
 * which listeners wait.
 *
 * @param <T> type of the values
 */
public final class RegistrySerde<T> implements Serde<T> {
    private static final byte MAGIC = 0;
    private static final int HEADER_BYTES = 1 + Integer.BYTES;
    private static final byte GUID_MAGIC = 1;
    private static final int GUID_BYTES = 1 + 2 * Long.BYTES;
    private static final int MAX_CACHED = 10_000;
    private static final int RECORDS_PER_MISS = 1_000;

    private final SchemaRegistry registry;
    private final SchemaFormat<T> format;
    private final boolean keys;
    private final @Nullable UnaryOperator<String> naming;
    private final boolean autoRegister;
    private final boolean useLatest;
    private final Map<String, Serializer<T>> writers = new ConcurrentHashMap<>();
    private final Map<Integer, Deserializer<T>> readers = new ConcurrentHashMap<>();
    private final Map<ByteBuffer, Deserializer<T>> headerReaders = new ConcurrentHashMap<>();
    private final Map<ByteBuffer, Miss> headerMisses = new ConcurrentHashMap<>();
    private final Map<String, Deserializer<T>> plainReaders = new ConcurrentHashMap<>();

    // Most serdes use one topic and one id, and then need no lookup. The records are immutable, so races are harmless.
    private @Nullable TopicWriter<T> newestWriter;
    private @Nullable IdReader<T> newestReader;

    private record TopicWriter<T>(String topic, Serializer<T> writer) {}

    private record Miss(AtomicInteger uses, ThalwegException failure) {}

    private record IdReader<T>(int id, Deserializer<T> reader) {}

    private RegistrySerde(
            SchemaRegistry registry,
            SchemaFormat<T> format,
            boolean keys,
            @Nullable UnaryOperator<String> naming,
            boolean autoRegister,
            boolean useLatest) {
        this.registry = Objects.requireNonNull(registry, "the registry must not be null");
        this.format = format;
        this.keys = keys;
        this.naming = naming;
        this.autoRegister = autoRegister;
        this.useLatest = useLatest;
    }

    /** Creates a serde for a format. Applications call the method {@code registry} of a serde instead. */
    public static <T> RegistrySerde<T> of(SchemaRegistry registry, SchemaFormat<T> format) {
        return new RegistrySerde<>(registry, format, false, null, true, false);
    }

    /** Returns a serde whose default subject is {@code TOPIC-key} instead of {@code TOPIC-value}. */
    public RegistrySerde<T> forKeys() {
        return keys ? this : new RegistrySerde<>(registry, format, true, naming, autoRegister, useLatest);
    }

    /** Returns a serde that derives its subject from the topic with this function. */
    public RegistrySerde<T> subject(UnaryOperator<String> ofTopic) {
        Objects.requireNonNull(ofTopic, "the function must not be null");
        return new RegistrySerde<>(registry, format, keys, ofTopic, autoRegister, useLatest);
    }

    /**
     * Returns a serde that registers its schema, which is the default, or that fails with {@code SCHEMA_NOT_FOUND}
     * unless the subject has it.
     */
    public RegistrySerde<T> autoRegister(boolean enabled) {
        return new RegistrySerde<>(registry, format, keys, naming, enabled, useLatest);
    }

    /**
     * Returns a serde that registers nothing, and writes with the version that is the latest at its first send to a
     * topic. That version can be a union of several record types. For Avro and JSON only; JSON is not validated.
     */
    public RegistrySerde<T> useLatestVersion() {
        return new RegistrySerde<>(registry, format, keys, naming, autoRegister, true);
    }

    /**
     * Registers or finds the schema now, so that no send to this topic waits for the registry. Returns this serde. Call
     * it last, because the other methods return a serde with an empty cache.
     *
     * @throws ThalwegException if the registry rejects the schema, or is unavailable
     */
    public RegistrySerde<T> preload(String topic) {
        loadWriter(topic);
        return this;
    }

    /** Returns the underlying serde, which does not use the registry. */
    public Serde<T> plain() {
        return format.plain();
    }

    @Override
    public byte[] serialize(String topic, T value) {
        TopicWriter<T> newest = newestWriter;
        Serializer<T> writer = newest != null && newest.topic().equals(topic) ? newest.writer() : writers.get(topic);
        return (writer != null ? writer : loadWriter(topic)).serialize(topic, value);
    }

    @Override
    public T deserialize(String topic, ByteBuffer data) {
        int start = data.position();
        if (!startsWithId(data)) {
            return plainReader(topic).deserialize(topic, data);
        }
        int stored = data.getInt(start + 1);
        int id = data.order().equals(ByteOrder.BIG_ENDIAN) ? stored : Integer.reverseBytes(stored);
        IdReader<T> newest = newestReader;
        Deserializer<T> reader = newest != null && newest.id() == id ? newest.reader() : readers.get(id);
        return (reader != null ? reader : loadReader(id)).deserialize(topic, data.position(start + HEADER_BYTES));
    }

    private static boolean startsWithId(ByteBuffer data) {
        return data.remaining() >= HEADER_BYTES && data.get(data.position()) == MAGIC;
    }

    @Override
    public T deserializeWithSchemaHeader(String topic, ByteBuffer data, byte[] header) {
        boolean hasGuid = header.length >= GUID_BYTES && header[0] == GUID_MAGIC;
        // JSON describes itself, so its reader needs no schema.
        if (format.type() == SchemaType.JSON || !(hasGuid || startsWithId(ByteBuffer.wrap(header)))) {
            return deserialize(topic, data);
        }
        ByteBuffer name = ByteBuffer.wrap(Arrays.copyOf(header, hasGuid ? GUID_BYTES : HEADER_BYTES));
        if (format.type() == SchemaType.PROTOBUF) {
            // No message starts with a zero, so the header of such data was copied from another record.
            return startsWithId(data) ? deserialize(topic, data) : readMessage(topic, data, header, name);
        }
        if (startsWithId(data)) {
            try {
                return either(
                        () -> headerReaderUnlessMissed(name).deserialize(topic, data.duplicate()),
                        () -> deserialize(topic, data));
            } catch (RuntimeException e) {
                // The record may need its header, so a retry asks the registry again.
                headerMisses.remove(name);
                throw e;
            }
        }
        Supplier<T> byHeader = () -> headerReader(name).deserialize(topic, data);
        return startsWithFingerprint(data)
                ? either(() -> deserialize(topic, data.duplicate()), byHeader)
                : byHeader.get();
    }

    /** The header ends with the message indexes. Without access to its schema, the data counts as a bare message. */
    private T readMessage(String topic, ByteBuffer data, byte[] header, ByteBuffer name) {
        Deserializer<T> reader;
        try {
            reader = headerReaderUnlessMissed(name);
        } catch (ThalwegException e) {
            if (isOutage(e)) {
                throw e;
            }
            return deserialize(topic, data);
        }
        int indexBytes = header.length - name.remaining();
        ByteBuffer indexed = ByteBuffer.allocate(indexBytes + data.remaining());
        return reader.deserialize(
                topic,
                indexed.put(header, name.remaining(), indexBytes).put(data).flip());
    }

    /** Avro's single-object encoding, which the serde writes without a registry. */
    private static boolean startsWithFingerprint(ByteBuffer data) {
        return data.remaining() >= 2 + Long.BYTES
                && data.get(data.position()) == (byte) 0xC3
                && data.get(data.position() + 1) == 1;
    }

    /** If neither reading succeeds, a failure of the registry takes precedence, because the record may be valid. */
    private T either(Supplier<T> first, Supplier<T> second) {
        try {
            return first.get();
        } catch (RuntimeException e) {
            if (isOutage(e)) {
                throw e;
            }
            try {
                return second.get();
            } catch (RuntimeException other) {
                throw isOutage(other) || hasReason(other, ErrorReason.REGISTRY_UNAVAILABLE) ? other : e;
            }
        }
    }

    private static boolean isOutage(RuntimeException e) {
        return hasReason(e, ErrorReason.INTERRUPTED)
                || (hasReason(e, ErrorReason.REGISTRY_UNAVAILABLE) && !hasReason(e.getCause(), ErrorReason.FORBIDDEN));
    }

    private static boolean hasReason(@Nullable Throwable e, ErrorReason reason) {
        return e instanceof ThalwegException failure && failure.reason() == reason;
    }

    private Deserializer<T> headerReaderUnlessMissed(ByteBuffer name) {
        Miss miss = headerMisses.get(name);
        if (miss != null && miss.uses().incrementAndGet() < RECORDS_PER_MISS) {
            throw miss.failure();
        }
        headerMisses.remove(name);
        try {
            return headerReader(name);
        } catch (ThalwegException e) {
            if (!isOutage(e)) {
                cache(headerMisses, name, new Miss(new AtomicInteger(), e));
            }
            throw e;
        }
    }

    private Deserializer<T> headerReader(ByteBuffer name) {
        Deserializer<T> known = headerReaders.get(name);
        if (known != null) {
            return known;
        }
        int id = name.getInt(1);
        if (name.get(0) == GUID_MAGIC) {
            var guid = new UUID(name.getLong(1), name.getLong(1 + Long.BYTES));
            id = forReader(guid, () -> registry.idOf(guid));
        }
        return cache(headerReaders, name, reader(id, format::exactReader));
    }

    private String subjectOf(String topic) {
        return naming != null ? naming.apply(topic) : topic + (keys ? "-key" : "-value");
    }

    private Serializer<T> loadWriter(String topic) {
        String subject = subjectOf(topic);
        Serializer<T> writer = useLatest
                ? latestWriter(subject)
                : format.writer(header(
                        versionOf(subject, format.definition(this::versionOf)).id()));
        newestWriter = new TopicWriter<>(topic, writer);
        return cache(writers, topic, writer);
    }

    private static byte[] header(int id) {
        byte[] header = new byte[HEADER_BYTES];
        ByteBuffer.wrap(header).put(MAGIC).putInt(id);
        return header;
    }

    private Serializer<T> latestWriter(String subject) {
        String action = "write with the latest version of subject " + subject;
        List<SchemaVersion> versions = forWriter(action, subject, () -> registry.versions(subject, false));
        ResolvedSchema latest = resolve(versions.get(versions.size() - 1).id());
        try {
            return format.writer(header(latest.id()), ofOwnType(latest));
        } catch (IllegalArgumentException e) {
            throw ThalwegException.of(
                    ErrorReason.SCHEMA_INCOMPATIBLE,
                    "cannot " + action + ": " + e.getMessage(),
                    Map.of("subject", subject),
                    e);
        }
    }

    private SchemaVersion versionOf(String subject, SchemaDefinition schema) {
        String action = (autoRegister ? "register" : "find") + " the schema in subject " + subject;
        SchemaRegistry matching = registry.matchingEqual();
        return forWriter(
                action,
                subject,
                () -> autoRegister ? matching.register(subject, schema) : matching.find(subject, schema));
    }

    private static <R> R forWriter(String action, String subject, Supplier<CompletableFuture<R>> call) {
        try {
            return await(call);
        } catch (RejectedException e) {
            Map<String, String> details = new HashMap<>(e.details());
            details.put("subject", subject);
            throw ThalwegException.of(e.reason(), "cannot " + action + ": " + e.getMessage(), details, e);
        } catch (ThalwegException e) {
            throw unavailable(action, e);
        }
    }

    private Deserializer<T> loadReader(int id) {
        Deserializer<T> reader = reader(id, format::reader);
        newestReader = new IdReader<>(id, reader);
        return cache(readers, id, reader);
    }

    private Deserializer<T> reader(int id, Function<ResolvedSchema, Deserializer<T>> factory) {
        ResolvedSchema writer = resolve(id);
        try {
            return factory.apply(ofOwnType(writer));
        } catch (RuntimeException e) {
            // The schema of an id never changes, so the failure is cached too.
            return (topic, data) -> {
                throw new IllegalArgumentException("cannot read values of schema " + id + ": " + e.getMessage(), e);
            };
        }
    }

    private ResolvedSchema ofOwnType(ResolvedSchema resolved) {
        if (resolved.schema().type() != format.type()) {
            throw new IllegalArgumentException(
                    "its type is " + resolved.schema().type() + ", not " + format.type());
        }
        return resolved;
    }

    private ResolvedSchema resolve(int id) {
        return forReader(id, () -> registry.resolve(id));
    }

    /** Only an id that does not exist is the record's fault. A missing permission, for example, affects all records. */
    private static <R> R forReader(Object id, Supplier<CompletableFuture<R>> call) {
        try {
            return await(call);
        } catch (ThalwegException e) {
            throw e.reason() == ErrorReason.SCHEMA_NOT_FOUND ? e : unavailable("fetch schema " + id, e);
        }
    }

    private Deserializer<T> plainReader(String topic) {
        Deserializer<T> known = plainReaders.get(topic);
        return known != null ? known : cache(plainReaders, topic, format.plainReader(() -> versions(subjectOf(topic))));
    }

    private List<ResolvedSchema> versions(String subject) {
        List<SchemaVersion> versions;
        try {
            versions = await(() -> registry.versions(subject, true));
        } catch (ThalwegException e) {
            if (e.reason() == ErrorReason.SCHEMA_NOT_FOUND) {
                return List.of();
            }
            throw unavailable("list the versions of subject " + subject, e);
        }
        return versions.stream()
                .filter(each -> each.schema().type() == format.type())
                .map(each -> each.schema().references().isEmpty() && format.type() != SchemaType.PROTOBUF
                        ? new ResolvedSchema(each.id(), each.schema(), List.of())
                        : resolve(each.id()))
                .toList();
    }

    /** Concurrent misses may load the same entry, because no lock may be held during a call. */
    private static <K, V> V cache(Map<K, V> cache, K key, V value) {
        if (cache.size() >= MAX_CACHED) {
            cache.keySet().stream().findAny().ifPresent(cache::remove);
        }
        cache.put(key, value);
        return value;
    }

    private static <R> R await(Supplier<CompletableFuture<R>> call) {
        try {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            return call.get().get();
        } catch (ExecutionException e) {
            throw ThalwegException.from(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ThalwegException.of(ErrorReason.INTERRUPTED, "the thread was interrupted");
        }
    }

    private static ThalwegException unavailable(String action, ThalwegException cause) {
        if (cause.reason() == ErrorReason.INTERRUPTED) {
            return ThalwegException.of(
                    cause.reason(), "cannot " + action + ": " + cause.getMessage(), Map.of("registry", action), null);
        }
        return ThalwegException.of(
                ErrorReason.REGISTRY_UNAVAILABLE,
                "cannot " + action + ": " + cause.getMessage(),
                Map.of("cause", cause.reason().name()),
                cause);
    }
}
