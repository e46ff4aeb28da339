package io.thalweg.broker.schema.json;

import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;

/**
 * Checks that a reader's JSON Schema accepts every document that a writer's accepts, and finds the first problem.
 *
 * <p>The check is conservative: each constraint of the reader must follow from a like constraint of the writer. The
 * exception is {@code oneOf}. Its branches are assumed not to overlap, unless two of them accept all values of a
 * writer's branch. Otherwise, a union of open objects could never gain a branch.
 */
final class JsonComparison {

    /** A reader may drop these constraints, but not add them. {@link #isLooser} has the allowed changes. */
    private static final List<String> OPAQUE = List.of(("contains contentEncoding contentMediaType dependencies"
                    + " dependentRequired dependentSchemas else format if maxContains minContains multipleOf not"
                    + " pattern propertyNames then uniqueItems")
            .split(" "));

    /** These keywords take part in deciding which properties and items are "unevaluated". */
    private static final List<String> EVALUATING = List.of(
            "$ref $dynamicRef $recursiveRef allOf anyOf oneOf if dependencies dependentSchemas contains".split(" "));

    private static final List<String> UNIONS = List.of("anyOf", "oneOf");
    private static final Pattern LITERAL = Pattern.compile("\\^?([\\w-]*)(?:\\.\\*)?");
    private static final Pattern LITERAL_PREFIX = Pattern.compile("\\^([\\w-]+)(?![?*{])");

    /** The claim that the reader accepts those values of the writer that have one of the types. */
    private record Claim(NodePair schemas, Set<String> types) {}

    private final JsonReferences readers;
    private final JsonReferences writers;
    private final Deadline deadline;

    /** Claims that are proven or being proven. A failure withdraws all later claims, which may have relied on it. */
    private final Set<Claim> assumed = new HashSet<>();

    private final Deque<Claim> assumedInOrder = new ArrayDeque<>();

    JsonComparison(JsonReferences readers, JsonReferences writers, Deadline deadline) {
        this.readers = readers;
        this.writers = writers;
        this.deadline = deadline;
    }

    Optional<Incompatibility> compare(JsonNode reader, JsonNode writer, String path) {
        return compare(reader, writer, ValueRules.types(writer), SchemaException.abbreviate(path));
    }

    private Optional<Incompatibility> compare(JsonNode reader, JsonNode writer, Set<String> onlyTypes, String path) {
        deadline.check();
        Set<String> types = ValueRules.types(writer);
        types.retainAll(onlyTypes);
        Claim claim = new Claim(new NodePair(reader, writer), Set.copyOf(types));
        if (isFalse(writer) || types.isEmpty() || assumed.contains(claim)) {
            return Optional.empty();
        }
        int earlier = assumed.size();
        if (earlier > ParsedSchema.MAX_COMPARED_PAIRS) {
            throw SchemaException.tooComplex();
        }
        assumed.add(claim);
        assumedInOrder.push(claim);
        Optional<Incompatibility> problem =
                equality().ofSchemas(reader, writer) ? Optional.empty() : prove(reader, writer, types, path);
        while (problem.isPresent() && assumed.size() > earlier) {
            assumed.remove(assumedInOrder.pop());
        }
        return problem;
    }

    /** The writer's values satisfy each of its parts, so it suffices that one part implies the reader. */
    private Optional<Incompatibility> prove(JsonNode reader, JsonNode writer, Set<String> types, String path) {
        JsonNode readerTarget = readers.target(reader);
        if (readerTarget != null && Keywords.constraintsOf(reader).isEmpty()) {
            return compare(readerTarget, writer, types, path);
        }
        List<List<JsonNode>> parts = new ArrayList<>();
        conjuncts(writer, writers).forEach(part -> parts.add(List.of(part)));
        UNIONS.stream().filter(writer::has).forEach(union -> parts.add(branches(writer, union)));
        int references = writers.target(writer) == null ? 0 : 1;
        boolean onlyOnePart =
                parts.size() == 1 && Keywords.constraintsOf(writer).size() + references == 1;
        List<Incompatibility> problems = new ArrayList<>();
        if (!onlyOnePart) {
            Optional<Incompatibility> problem = compareKeywords(reader, writer, types, path);
            if (problem.isEmpty()) {
                return problem;
            }
            problems.add(problem.get());
        }
        for (List<JsonNode> part : parts) {
            Optional<Incompatibility> problem = first(part, branch -> compare(reader, branch, types, path));
            if (problem.isEmpty()) {
                return problem;
            }
            problems.add(problem.get());
        }
        return mostSpecific(problems);
    }

