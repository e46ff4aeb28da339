package io.thalweg.serde.jackson2;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.SerializationFeature;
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

/**
 * A JSON serde for one type, based on Jackson 2. Thread-safe.
 *
 * @param <T> type of the values
 */
public final class Jackson2Serde<T> implements Serde<T> {
    private static final ObjectMapper DEFAULT = JsonMapper.builder()
            .findAndAddModules()
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .build();

    private final ObjectMapper mapper;
    private final JavaType type;
    private final boolean generic;

    private Jackson2Serde(ObjectMapper mapper, Type type) {
        this.mapper = mapper;
        this.type = mapper.constructType(type);
        this.generic = !(type instanceof Class);
    }

    /**
     * Returns a serde that uses the Jackson modules on the class path. As in Jackson 3, times are written as text and
     * unknown properties are ignored.
     */
    public static <T> Jackson2Serde<T> of(Class<T> type) {
        return new Jackson2Serde<>(DEFAULT, type);
    }

    /** Returns a serde that uses this mapper. */
    public static <T> Jackson2Serde<T> of(Class<T> type, ObjectMapper mapper) {
        return new Jackson2Serde<>(mapper, type);
    }

    /** Returns a serde for a generic type: {@code Jackson2Serde.of(new TypeReference<List<Order>>() {})}. */
    public static <T> Jackson2Serde<T> of(TypeReference<T> type) {
        return of(type, DEFAULT);
    }

    /** Returns a serde for a generic type that uses this mapper. */
    public static <T> Jackson2Serde<T> of(TypeReference<T> type, ObjectMapper mapper) {
        return new Jackson2Serde<>(mapper, type.getType());
    }

    /** Returns a serde for a type that is known only at run time. Intended for frameworks. */
    public static Jackson2Serde<Object> ofType(Type type, ObjectMapper mapper) {
        return new Jackson2Serde<>(mapper, type);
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
                return mapper.readValue(data.array(), data.arrayOffset() + data.position(), data.remaining(), type);
            }
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            return mapper.readValue(copy, type);
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
