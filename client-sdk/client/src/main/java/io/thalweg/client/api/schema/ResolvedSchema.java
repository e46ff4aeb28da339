package io.thalweg.client.api.schema;

import java.util.List;

/**
 * A schema with everything that a decoder needs. Protobuf schemas are {@code FileDescriptorProto}s in base64.
 *
 * @param dependencies the directly and indirectly referenced versions, each after those that it references
 */
public record ResolvedSchema(int id, SchemaDefinition schema, List<SchemaVersion> dependencies) {
    public ResolvedSchema {
        dependencies = List.copyOf(dependencies);
    }
}
