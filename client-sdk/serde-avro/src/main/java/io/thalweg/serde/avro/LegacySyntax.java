package io.thalweg.serde.avro;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.UncheckedIOException;
import java.util.Set;

/** An imported schema may refer to a type as {@code {"type": "Name"}}, which only earlier Avro versions accept. */
final class LegacySyntax {
    private static final ObjectMapper MAPPER = new ObjectMapper().enable(JsonParser.Feature.ALLOW_COMMENTS);
    private static final Set<String> BUILT_IN_TYPES = Set.of(
            "null", "boolean", "int", "long", "float", "double", "bytes", "string", "record", "error", "enum", "array",
            "map", "fixed");

    private LegacySyntax() {}

    /** Returns the schema with {@code "Name"} instead, and without a byte-order mark. */
    static String rewrite(String schema) {
        try {
            return rewrite(MAPPER.readTree(schema.startsWith("\uFEFF") ? schema.substring(1) : schema))
                    .toString();
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    private static JsonNode rewrite(JsonNode type) {
        if (type instanceof ArrayNode union) {
            for (int index = 0; index < union.size(); index++) {
                union.set(index, rewrite(union.get(index)));
            }
        }
        JsonNode kind = type.path("type");
        if (kind.isTextual() && !BUILT_IN_TYPES.contains(kind.asText())) {
            return kind;
        }
        rewriteMember(type, "items");
        rewriteMember(type, "values");
        type.path("fields").forEach(field -> rewriteMember(field, "type"));
        return type;
    }

    private static void rewriteMember(JsonNode parent, String name) {
        if (parent instanceof ObjectNode object && object.has(name)) {
            object.replace(name, rewrite(object.get(name)));
        }
    }
}
