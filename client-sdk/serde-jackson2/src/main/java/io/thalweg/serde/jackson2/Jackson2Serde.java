package io.thalweg.serde.jackson2;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.exc.MismatchedInputException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.serde.Serde;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A JSON serde for one type, based on Jackson 2. Thread-safe.
 *
 * @param <T> type of the values
 */
public final class Jackson2Serde<T> implements Serde<T> {
    private static final ObjectMapper DEFAULT = JsonMapper.builder()
            .findAndAddModules()
            .addModule(EmptyObjectCheck.module())
            .addModule(AbsentPrimitives.module())
            .addModule(NumberCheck.module())
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .build();
    private static final ObjectMapper DEFAULT_READER = restoring(DEFAULT);

    private final ObjectMapper mapper;
    private final ObjectMapper reader;
    private final JavaType type;
    private final boolean generic;

    /** Whether a record was readable only without restoring its fields. Jackson does not cache that failure. */
    private volatile boolean triesPlainFirst;

    private Jackson2Serde(ObjectMapper mapper, ObjectMapper reader, Type type) {
        this(mapper, reader, mapper.constructType(type), !(type instanceof Class));
    }

    private Jackson2Serde(ObjectMapper mapper, ObjectMapper reader, JavaType type, boolean generic) {
        this.mapper = mapper;
        this.reader = reader;
        this.type = type;
        this.generic = generic;
    }

    private static ObjectMapper restoring(ObjectMapper mapper) {
        return mapper.copy()
                .registerModules(NumberCheck.module(), FieldRestorer.module(mapper.getSerializationConfig()));
    }

    /**
     * Returns a serde that uses the Jackson modules on the class path. As in Jackson 3, times are written as text and
     * unknown properties are ignored. It reads a property without a setter into its field. It rejects a
     * fraction for an integer, null for a primitive, and an object that would be written without any of its fields.
     */
    public static <T> Jackson2Serde<T> of(Class<T> type) {
        return new Jackson2Serde<>(DEFAULT, DEFAULT_READER, type);
    }

    /** Returns a serde that uses this mapper as it is, without further checks. See {@link #restoreFields}. */
    public static <T> Jackson2Serde<T> of(Class<T> type, ObjectMapper mapper) {
        return new Jackson2Serde<>(mapper, mapper, type);
    }

    /** Returns a serde for a generic type: {@code Jackson2Serde.of(new TypeReference<List<Order>>() {})}. */
    public static <T> Jackson2Serde<T> of(TypeReference<T> type) {
        return new Jackson2Serde<>(DEFAULT, DEFAULT_READER, type.getType());
    }

    /** Returns a serde for a generic type that uses this mapper. */
    public static <T> Jackson2Serde<T> of(TypeReference<T> type, ObjectMapper mapper) {
        return new Jackson2Serde<>(mapper, mapper, type.getType());
    }

    /** Returns a serde for a type that is known only at run time. Intended for frameworks. */
    public static Jackson2Serde<Object> ofType(Type type, ObjectMapper mapper) {
        return new Jackson2Serde<>(mapper, mapper, type);
    }

    /**
     * Returns a serde that also reads the properties that its mapper writes but cannot set, or rejects their class, and
     * that rounds no decimal to an integer or an untyped {@code double}. It also rejects an object that would be
     * written without any of its fields. It uses copies of the mapper. A serde with the default mapper does this
     * already.
     *
     * @throws IllegalStateException if the mapper's class does not support {@link ObjectMapper#copy}
     */
    public Jackson2Serde<T> restoreFields() {
        if (mapper.equals(DEFAULT)) {
            return this;
        }
        ObjectMapper writer = mapper.copy().registerModule(EmptyObjectCheck.module());
        return new Jackson2Serde<>(writer, restoring(mapper), type, generic);
    }

    /**
     * Returns a serde that uses the schema registry. It does not validate values against the schema.
     *
     * @param schema the text of the JSON Schema that describes the values
     */
    public RegistrySerde<T> registry(SchemaRegistry registry, String schema, SchemaReference... references) {
        return RegistrySerde.of(registry, SchemaFormat.json(this, schema, List.of(references)));
    }

    @Override
    public byte[] serialize(String topic, T value) {
        try {
            return writerOf(value).writeValueAsBytes(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** The value's class has the properties of a subclass; only the declared type has the type ids of its elements. */
    private ObjectWriter writerOf(T value) {
        if (!generic) {
            return mapper.writer();
        }
        return mapper.writerFor(
                type.isContainerType()
                        ? type
                        : mapper.getTypeFactory().constructSpecializedType(type, value.getClass(), true));
    }

    @Override
    public T deserialize(String topic, ByteBuffer data) {
        try {
            if (data.hasArray()) {
                return read(topic, data.array(), data.arrayOffset() + data.position(), data.remaining());
            }
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            return read(topic, copy, 0, copy.length);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    /** A property that cannot be set is harmless if the class computes the same value, as a constructor may. */
    private T read(String topic, byte[] bytes, int offset, int length) throws IOException {
        boolean plainFirst = triesPlainFirst;
        T value = plainFirst ? readPlainly(topic, bytes, offset, length) : null;
        try {
            return value != null ? value : readWith(reader, bytes, offset, length);
        } catch (JsonMappingException e) {
            value = plainFirst || reader.equals(mapper) ? null : readPlainly(topic, bytes, offset, length);
            if (value == null) {
                throw e;
            }
            triesPlainFirst = true;
            return value;
        }
    }

    /** Reads without restoring fields. Returns null if that fails or loses anything. */
    private @Nullable T readPlainly(String topic, byte[] bytes, int offset, int length) {
        try {
            T value = readWith(mapper, bytes, offset, length);
            return value != null && LossCheck.isLossless(mapper, bytes, offset, length, serialize(topic, value))
                    ? value
                    : null;
        } catch (IOException | UncheckedIOException e) {
            return null;
        }
    }

    /** {@code FAIL_ON_TRAILING_TOKENS} would also apply to nested reads, and so reject Kotlin's value classes. */
    private T readWith(ObjectMapper chosen, byte[] bytes, int offset, int length) throws IOException {
        if (reader.equals(mapper)) {
            return chosen.readValue(bytes, offset, length, type);
        }
        try (JsonParser json = new ExactDecimals(chosen.createParser(bytes, offset, length))) {
            T value = chosen.readValue(json, type);
            if (mapper.equals(DEFAULT) && json.nextToken() != null) {
                throw MismatchedInputException.from(
                        json, type, "Trailing token after the value; write one JSON value per record");
            }
            return value;
        }
    }
}
