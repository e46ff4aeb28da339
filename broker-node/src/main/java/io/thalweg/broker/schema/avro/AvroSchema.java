package io.thalweg.broker.schema.avro;

import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.broker.schema.json.JsonText;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.ParseContext;
import org.apache.avro.Schema;
import org.apache.avro.util.SchemaResolver;
import org.apache.avro.util.Schemas;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * An Avro schema. Unlike Avro's canonical form, its identity includes defaults, logical types and documentation.
 *
 * <p>Existing registries and producers have schemas that only earlier Avro versions accept, so three things are
 * tolerated: any characters in a namespace, {@code {"type": "Name"}} for a named type, and a default of the wrong
 * type. Such a default fails the compatibility check if a reader needs it.
 */
public final class AvroSchema implements ParsedSchema {

    /** Avro copies a namespace into the name of every type within it. */
    private static final int MAX_NAME_CHARS = 512;

    private static final Set<String> BUILT_IN_TYPES = Set.of(
            "null", "boolean", "int", "long", "float", "double", "bytes", "string", "record", "error", "enum", "array",
            "map", "fixed");

    private final Schema schema;
    private final String text;
    private final Supplier<String> normalizer;
    private @Nullable String normalized;

    private AvroSchema(Schema schema, String text, Supplier<String> normalizer) {
        this.schema = schema;
        this.text = text;
        this.normalizer = normalizer;
    }

    /** Parses a schema, given the texts of all direct and indirect references, dependencies first. */
    @SuppressWarnings("deprecation") // No other method prints a schema without its referenced types.
    public static ParsedSchema parse(String text, Map<String, String> references, Deadline deadline) {
        try {
            NamedTypes types = new NamedTypes(deadline);
            Schema.Parser parser = new Schema.Parser(types).setValidateDefaults(false);
            for (String reference : references.values()) {
                parser.parseInternal(prepare(JsonText.read(reference)).toString());
            }
            List<Schema> referenced = List.copyOf(types.byName.values());
            Schema schema = parser.parse(prepare(JsonText.read(text)).toString());
            String printed = schema.toString(referenced, false);
            // A type is printed where it is first used, so the printed text can be nested deeper than the original.
            JsonNode tree = JsonText.read(printed);
            return new AvroSchema(
                    schema,
                    printed,
                    () -> parse(JsonText.sorted(tree), references, deadline).text());
        } catch (SchemaException e) {
            throw e;
        } catch (RuntimeException e) {
            if (e.getCause() instanceof StreamConstraintsException) {
                throw SchemaException.tooDeep();
            }
            // Avro also reports malformed schemas with NullPointerException and IllegalArgumentException.
            String cause = e instanceof NullPointerException ? "an attribute has the wrong JSON type" : e.getMessage();
            throw SchemaException.invalid("Invalid Avro schema: " + cause);
        }
    }

    /** Limits the length of names, and replaces {@code {"type": "Name"}} with {@code "Name"}. */
    private static JsonNode prepare(JsonNode type) {
        if (type instanceof ArrayNode union) {
            for (int index = 0; index < union.size(); index++) {
                union.set(index, prepare(union.get(index)));
            }
            return union;
        }
        JsonNode kind = type.path("type");
        if (kind.isString() && !BUILT_IN_TYPES.contains(kind.asString())) {
            return kind;
        }
        if (type.path("namespace").asString("").length()
                        + type.path("name").asString("").length()
                > MAX_NAME_CHARS) {
            throw SchemaException.invalid("The full name of a type exceeds " + MAX_NAME_CHARS + " characters.");
        }
        prepareMember(type, "items");
        prepareMember(type, "values");
        type.path("fields").forEach(field -> prepareMember(field, "type"));
        return type;
    }

    private static void prepareMember(JsonNode parent, String name) {
        if (parent instanceof ObjectNode object && object.has(name)) {
            object.set(name, prepare(object.get(name)));
        }
    }

    public Schema schema() {
        return schema;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalized() {
        if (normalized == null) {
            normalized = normalizer.get();
        }
        return normalized;
    }

    @Override
    public boolean hasOtherSpellings() {
        return text.contains("\"aliases\"") || (text.contains("\"default\"") && hasFloats(text));
    }

    private static boolean hasFloats(String type) {
        return type.contains("\"float\"") || type.contains("\"double\"");
    }

    @Override
    public String comparisonForm() {
        try {
            JsonNode tree = JsonText.read(schema.toString());
            respell(tree);
            return JsonText.sorted(tree);
        } catch (AvroRuntimeException e) {
            throw SchemaException.tooDeep();
        }
    }

    /** Other registries normalize a type or field by sorting its aliases, and by printing the double 1 as 1.0. */
    private static void respell(JsonNode node) {
        if (!(node instanceof ObjectNode object)) {
            node.forEach(AvroSchema::respell);
            return;
        }
        if (object.get("aliases") instanceof ArrayNode aliases) {
            object.putArray("aliases")
                    .addAll(aliases.valueStream()
                            .sorted(Comparator.comparing(JsonNode::toString))
                            .toList());
        }
        if (object.path("default").isNumber() && hasFloats(object.path("type").toString())) {
            object.put("default", object.get("default").decimalValue().stripTrailingZeros());
        }
        List.of("type", "fields", "items", "values").forEach(name -> respell(object.path(name)));
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        return AvroComparison.problems(schema, ((AvroSchema) writer).schema, deadline);
    }

    /** Resolves only the root. Avro's own context resolves every named type, in quadratic time that has no limit. */
    private static final class NamedTypes extends ParseContext {

        private final Map<String, Schema> byName = new HashMap<>();
        private final Deadline deadline;

        NamedTypes(Deadline deadline) {
            this.deadline = deadline;
        }

        @Override
        public void put(Schema type) {
            deadline.check();
            Schema earlier = byName.putIfAbsent(type.getFullName(), type);
            if (earlier != null && !earlier.equals(type)) {
                throw SchemaException.invalid("The Avro type '" + type.getFullName()
                        + "' is defined twice. Define it once, and use its name elsewhere.");
            }
        }

        @Override
        public @Nullable Schema getNamedSchema(String fullName) {
            deadline.check();
            return byName.get(fullName);
        }

        @Override
        public Schema resolve(Schema root) {
            SchemaResolver.ResolvingVisitor visitor = new SchemaResolver.ResolvingVisitor(this::require);
            Schemas.visit(root, visitor);
            return visitor.getResolved(root);
        }

        private Schema require(String fullName) {
            Schema type = getNamedSchema(fullName);
            if (type == null) {
                throw SchemaException.invalid("The Avro type '" + fullName
                        + "' is not defined. Correct the name, or add a reference to the schema that defines it.");
            }
            return type;
        }
    }
}
