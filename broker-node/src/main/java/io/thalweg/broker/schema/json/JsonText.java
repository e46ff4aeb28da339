package io.thalweg.broker.schema.json;

import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Reads and prints the JSON in which Avro schemas and JSON Schemas are written. Comments are allowed and dropped. */
public final class JsonText {

    /** One level of a schema takes up to four levels of JSON: a record, its fields, a field, and a union. */
    private static final int MAX_NESTING = 4 * ParsedSchema.MAX_DEPTH;

    private static final JsonMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
                    .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_NESTING)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private JsonText() {}

    /** Reads fractions as doubles, as Avro does. */
    public static JsonNode read(String text) {
        return read(MAPPER.reader(), text);
    }

    private static JsonNode read(ObjectReader reader, String text) {
        try {
            return reader.readTree(text);
        } catch (JacksonException e) {
            if (e instanceof StreamConstraintsException
                    && e.getOriginalMessage().contains("nesting depth")) {
                throw SchemaException.tooDeep();
            }
            TokenStreamLocation at = e.getLocation();
            String where = at == null ? "" : " at line " + at.getLineNr() + ", column " + at.getColumnNr();
            // Jackson describes the position of an unclosed bracket in terms of its own settings.
            String cause = e.getOriginalMessage().replaceFirst(" \\([\\w ]+ at \\[Source: .*", "");
            throw SchemaException.invalid("Invalid JSON" + where + ": " + cause);
        } catch (NumberFormatException e) {
            throw SchemaException.invalid("Invalid JSON: " + e.getMessage());
        }
    }

    /** Reads fractions without rounding. */
    static JsonNode readExactly(String text) {
        return read(MAPPER.reader().with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS), text);
    }

    /** Prints the members of every object in alphabetical order. */
    public static String sorted(JsonNode node) {
        return MAPPER.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED).writeValueAsString(node);
    }
}
