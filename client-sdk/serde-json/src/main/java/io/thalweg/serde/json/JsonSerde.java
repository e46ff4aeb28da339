package io.thalweg.serde.json;

import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.serde.Serde;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A JSON serde for one type, based on Jackson 3. Thread-safe.
 *
 * @param <T> type of the values
 */
public final class JsonSerde<T> implements Serde<T> {
    private static final ObjectMapper DEFAULT =
            JsonMapper.builder().addModule(EmptyObjectCheck.module()).build();

    /** Only the reader has Kotlin's module, because modules change the names and formats that are written. */
    private static final ObjectMapper DEFAULT_PLAIN_READER = JsonMapper.builder()
            .addModules(kotlinModule())
            .addModule(NumberCheck.module())
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .build();

    private static final ObjectMapper DEFAULT_READER = restoring(DEFAULT_PLAIN_READER, DEFAULT);

    private final ObjectMapper mapper;
    private final ObjectMapper reader;
    private final JavaType type;
    private final boolean generic;

    /** Whether a record was readable only without restoring its fields. Jackson does not cache that failure. */
    private volatile boolean triesPlainFirst;

    private JsonSerde(ObjectMapper mapper, ObjectMapper reader, Type type) {
        this(mapper, reader, mapper.constructType(type), !(type instanceof Class));
    }

    private JsonSerde(ObjectMapper mapper, ObjectMapper reader, JavaType type, boolean generic) {
        this.mapper = mapper;
        this.reader = reader;
        this.type = type;
        this.generic = generic;
    }

    private static ObjectMapper restoring(ObjectMapper reader, ObjectMapper writer) {
        return reader.rebuild()
                .addModule(NumberCheck.module())
                .addModule(FieldRestorer.module(writer.serializationConfig()))
                .build();
    }

    private ObjectMapper plainReader() {
        return mapper.equals(DEFAULT) ? DEFAULT_PLAIN_READER : mapper;
    }

    private static List<JacksonModule> kotlinModule() {
        return ServiceLoader.load(JacksonModule.class, JsonSerde.class.getClassLoader()).stream()
                .filter(module -> module.type().getPackageName().equals("tools.jackson.module.kotlin"))
                .map(ServiceLoader.Provider::get)
                .toList();
    }

    /**
     * Returns a serde with the default mapper. It reads a property without a setter into its field. It rejects a
     * fraction for an integer, null for a primitive, and an object that would be written without any of its fields.
     * It uses {@code jackson-module-kotlin} for reading, if that is on the class path.
     */
    public static <T> JsonSerde<T> of(Class<T> type) {
        return new JsonSerde<>(DEFAULT, DEFAULT_READER, type);
    }

    /** Returns a serde that uses this mapper as it is, without further checks. See {@link #restoreFields}. */
    public static <T> JsonSerde<T> of(Class<T> type, ObjectMapper mapper) {
        return new JsonSerde<>(mapper, mapper, type);
    }

    /** Returns a serde for a generic type: {@code JsonSerde.of(new TypeReference<List<Order>>() {})}. */
    public static <T> JsonSerde<T> of(TypeReference<T> type) {
        return new JsonSerde<>(DEFAULT, DEFAULT_READER, type.getType());
    }

    /** Returns a serde for a generic type that uses this mapper. */
    public static <T> JsonSerde<T> of(TypeReference<T> type, ObjectMapper mapper) {
        return new JsonSerde<>(mapper, mapper, type.getType());
    }

    /** Returns a serde for a type that is known only at run time. Intended for frameworks. */
    public static JsonSerde<Object> ofType(Type type, ObjectMapper mapper) {
        return new JsonSerde<>(mapper, mapper, type);
    }

    /**
     * Returns a serde that also reads the properties that its mapper writes but cannot set, or rejects their class, and
     * that rounds no decimal to an integer or an untyped {@code double}. It also rejects an object that would be
     * written without any of its fields. It uses copies of the mapper. A serde with the default mapper does this
     * already.
     */
    public JsonSerde<T> restoreFields() {
        if (mapper.equals(DEFAULT)) {
            return this;
        }
        ObjectMapper writer =
                mapper.rebuild().addModule(EmptyObjectCheck.module()).build();
        return new JsonSerde<>(writer, restoring(mapper, mapper), type, generic);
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
        return writerOf(value).writeValueAsBytes(value);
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
        if (data.hasArray()) {
            return read(topic, data.array(), data.arrayOffset() + data.position(), data.remaining());
        }
        byte[] copy = new byte[data.remaining()];
        data.get(copy);
        return read(topic, copy, 0, copy.length);
    }

    /** A property that cannot be set is harmless if the class computes the same value, as a constructor may. */
    private T read(String topic, byte[] bytes, int offset, int length) {
        boolean plainFirst = triesPlainFirst;
        T value = plainFirst ? readPlainly(topic, bytes, offset, length) : null;
        try {
            return value != null ? value : readWith(reader, bytes, offset, length);
        } catch (DatabindException e) {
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
            T value = readWith(plainReader(), bytes, offset, length);
            return value != null && LossCheck.isLossless(mapper, bytes, offset, length, serialize(topic, value))
                    ? value
                    : null;
        } catch (JacksonException e) {
            return null;
        }
    }

    private T readWith(ObjectMapper chosen, byte[] bytes, int offset, int length) {
        if (reader.equals(mapper)) {
            return chosen.readValue(bytes, offset, length, type);
        }
        try (JsonParser json = new ExactDecimals(chosen.createParser(bytes, offset, length))) {
            return chosen.readValue(json, type);
        }
    }
}
