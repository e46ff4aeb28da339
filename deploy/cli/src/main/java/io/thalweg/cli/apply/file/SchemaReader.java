package io.thalweg.cli.apply.file;

import io.thalweg.cli.schema.SchemaFileOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaType;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.SequenceNode;

/** Reads the entries of {@code schemas}, in order. */
final class SchemaReader {

    static final List<String> KEYS =
            List.of("subject", "compatibility", "normalize", "type", "file", "schema", "references", "label");
    private static final List<String> REFERENCE_KEYS = List.of("name", "subject", "version", "label");
    private static final int MAX_VERSION = 999_999_999;

    private final Path directory;
    private final Problems problems;
    private final List<Declaration.Schema> entries = new ArrayList<>();
    private final Set<String> labels = new HashSet<>();
    private final Set<String> withLevel = new HashSet<>();
    private final Set<String> withNormalize = new HashSet<>();
    private final Set<String> referencedAsLatest = new HashSet<>();

    SchemaReader(Path directory, Problems problems) {
        this.directory = directory;
        this.problems = problems;
    }

    List<Declaration.Schema> entries() {
        return entries;
    }

    void read(Fields entry) {
        String subject = entry.required("subject");
        Compatibility level = entry.parsed("compatibility", text -> constant(Compatibility.values(), text));
        Boolean normalize = entry.bool("normalize");
        SchemaDefinition definition = definition(entry);
        List<Declaration.Reference> references = references(entry);
        String label = entry.text("label");
        if (label != null && !labels.add(label)) {
            entry.invalid("label", "duplicate label '" + label + "'");
        }
        if (subject == null) {
            return;
        }
        if (subject.isEmpty() || (subject.equals(Declaration.Schema.ALL_SUBJECTS) && definition != null)) {
            entry.invalid("subject", "the subject must be a name, or '*' in an entry with only the global settings");
        }
        if (level != null && !withLevel.add(subject)) {
            entry.invalid("compatibility", "an earlier entry already sets the compatibility of '" + subject + "'");
        }
        if (normalize != null && !withNormalize.add(subject)) {
            entry.invalid("normalize", "an earlier entry already sets normalize for '" + subject + "'");
        }
        if (definition != null && referencedAsLatest.contains(subject)) {
            entry.invalid("subject", "put this entry before the entries that reference '" + subject + "'");
        }
        entries.add(new Declaration.Schema(entry.line(), subject, level, normalize, definition, references, label));
    }

    private @Nullable SchemaDefinition definition(Fields entry) {
        SchemaType type = entry.parsed("type", text -> constant(SchemaType.values(), text));
        if (entry.keys().contains("file")) {
            if (entry.keys().contains("schema")) {
                entry.invalid("schema", "specify only one of file and schema");
            }
            return entry.parsed("file", name -> fromFile(name, type));
        }
        boolean onlySettings = entry.keys().size() > 1
                && Set.of("subject", "compatibility", "normalize").containsAll(entry.keys());
        if (!entry.keys().contains("schema") && !onlySettings) {
            entry.missing("one of file, schema");
        }
        return entry.parsed(
                "schema", text -> new SchemaDefinition(Objects.requireNonNullElse(type, SchemaType.AVRO), text));
    }

    private SchemaDefinition fromFile(String name, @Nullable SchemaType type) {
        try {
            String text = SchemaFileOptions.readText(directory.resolve(name).toString(), InputStream.nullInputStream());
            return new SchemaDefinition(type == null ? SchemaFileOptions.typeBySuffix(name, "type") : type, text);
        } catch (CommandFailure e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    private List<Declaration.Reference> references(Fields entry) {
        Node node = entry.node("references");
        if (node instanceof SequenceNode list) {
            return list.getValue().stream()
                    .map(each -> reference(Fields.of(each, REFERENCE_KEYS, problems)))
                    .toList();
        }
        if (node != null) {
            entry.invalid("references", "'references' must be a list; start each entry with `- name:`");
        }
        return List.of();
    }

    private Declaration.Reference reference(Fields entry) {
        String name = Objects.requireNonNullElse(entry.required("name"), "");
        String label = entry.text("label");
        if (label != null) {
            if (entry.keys().contains("subject") || entry.keys().contains("version")) {
                entry.invalid("label", "a reference with a label has no subject and no version");
            } else if (!labels.contains(label)) {
                entry.invalid("label", "no earlier entry has the label '" + label + "'");
            }
            return new Declaration.Reference(name, "", 0, label);
        }
        String subject = Objects.requireNonNullElse(entry.required("subject"), "");
        int version = entry.count("version", MAX_VERSION);
        if (version == 0) {
            referencedAsLatest.add(subject);
        }
        return new Declaration.Reference(name, subject, version, null);
    }

    private static <T extends Enum<T>> T constant(T[] known, String text) {
        return Stream.of(known)
                .filter(constant -> constant.name().equalsIgnoreCase(text.replace('-', '_')))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("expected one of " + List.of(known) + ", not '" + text + "'"));
    }
}
