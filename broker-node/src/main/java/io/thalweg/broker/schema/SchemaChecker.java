package io.thalweg.broker.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.broker.schema.avro.AvroSchema;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.broker.schema.format.SchemaException.Kind;
import io.thalweg.broker.schema.json.JsonSchema;
import io.thalweg.broker.schema.protobuf.ProtobufSchema;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Parses and compares schemas for one task of the {@link SchemaPool}. All calls share the task's deadline, and throw
 * {@link SchemaException}.
 */
public final class SchemaChecker {

    public static final int MAX_TEXT_BYTES = 512 * 1024;

    /** Bounds the memory of a task, because referenced schemas are parsed too. */
    static final int MAX_REFERENCED_CHARS = 2 * 1024 * 1024;

    private final Deadline deadline;
    private final Consumer<SchemaFormat> beforeParsing;
    private long parsedChars;

    public SchemaChecker(Deadline deadline) {
        this(deadline, format -> {});
    }

    SchemaChecker(Deadline deadline, Consumer<SchemaFormat> beforeParsing) {
        this.deadline = deadline;
        this.beforeParsing = beforeParsing;
    }

    /** Loads the libraries of a format by parsing a small schema. */
    static void loadLibraries(SchemaFormat format) {
        Deadline none = () -> {};
        switch (format) {
            case AVRO -> AvroSchema.parse("\"int\"", Map.of(), none);
            case PROTOBUF -> ProtobufSchema.parse("syntax = \"proto3\"; message M { int32 n = 1; }", Map.of(), none);
            case JSON -> JsonSchema.parse("{\"type\":\"object\"}", Map.of(), none);
        }
    }

    /** Parses a schema. A byte-order mark and the kind of line ending make no difference. */
    public ParsedSchema parse(SchemaSource source) {
        beforeParsing.accept(source.format());
        deadline.check();
        String text = clean(source.text());
        checkSize(text, "The schema");
        if (text.isBlank()) {
            throw SchemaException.invalid("The schema is empty.");
        }
        Map<String, String> references = new LinkedHashMap<>();
        collect(source, nearestReferences(source), references, 0);
        parsedChars += text.length()
                + references.values().stream().mapToLong(String::length).sum();
        ParsedSchema parsed = switch (source.format()) {
            case AVRO -> AvroSchema.parse(text, references, deadline);
            case PROTOBUF -> ProtobufSchema.parse(text, references, deadline);
            case JSON -> JsonSchema.parse(text, references, deadline);
        };
        // The reprinted text is stored, and must be accepted when it is parsed again.
        checkSize(parsed.text(), "The schema, in the form in which it is stored,");
        return parsed;
    }

    /** The size of all that this task has parsed, including references. */
    public long parsedChars() {
        return parsedChars;
    }

    /** Returns the first reasons why {@code reader} cannot read all data of {@code writer}; empty if it can. */
    public List<Incompatibility> check(ParsedSchema reader, ParsedSchema writer) {
        deadline.check();
        if (reader.getClass() != writer.getClass()) {
            return List.of(new Incompatibility("schemaType", "the reader and the writer have different formats"));
        }
        return reader.problemsReading(writer, deadline).stream()
                .distinct()
                .limit(ParsedSchema.MAX_PROBLEMS)
                .toList();
    }

    /** Searches breadth first: if a name is referenced in several versions, the one nearest to the root applies. */
    private Map<String, SchemaSource> nearestReferences(SchemaSource root) {
        Map<String, SchemaSource> nearest = new HashMap<>();
        List<SchemaSource> queue = new ArrayList<>(List.of(root));
        long chars = 0;
        for (int index = 0; index < queue.size(); index++) {
            for (var reference : queue.get(index).references().entrySet()) {
                deadline.check();
                SchemaSource target = reference.getValue();
                if (target.format() != root.format()) {
                    throw SchemaException.invalid("The reference '%s' has the format %s, but the schema has %s."
                            .formatted(reference.getKey(), target.format(), root.format()));
                }
                if (nearest.putIfAbsent(reference.getKey(), target) == null) {
                    queue.add(target);
                    chars += target.text().length();
                }
                if (chars > MAX_REFERENCED_CHARS) {
                    throw new SchemaException(
                            Kind.TOO_LARGE,
                            "The referenced schemas exceed %d characters in total. Reference fewer or smaller schemas."
                                    .formatted(MAX_REFERENCED_CHARS));
                }
            }
        }
        return nearest;
    }

    /** Moves the references from {@code remaining} to {@code texts}, each after those that it depends on. */
    private static void collect(
            SchemaSource source, Map<String, SchemaSource> remaining, Map<String, String> texts, int depth) {
        if (depth > ParsedSchema.MAX_DEPTH) {
            throw SchemaException.invalid("The references form a chain of more than " + ParsedSchema.MAX_DEPTH
                    + " schemas. Merge some of them.");
        }
        for (String name : source.references().keySet()) {
            SchemaSource target = remaining.remove(name);
            if (target != null) {
                collect(target, remaining, texts, depth + 1);
                texts.put(name, clean(target.text()));
            }
        }
    }

    private static String clean(String text) {
        return (text.startsWith("\uFEFF") ? text.substring(1) : text)
                .replace("\r\n", "\n")
                .replace('\r', '\n');
    }

    private static void checkSize(String text, String subject) {
        int bytes = text.getBytes(UTF_8).length;
        if (bytes > MAX_TEXT_BYTES) {
            throw new SchemaException(
                    Kind.TOO_LARGE,
                    "%s has %d bytes, and the limit is %d. Move some types to referenced schemas."
                            .formatted(subject, bytes, MAX_TEXT_BYTES));
        }
    }
}
