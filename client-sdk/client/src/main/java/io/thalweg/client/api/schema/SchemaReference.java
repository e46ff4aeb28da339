package io.thalweg.client.api.schema;

import java.util.Objects;

/**
 * A registered version that another schema uses.
 *
 * @param name the Avro type, the Protobuf import or the JSON {@code $ref}
 */
public record SchemaReference(String name, String subject, int version) {
    public SchemaReference {
        Objects.requireNonNull(name, "the name must not be null");
        Objects.requireNonNull(subject, "the subject must not be null");
    }
}
