package io.thalweg.serde.json;

import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.serde.Serde;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.List;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.json.JsonMapper;

/**
 * A JSON serde for one type, based on Jackson 3. Thread-safe.
 *
 * @param <T> type of the values
 */
public final class JsonSerde<T> implements Serde<T> {
    private static final ObjectMapper DEFAULT = JsonMapper.builder().build();

    private final ObjectMapper mapper;
    private final JavaType type;
    private final boolean generic;

    private JsonSerde(ObjectMapper mapper, Type type) {
        this.mapper = mapper;
        this.type = mapper.constructType(type);
        this.generic = !(type instanceof Class);
    }

    /** Returns a serde with Jackson's default settings. */
    public static <T> JsonSerde<T> of(Class<T> type) {
        return new JsonSerde<>(DEFAULT, type);
    }

    /** Returns a serde that uses this mapper. */
    public static <T> JsonSerde<T> of(Class<T> type, ObjectMapper mapper) {
        return new JsonSerde<>(mapper, type);
    }

    /** Returns a serde for a generic type: {@code JsonSerde.of(new TypeReference<List<Order>>() {})}. */
    public static <T> JsonSerde<T> of(TypeReference<T> type) {
        return of(type, DEFAULT);
    }

    /** Returns a serde for a generic type that uses this mapper. */
    public static <T> JsonSerde<T> of(TypeReference<T> type, ObjectMapper mapper) {
        return new JsonSerde<>(mapper, type.getType());
    }

    /** Returns a serde for a type that is known only at run time. Intended for frameworks. */
    public static JsonSerde<Object> ofType(Type type, ObjectMapper mapper) {
        return new JsonSerde<>(mapper, type);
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
            return mapper.readValue(data.array(), data.arrayOffset() + data.position(), data.remaining(), type);
        }
        byte[] copy = new byte[data.remaining()];
        data.get(copy);
        return mapper.readValue(copy, type);
    }
}
