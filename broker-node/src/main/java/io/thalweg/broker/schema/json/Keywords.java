package io.thalweg.broker.schema.json;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** The keywords of drafts 4 to 2020-12 that constrain a value. All other keywords are annotations. */
final class Keywords {

    /** Dynamic references are resolved like static ones. */
    static final List<String> REFERENCES = List.of("$ref", "$dynamicRef", "$recursiveRef");

    /** The value is a schema, or an array of schemas. */
    static final Set<String> WITH_SCHEMAS = words("additionalItems additionalProperties allOf anyOf contains else if"
            + " items not oneOf prefixItems propertyNames then unevaluatedItems unevaluatedProperties");

    /** The value is an object whose members are schemas. */
    static final Set<String> WITH_NAMED_SCHEMAS = words("dependencies dependentSchemas patternProperties properties");

    static final Set<String> DEFINITIONS = words("$defs definitions");

    private static final Set<String> WITH_VALUES = words("const contentEncoding contentMediaType dependentRequired enum"
            + " exclusiveMaximum exclusiveMinimum format maxContains maxItems maxLength maxProperties maximum"
            + " minContains minItems minLength minProperties minimum multipleOf pattern required type uniqueItems");

    private Keywords() {}

    /** Returns the keywords of a schema that constrain a value, other than references. */
    static Set<String> constraintsOf(JsonNode schema) {
        return schema.propertyNames().stream()
                .filter(name ->
                        WITH_VALUES.contains(name) || WITH_SCHEMAS.contains(name) || WITH_NAMED_SCHEMAS.contains(name))
                .collect(Collectors.toSet());
    }

    /** Returns the elements of an array, or else the value itself. */
    static Stream<JsonNode> oneOrMany(JsonNode value) {
        return value.isArray() ? value.valueStream() : Stream.of(value);
    }

    private static Set<String> words(String text) {
        return Set.of(text.split(" "));
    }
}