    private Optional<Incompatibility> compareKeywords(
            JsonNode reader, JsonNode writer, Set<String> types, String path) {
        if (isFalse(reader)) {
            return problem(path, "the writer allows a value here, but the reader allows none");
        }
        return ValueRules.problem(reader, writer, types)
                .flatMap(reason -> problem(path, reason))
                .or(() -> types.equals(Set.of("null")) && !reader.has("not") && !reader.has("if")
                        ? Optional.empty()
                        : compareOpaque(reader, writer, path))
                .or(() -> types.contains("object") ? compareObjects(reader, writer, path) : Optional.empty())
                .or(() -> types.contains("array") ? compareArrays(reader, writer, path) : Optional.empty())
                .or(() -> first(conjuncts(reader, readers), part -> compare(part, writer, types, path)))
                .or(() -> first(UNIONS, union -> compareUnion(union, reader, writer, types, path)));
    }

    private Optional<Incompatibility> compareOpaque(JsonNode reader, JsonNode writer, String path) {
        for (String keyword : OPAQUE) {
            boolean constrains = switch (keyword) {
                case "uniqueItems" -> reader.path(keyword).booleanValue(false);
                case "minContains" -> reader.has("contains");
                default -> reader.has(keyword);
            };
            if (constrains
                    && !equality().ofKeyword(keyword, reader, writer)
                    && !isLooser(keyword, reader.path(keyword), writer.path(keyword), path)) {
                return problem(
                        path, "the reader adds or changes '" + keyword + "', which may reject the writer's values");
            }
        }
        return Stream.of("unevaluatedProperties", "unevaluatedItems")
                .filter(keyword -> reader.has(keyword) && isComposed(reader))
                .findFirst()
                .flatMap(keyword ->
                        problem(path, "a change to a composed schema with '" + keyword + "' cannot be checked"));
    }

    private boolean isLooser(String keyword, JsonNode read, JsonNode written, String path) {
        return switch (keyword) {
            case "multipleOf" ->
                read.isNumber()
                        && written.isNumber()
                        && ValueRules.divides(read.decimalValue(), written.decimalValue());
            case "minContains" -> read.asDouble(1) <= written.asDouble(1);
            case "maxContains" -> written.isNumber() && read.asDouble(0) >= written.asDouble(0);
            case "not" -> ValueRules.isSimpleSubset(read, written);
            case "propertyNames" ->
                !written.isMissingNode()
                        && compare(read, written, Set.of("string"), path).isEmpty();
            case "dependencies", "dependentRequired", "dependentSchemas" ->
                read.propertyNames().stream()
                        .allMatch(name ->
                                written.has(name) && isLooserDependency(read.get(name), written.get(name), path));
            default -> false;
        };
    }

    private boolean isLooserDependency(JsonNode read, JsonNode written, String path) {
        return read.isArray() == written.isArray()
                && (read.isArray()
                        ? new HashSet<>(written.values()).containsAll(read.values())
                        : compare(read, written, path).isEmpty());
    }

