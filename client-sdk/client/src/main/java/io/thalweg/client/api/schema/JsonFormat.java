package io.thalweg.client.api.schema;

import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serializer;
import java.util.Arrays;
import java.util.function.BiFunction;

/** JSON is self-describing, so a reader needs nothing from the writer's schema. */
record JsonFormat<T>(Serde<T> plain, SchemaDefinition schema) implements SchemaFormat<T> {
    @Override
    public SchemaType type() {
        return SchemaType.JSON;
    }

    @Override
    public SchemaDefinition definition(BiFunction<String, SchemaDefinition, SchemaVersion> dependencies) {
        return schema;
    }

    @Override
    public Serializer<T> writer(byte[] header) {
        return (topic, value) -> {
            byte[] json = plain.serialize(topic, value);
            byte[] framed = Arrays.copyOf(header, header.length + json.length);
            System.arraycopy(json, 0, framed, header.length, json.length);
            return framed;
        };
    }

    @Override
    public Serializer<T> writer(byte[] header, ResolvedSchema registered) {
        return writer(header);
    }

    @Override
    public Deserializer<T> reader(ResolvedSchema writer) {
        return plain;
    }
}
