package io.thalweg.broker.schema.json;

import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Compares the types, enums and bounds of two JSON Schemas. */
final class ValueRules {

    private static final Set<String> ALL_TYPES =
            Set.of("null", "boolean", "integer", "number", "string", "array", "object");

    private static final List<Limit> LIMITS = List.of(
            new Limit("integer", "maximum", Optional.of("exclusiveMaximum")),
            new Limit("integer", "minimum", Optional.of("exclusiveMinimum")),
            new Limit("string", "maxLength", Optional.empty()),
            new Limit("string", "minLength", Optional.empty()),
            new Limit("array", "maxItems", Optional.empty()),
            new Limit("array", "minItems", Optional.empty()),
            new Limit("object", "maxProperties", Optional.empty()),
            new Limit("object", "minProperties", Optional.empty()));

    private static final int MAX_SCALE_DIFFERENCE = 100;

    private ValueRules() {}

    static boolean divides(BigDecimal divisor, BigDecimal value) {
        return divisor.signum() > 0
                && Math.abs((long) divisor.scale() - value.scale()) <= MAX_SCALE_DIFFERENCE
                && value.remainder(divisor).signum() == 0;
    }

    /** Whether {@code wide} has only types and values, and these include all that {@code narrow} accepts. */
    static boolean isSimpleSubset(JsonNode narrow, JsonNode wide) {
        return wide.isObject()
                && Set.of("type", "enum", "const").containsAll(Keywords.constraintsOf(wide))
                && Keywords.REFERENCES.stream().noneMatch(name -> wide.has(name) || narrow.has(name))
                && problem(wide, narrow, types(narrow)).isEmpty();
    }

    /** Returns the types that a schema's own keywords allow. With "number", the result also contains "integer". */
    static Set<String> types(JsonNode schema) {
        Set<String> types = schema.has("type")
                ? withIntegers(Keywords.oneOrMany(schema.get("type")).map(type -> type.asString("")))
                : new TreeSet<>(ALL_TYPES);
        types.retainAll(values(schema)
                .map(values -> withIntegers(values.map(ValueRules::typeOf)))
                .orElse(ALL_TYPES));
        return types;
    }

    /** Returns why the reader rejects a value of the writer that has one of the given types. */
    static Optional<String> problem(JsonNode reader, JsonNode writer, Set<String> types) {
        if (!types(reader).containsAll(types)) {
            return Optional.of("the reader's type is %s, but the writer's is %s"
                    .formatted(describe(types(reader)), describe(types)));
        }
        return enumProblem(reader, writer, types)
                .or(() -> LIMITS.stream()
                        .filter(limit -> types.contains(limit.type()))
                        .flatMap(limit -> limit.problem(reader, writer).stream())
                        .findFirst());
    }

    /** Returns a text that is the same for equal values, such as 1 and 1.0. */
    static String canonical(JsonNode value) {
        return value.isNumber() ? value.decimalValue().stripTrailingZeros().toString() : JsonText.sorted(value);
    }

    private static Optional<String> enumProblem(JsonNode reader, JsonNode writer, Set<String> types) {
        Optional<Stream<JsonNode>> accepted = values(reader);
        if (accepted.isEmpty() || types.equals(Set.of("null"))) {
            return Optional.empty();
        }
        String keyword = reader.has("const") ? "const" : "enum";
        Optional<Stream<JsonNode>> written = values(writer);
        if (written.isEmpty()) {
            return Optional.of("the reader restricts the value with '" + keyword + "', but the writer does not");
        }
        Set<String> known = accepted.get().map(ValueRules::canonical).collect(Collectors.toSet());
        return written.get()
                .filter(value -> types.contains(typeOf(value)) && !known.contains(canonical(value)))
                .findFirst()
                .map(value -> "the reader's '" + keyword + "' lacks the writer's value " + value);
    }

    private static Optional<Stream<JsonNode>> values(JsonNode schema) {
        Optional<JsonNode> constant = schema.optional("const");
        Optional<String> only = constant.map(ValueRules::canonical);
        return schema.optional("enum")
                .map(values -> values.valueStream()
                        .filter(value -> only.isEmpty() || only.get().equals(canonical(value))))
                .or(() -> constant.map(Stream::of));
    }

    private static String typeOf(JsonNode value) {
        return switch (value.getNodeType()) {
            case NUMBER -> value.decimalValue().stripTrailingZeros().scale() <= 0 ? "integer" : "number";
            case STRING -> "string";
            case BOOLEAN -> "boolean";
            case ARRAY -> "array";
            case OBJECT -> "object";
            default -> "null";
        };
    }

    static Set<String> withIntegers(Stream<String> types) {
        return types.flatMap(type -> type.equals("number") ? Stream.of(type, "integer") : Stream.of(type))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static String describe(Set<String> types) {
        return types.equals(ALL_TYPES)
                ? "unrestricted"
                : types.stream()
                        .filter(type -> !type.equals("integer") || !types.contains("number"))
                        .collect(Collectors.joining(" or "));
    }

    /** An upper bound; a lower bound is negated. */
    private record Bound(BigDecimal value, boolean inclusive, String text) {

        static final Comparator<Bound> STRICTEST_FIRST =
                Comparator.comparing(Bound::value).thenComparing(Bound::inclusive);
    }

    private record Limit(String type, String keyword, Optional<String> exclusiveKeyword) {

        Optional<String> problem(JsonNode reader, JsonNode writer) {
            Optional<Bound> written = strictest(writer);
            return strictest(reader)
                    .filter(read -> written.isEmpty() || Bound.STRICTEST_FIRST.compare(read, written.get()) < 0)
                    .map(read -> "the reader has %s, but the writer has %s"
                            .formatted(read.text(), written.map(Bound::text).orElse("no such limit")));
        }

        private Optional<Bound> strictest(JsonNode schema) {
            boolean lower = keyword.startsWith("min");
            // In draft 4, the exclusive keyword is a flag of the other keyword.
            boolean flagged = exclusiveKeyword
                    .filter(name -> schema.path(name).booleanValue(false))
                    .isPresent();
            return Stream.concat(Stream.of(keyword), exclusiveKeyword.stream())
                    .filter(name -> schema.path(name).isNumber())
                    .map(name -> {
                        BigDecimal value = schema.get(name).decimalValue();
                        String text = "'" + name + "' " + value + (flagged ? " (exclusive)" : "");
                        return new Bound(lower ? value.negate() : value, name.equals(keyword) && !flagged, text);
                    })
                    // A size is never below 0.
                    .filter(bound -> !lower
                            || exclusiveKeyword.isPresent()
                            || bound.value().signum() != 0)
                    .min(Bound.STRICTEST_FIRST);
        }
    }
}
