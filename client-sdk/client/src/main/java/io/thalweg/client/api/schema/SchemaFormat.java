package io.thalweg.client.api.schema;

import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serializer;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/**
 * The part of a {@link RegistrySerde} that depends on the data format. The serde modules implement it. An
 * implementation and the objects that it returns must be thread-safe.
 */
public interface SchemaFormat<T> {
    /** Returns the format of a serde that writes JSON in UTF-8. Values are not validated against the schema. */
    static <T> SchemaFormat<T> json(Serde<T> plain, String schema, List<SchemaReference> references) {
        return new JsonFormat<>(plain, new SchemaDefinition(SchemaType.JSON, schema, references));
    }

    SchemaType type();

    /** Returns the serde that does not use the registry. */
    Serde<T> plain();

    /**
     * Returns the schema of the written values.
     *
     * @param dependencies registers or finds a referenced schema under a subject
     */
    SchemaDefinition definition(BiFunction<String, SchemaDefinition, SchemaVersion> dependencies);

    /** Returns a serializer whose values start with this header. */
    Serializer<T> writer(byte[] header);

    /**
     * Returns a serializer whose values belong to a registered schema other than its own.
     *
     * @throws IllegalArgumentException if that schema cannot hold the values
     */
    default Serializer<T> writer(byte[] header, ResolvedSchema registered) {
        throw new IllegalArgumentException("a " + type() + " serde writes only with its own schema");
    }

    /** Returns a deserializer for the bytes after the header of a value that was written with this schema. */
    Deserializer<T> reader(ResolvedSchema writer);

    /**
     * Like {@link #reader}, but also rejects data that has bytes left over. It reads data whose schema is named in a
     * record header, because an application may have copied that header from another record.
     */
    default Deserializer<T> exactReader(ResolvedSchema writer) {
        return reader(writer);
    }

    /**
     * Returns a deserializer for values without a schema id.
     *
     * @param versions fetches the subject's current versions of this type
     */
    default Deserializer<T> plainReader(Supplier<List<ResolvedSchema>> versions) {
        return plain();
    }
}
