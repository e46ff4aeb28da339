package io.thalweg.broker.schema.json;

import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;

/** A JSON Schema of draft 4, 6, 7, 2019-09 or 2020-12. Its identity is its JSON without white space. */
public final class JsonSchema implements ParsedSchema {

    private final JsonNode root;
    private final String text;
    private final JsonReferences references;

    private JsonSchema(JsonNode root, JsonReferences references) {
        this.root = root;
        this.text = root.toString();
        this.references = references;
    }

    /** Parses a schema, given the texts of all direct and indirect references by name. */
    public static ParsedSchema parse(String text, Map<String, String> references, Deadline deadline) {
        JsonNode root = JsonText.readExactly(text);
        try {
            MetaSchemas.validate(root, deadline);
            return new JsonSchema(root, new JsonReferences(root, references, deadline));
        } catch (JacksonException
                | IllegalArgumentException
                | ArithmeticException
                | com.networknt.schema.SchemaException e) {
            throw SchemaException.invalid("Invalid JSON Schema: " + e.getMessage());
        }
    }

    public JsonValidator validator() {
        return new JsonValidator(root, references);
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalized() {
        return JsonText.sorted(root);
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        JsonSchema written = (JsonSchema) writer;
        return new JsonComparison(references, written.references, deadline)
                .compare(root, written.root, "$").stream().toList();
    }
}
