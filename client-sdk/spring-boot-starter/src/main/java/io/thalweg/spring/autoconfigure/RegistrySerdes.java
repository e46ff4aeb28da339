package io.thalweg.spring.autoconfigure;

import com.google.protobuf.MessageLite;
import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.serde.avro.AvroSerde;
import io.thalweg.serde.protobuf.ProtobufSerde;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.avro.specific.SpecificRecord;
import org.springframework.core.ResolvableType;
import org.springframework.core.io.ClassPathResource;
import org.springframework.util.ClassUtils;

/**
 * Connects an application's serdes to the schema registry. Classes are matched by name, and each format has its own
 * nested class, because an application has only the libraries of the formats that it uses.
 */
record RegistrySerdes(SchemaRegistry registry, boolean autoRegister) {
    private static final String AVRO_SERDE = "io.thalweg.serde.avro.AvroSerde";
    private static final String PROTOBUF_SERDE = "io.thalweg.serde.protobuf.ProtobufSerde";

    /** Returns the serde for a type that has no serde bean. */
    Serde<?> create(Type type, Function<Type, Serde<?>> json) {
        Class<?> raw = ResolvableType.forType(type).toClass();
        List<String> interfaces = Stream.of(ClassUtils.getAllInterfacesForClass(raw))
                .map(Class::getName)
                .toList();
        if (interfaces.contains("org.apache.avro.specific.SpecificRecord")) {
            require(raw, AVRO_SERDE, "thalweg-serde-avro");
            return connect(type, Avro.of(raw));
        }
        if (interfaces.contains("com.google.protobuf.Message")) {
            require(raw, PROTOBUF_SERDE, "thalweg-serde-protobuf");
            return connect(type, Protobuf.of(raw));
        }
        if (raw.getName().startsWith("org.apache.avro.")
                || interfaces.contains("org.apache.avro.generic.GenericRecord")) {
            throw new IllegalArgumentException(raw.getName() + " has no schema; declare an AvroSerde bean for it");
        }
        return connect(type, json.apply(type));
    }

    private static void require(Class<?> type, String serde, String artifact) {
        if (!ClassUtils.isPresent(serde, RegistrySerdes.class.getClassLoader())) {
            throw new IllegalArgumentException(type.getName() + " needs the dependency io.thalweg:" + artifact);
        }
    }

    /** Returns a serde of another kind unchanged. */
    Serde<?> connect(Type type, Serde<?> serde) {
        return switch (serde.getClass().getName()) {
            case AVRO_SERDE -> Avro.connect(serde, registry).autoRegister(autoRegister);
            case PROTOBUF_SERDE -> Protobuf.connect(serde, registry).autoRegister(autoRegister);
            case "io.thalweg.serde.json.JsonSerde", "io.thalweg.serde.jackson2.Jackson2Serde" ->
                json(ResolvableType.forType(type).toClass(), serde);
            default -> serde;
        };
    }

    private <T> Serde<T> json(Class<?> type, Serde<T> plain) {
        var file = new ClassPathResource(type.getSimpleName() + ".schema.json", type);
        if (!file.exists()) {
            return new WithoutSchema<>(RegistrySerde.of(registry, SchemaFormat.json(plain, "{}", List.of())));
        }
        try {
            String schema = file.getContentAsString(StandardCharsets.UTF_8);
            return RegistrySerde.of(registry, SchemaFormat.json(plain, schema, List.of()))
                    .autoRegister(autoRegister);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file, e);
        }
    }

    /** Returns the serde as it was before it was connected. */
    static Serde<?> plain(Serde<?> serde) {
        Serde<?> inner = serde instanceof WithoutSchema<?> json ? json.reader() : serde;
        return inner instanceof RegistrySerde<?> connected ? connected.plain() : inner;
    }

    /** Reads JSON with or without a schema id, and writes it without. */
    private record WithoutSchema<T>(RegistrySerde<T> reader) implements Serde<T> {
        @Override
        public byte[] serialize(String topic, T value) {
            return reader.plain().serialize(topic, value);
        }

        @Override
        public T deserialize(String topic, ByteBuffer data) {
            return reader.deserialize(topic, data);
        }
    }

    private static final class Avro {
        static Serde<?> of(Class<?> type) {
            return AvroSerde.of(type.asSubclass(SpecificRecord.class));
        }

        static RegistrySerde<?> connect(Serde<?> serde, SchemaRegistry registry) {
            return ((AvroSerde<?>) serde).registry(registry);
        }
    }

    private static final class Protobuf {
        static Serde<?> of(Class<?> type) {
            try {
                var empty = (MessageLite) type.getMethod("getDefaultInstance").invoke(null);
                return ProtobufSerde.of(empty.getParserForType());
            } catch (ReflectiveOperationException e) {
                throw new IllegalArgumentException(
                        type.getName() + " is not a generated message; declare a ProtobufSerde bean for it", e);
            }
        }

        static RegistrySerde<?> connect(Serde<?> serde, SchemaRegistry registry) {
            return ((ProtobufSerde<?>) serde).registry(registry);
        }
    }
}
