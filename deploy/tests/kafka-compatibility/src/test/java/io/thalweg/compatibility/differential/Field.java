package io.thalweg.compatibility.differential;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A field of a Kafka message, from the definitions that the jar of {@code kafka-clients} contains.
 *
 * @param name as in Kafka's Java classes
 * @param type of the value, or of each element of an array
 * @param fields of the value or of each element; empty for a primitive type
 */
record Field(String name, String type, boolean array, Versions versions, List<Field> fields) {
    private static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonReadFeature.ALLOW_JAVA_COMMENTS).build();
    private static final Map<String, List<Field>> MESSAGES = new ConcurrentHashMap<>();

    /** Returns the fields of a message, such as {@code FetchRequest}. */
    static List<Field> ofMessage(String message) {
        return MESSAGES.computeIfAbsent(message, Field::load);
    }

    private static List<Field> load(String message) {
        try (InputStream in = Field.class.getResourceAsStream("/common/message/" + message + ".json")) {
            JsonNode definition = JSON.readTree(Objects.requireNonNull(in, message));
            return fieldsOf(definition, definition.path("commonStructs"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Field> fieldsOf(JsonNode struct, JsonNode commonStructs) {
        return struct.path("fields")
                .valueStream()
                .map(field -> of(field, commonStructs))
                .toList();
    }

    private static Field of(JsonNode field, JsonNode commonStructs) {
        String name = field.path("name").asString();
        String declared = field.path("type").asString();
        String type = declared.replace("[]", "");
        JsonNode struct = commonStructs
                .valueStream()
                .filter(common -> common.path("name").asString().equals(type))
                .findFirst()
                .orElse(field);
        return new Field(
                Character.toLowerCase(name.charAt(0)) + name.substring(1),
                type,
                declared.startsWith("[]"),
                Versions.parse(field.path("versions").asString()),
                fieldsOf(struct, commonStructs));
    }
}