    private Optional<Incompatibility> compareUnion(
            String union, JsonNode reader, JsonNode writer, Set<String> types, String path) {
        if (!reader.has(union) || equality().ofKeyword(union, reader, writer)) {
            return Optional.empty();
        }
        List<JsonNode> written = writer.has(union) ? branches(writer, union) : List.of(writer);
        return first(
                written,
                branch -> first(
                        types,
                        type -> ValueRules.types(branch).contains(type) && !isFalse(branch)
                                ? findBranch(union, reader, branch, ValueRules.withIntegers(Stream.of(type)), path)
                                : Optional.empty()));
    }

    private Optional<Incompatibility> findBranch(
            String union, JsonNode reader, JsonNode writer, Set<String> types, String path) {
        List<Incompatibility> problems = new ArrayList<>();
        int accepting = 0;
        for (JsonNode branch : reader.path(union)) {
            Optional<Incompatibility> problem = compare(branch, writer, types, path);
            if (problem.isEmpty()) {
                accepting++;
            } else if (!Collections.disjoint(ValueRules.types(branch), types)) {
                problems.add(problem.get());
            }
        }
        if (accepting == 0) {
            return mostSpecific(problems)
                    .or(() ->
                            problem(path, "no branch of the reader's '" + union + "' has the writer's type " + types));
        }
        // Every branch accepts a writer that has no value of these types.
        return accepting > 1
                        && union.equals("oneOf")
                        && compare(BooleanNode.FALSE, writer, types, path).isPresent()
                ? problem(path, "the writer's values match several branches of the reader's 'oneOf'; use 'anyOf'")
                : Optional.empty();
    }

    private Optional<Incompatibility> compareObjects(JsonNode reader, JsonNode writer, String path) {
        Set<String> missing = new LinkedHashSet<>();
        reader.path("required").forEach(name -> missing.add(name.asString("")));
        writer.path("required").forEach(name -> missing.remove(name.asString("")));
        Set<String> names = new LinkedHashSet<>(reader.path("properties").propertyNames());
        names.addAll(writer.path("properties").propertyNames());
        JsonNode readPatterns = reader.path("patternProperties");
        JsonNode writtenPatterns = writer.path("patternProperties");
        return first(
                        missing,
                        name -> problem(
                                path + "." + name, "the property is 'required' in the reader, but not in the writer"))
                .or(() -> first(names, name -> compareProperty(name, reader, writer, path + "." + name)))
                .or(() -> first(
                        readPatterns.propertyNames(),
                        pattern -> writtenPatterns.has(pattern)
                                ? Optional.empty()
                                : compareNewPattern(pattern, readPatterns.get(pattern), writer, path)))
                .or(() -> first(
                        writtenPatterns.propertyNames(),
                        pattern -> compare(
                                readPatterns.optional(pattern).orElse(otherProperties(reader)),
                                writtenPatterns.get(pattern),
                                path + ".(patternProperties " + pattern + ")")))
                .or(() -> compare(otherProperties(reader), otherProperties(writer), path + ".(additionalProperties)"));
    }

    /** A new pattern must accept the values of every property whose name it may match. */
    private Optional<Incompatibility> compareNewPattern(String pattern, JsonNode read, JsonNode writer, String path) {
        List<JsonNode> affected =
                new ArrayList<>(writer.path("patternProperties").values());
        affected.add(otherProperties(writer));
        writer.path("properties").properties().stream()
                .filter(property -> mayMatch(pattern, property.getKey()))
                .forEach(property -> affected.add(property.getValue()));
        return first(affected, written -> compare(read, written, path))
                .flatMap(ignored -> problem(path, "the reader adds '" + pattern + "' to 'patternProperties'"));
    }

