package io.thalweg.spring;

import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Selects the serde for a type: the application's own serde if it has one, otherwise one from {@link Serdes}, otherwise
 * JSON. Thread-safe.
 */
public final class ThalwegSerdes {
    private static final Map<Class<?>, Serde<?>> BUILT_IN = Map.of(
            String.class, Serdes.string(),
            byte[].class, Serdes.bytes(),
            ByteBuffer.class, Serdes.byteBuffer(),
            Long.class, Serdes.longs(),
            Integer.class, Serdes.integers(),
            UUID.class, Serdes.uuids());

    private final Map<ResolvableType, Serde<?>> known = new LinkedHashMap<>();
    private final Function<Type, Serde<?>> others;
    private final Serializer<Object> values = byClass(this::of);
    private final Serializer<Object> keys = byClass(type -> {
        Serde<Object> serde = ofKey(type);
        return (topic, key) -> serde.serializeKey(topic, key);
    });
    private final Serializer<Object> headers = byClass(type -> {
        Serde<Object> serde = of(type);
        return serde instanceof RegistrySerde<Object> registered ? registered.plain() : serde;
    });

    /**
     * @param own the serdes for types and their subtypes; the most specific type takes precedence
     * @param others creates the serde for any other type
     */
    public ThalwegSerdes(Map<ResolvableType, Serde<?>> own, Function<Type, Serde<?>> others) {
        BUILT_IN.forEach((type, serde) -> known.put(ResolvableType.forClass(type), serde));
        known.putAll(own);
        this.others = others;
    }

    /** The serde for this type. */
    @SuppressWarnings("unchecked") // It was chosen by the type of what it will be given.
    public Serde<Object> of(Type type) {
        ResolvableType wanted = ResolvableType.forType(
                type instanceof Class<?> plain ? ClassUtils.resolvePrimitiveIfNecessary(plain) : type);
        return (Serde<Object>) known.entrySet().stream()
                .filter(entry -> entry.getKey().isAssignableFrom(wanted))
                .reduce((best, next) -> best.getKey().isAssignableFrom(next.getKey()) ? next : best)
                .<Serde<?>>map(Map.Entry::getValue)
                .orElseGet(() -> others.apply(type));
    }

    /** The serde for keys of this type. With the schema registry, keys have their own subject. */
    public Serde<Object> ofKey(Type type) {
        Serde<Object> serde = of(type);
        return serde instanceof RegistrySerde<Object> registered ? registered.forKeys() : serde;
    }

    /** Serializes each value by its class. Elements of a polymorphic type keep their JSON type ids. */
    public Serializer<Object> serializer() {
        return values;
    }

    /** Like {@link #serializer}, for keys. */
    public Serializer<Object> keySerializer() {
        return keys;
    }

    /** Like {@link #serializer}, for the values of headers, which never use the schema registry. */
    public Serializer<Object> headerSerializer() {
        return headers;
    }

    private static Serializer<Object> byClass(Function<Type, Serializer<Object>> serdes) {
        Map<Type, Serializer<Object>> byType = new ConcurrentHashMap<>();
        return (topic, value) ->
                byType.computeIfAbsent(RuntimeTypes.of(value), serdes).serialize(topic, value);
    }
}
