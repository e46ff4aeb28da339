package io.thalweg.client.api.schema;

import java.util.List;
import java.util.Objects;

/**
 * A schema.
 *
 * @param text for Protobuf, a {@code .proto} file or a {@code FileDescriptorProto} in base64
 */
public record SchemaDefinition(SchemaType type, String text, List<SchemaReference> references) {
    public SchemaDefinition {
        Objects.requireNonNull(type, "the type must not be null");
        Objects.requireNonNull(text, "the text must not be null");
        references = List.copyOf(references);
    }

    /** Creates a schema without references. */
    public SchemaDefinition(SchemaType type, String text) {
        this(type, text, List.of());
    }
}