    private Optional<Incompatibility> compareProperty(String name, JsonNode reader, JsonNode writer, String path) {
        JsonNode read = reader.path("properties").get(name);
        JsonNode written = writer.path("properties").get(name);
        if (read == null) {
            if (reader.path("patternProperties").propertyNames().stream().anyMatch(each -> mustMatch(each, name))) {
                return Optional.empty(); // The patterns are compared separately.
            }
            return compare(otherProperties(reader), written, path)
                    .flatMap(ignored -> problem(
                            path,
                            "only the writer declares this property, and the reader's"
                                    + " 'additionalProperties' rejects it"));
        }
        if (written != null) {
            return compare(read, written, path);
        }
        return compare(read, otherProperties(writer), path)
                .flatMap(ignored -> problem(
                        path,
                        "only the reader declares this property, but the writer's object is"
                                + " open, so its records may already have the property with another type. A property can be"
                                + " added only if the writer has \"additionalProperties\": false. For open objects, the"
                                + " compatibility level FORWARD allows adding properties, and BACKWARD removing them"))
                .or(() -> first(
                        writer.path("patternProperties").properties(),
                        pattern -> mayMatch(pattern.getKey(), name)
                                ? compare(read, pattern.getValue(), path)
                                : Optional.empty()));
    }

    /** Looks only at a literal prefix, as in {@code ^x-}, because a running pattern cannot be stopped. */
    private static boolean mayMatch(String pattern, String name) {
        Matcher prefix = LITERAL_PREFIX.matcher(pattern);
        return pattern.contains("|") || !prefix.lookingAt() || name.startsWith(prefix.group(1));
    }

    private static boolean mustMatch(String pattern, String name) {
        Matcher literal = LITERAL.matcher(pattern);
        return literal.matches()
                && (pattern.startsWith("^") ? name.startsWith(literal.group(1)) : name.contains(literal.group(1)));
    }

    private Optional<Incompatibility> compareArrays(JsonNode reader, JsonNode writer, String path) {
        int positions = Math.max(tuple(reader).size(), tuple(writer).size());
        return first(
                IntStream.rangeClosed(0, positions).boxed().toList(),
                index -> compare(
                        item(reader, index),
                        item(writer, index),
                        path + (index < positions ? "[" + index + "]" : "[]")));
    }

    private static JsonNode tuple(JsonNode schema) {
        return schema.path(schema.path("items").isArray() ? "items" : "prefixItems");
    }

    private static JsonNode item(JsonNode schema, int index) {
        String rest = schema.path("items").isArray() ? "additionalItems" : "items";
        return tuple(schema).optional(index).orElseGet(() -> remainder(schema, rest, "unevaluatedItems"));
    }

    private static JsonNode otherProperties(JsonNode schema) {
        return remainder(schema, "additionalProperties", "unevaluatedProperties");
    }

    private static JsonNode remainder(JsonNode schema, String keyword, String unevaluated) {
        return schema.optional(keyword)
                .or(() -> schema.optional(unevaluated).filter(ignored -> !isComposed(schema)))
                .orElse(BooleanNode.TRUE);
    }

    private static boolean isComposed(JsonNode schema) {
        return EVALUATING.stream().anyMatch(schema::has);
    }

    private static List<JsonNode> conjuncts(JsonNode schema, JsonReferences references) {
        return Stream.concat(
                        Stream.ofNullable(references.target(schema)),
                        schema.path("allOf").valueStream())
                .toList();
    }

    private static List<JsonNode> branches(JsonNode schema, String union) {
        return schema.path(union).valueStream().toList();
    }

    private static boolean isFalse(JsonNode schema) {
        return !schema.booleanValue(true);
    }

    private JsonEquality equality() {
        return new JsonEquality(readers, writers, deadline);
    }

    private <T> Optional<Incompatibility> first(Iterable<T> items, Function<T, Optional<Incompatibility>> check) {
        for (T item : items) {
            deadline.check();
            Optional<Incompatibility> problem = check.apply(item);
            if (problem.isPresent()) {
                return problem;
            }
        }
        return Optional.empty();
    }

    /** Of several failed alternatives, the one that got furthest is probably the intended one. */
    private static Optional<Incompatibility> mostSpecific(List<Incompatibility> problems) {
        return problems.stream()
                .max(Comparator.comparingInt(problem -> problem.field().length()));
    }

    private static Optional<Incompatibility> problem(String path, String reason) {
        return Optional.of(new Incompatibility(path, reason));
    }
}
