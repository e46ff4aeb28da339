package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A Protobuf file, given as text or as a {@code FileDescriptorProto} in base64. Both forms have the same
 * {@link #text}, which omits comments and the file's name.
 */
public final class ProtobufSchema implements ParsedSchema {

    private static final String FILE_NAME = "default";

    private final LinkedFile file;
    private final Deadline deadline;
    private final String text;

    private ProtobufSchema(LinkedFile file, Deadline deadline) {
        this.file = file;
        this.deadline = deadline;
        text = ProtoPrinter.print(file, false, deadline);
        // The stored text must be within the limits too, and printing turns an option's path into nested braces.
        ProtoTokens.prepare(text);
    }

    /** Parses a schema. {@code references} has the text of each direct or indirect import that is not built in. */
    public static ParsedSchema parse(String text, Map<String, String> references, Deadline deadline) {
        try {
            return new ProtobufSchema(new Loader(references, deadline).load(FILE_NAME, text), deadline);
        } catch (SchemaException e) {
            throw e;
        } catch (RuntimeException e) {
            // Both libraries report malformed input with various unchecked exceptions.
            throw SchemaException.invalid("The Protobuf schema is invalid: " + e.getMessage());
        }
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public String normalized() {
        return ProtoPrinter.print(file, true, deadline);
    }

    @Override
    public String serialized() {
        return SerializedForm.write(file);
    }

    @Override
    public ParsedSchema forNormalizingWriter() {
        return file.countsEntries() ? new ProtobufSchema(file.withExplicitEntries(false), deadline) : this;
    }

    @Override
    public boolean hadOtherNormalForm() {
        return file.hasMapBesideMessage();
    }

    /** Whether message indexes count this message of the file. */
    public boolean declares(Descriptor message) {
        return file.declares(message);
    }

    public FileDescriptor descriptor() {
        return file.descriptor();
    }

    @Override
    public List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline) {
        return ProtobufCompatibility.check(file.descriptor(), ((ProtobufSchema) writer).file.descriptor(), deadline);
    }

    /** Loads each import once, from the references or the built-in files. */
    private static final class Loader {
        private static final int MAX_FILES = 1_000;

        private final Map<String, String> references;
        private final Deadline deadline;
        private final Map<String, FileDescriptor> loaded = new HashMap<>(BuiltInProtos.GOOGLE);
        private final Set<String> loading = new HashSet<>();

        Loader(Map<String, String> references, Deadline deadline) {
            this.references = references;
            this.deadline = deadline;
        }

        LinkedFile load(String name, String source) {
            deadline.check();
            String text = source;
            if (SerializedForm.matches(source)) {
                // A descriptor is accepted only if the text that is stored for it can be parsed.
                FileDescriptorProto given = SerializedForm.read(source);
                LinkedFile linked = link(given.toBuilder().clearSourceCodeInfo().setName(name));
                text = ProtoPrinter.print(
                        linked.withExplicitEntries(SerializedForm.countsEntries(given)), false, deadline);
            }
            FileDescriptorProto.Builder parsed = ProtoReader.read(name, text);
            try {
                return link(parsed.clone());
            } catch (SchemaException e) {
                // Other registries accept Google's types without their imports.
                List<String> missing = BuiltInProtos.usedBy(parsed.getMessageTypeList())
                        .distinct()
                        .filter(path -> !parsed.getDependencyList().contains(path))
                        .toList();
                if (missing.isEmpty() || !loaded.keySet().containsAll(parsed.getDependencyList())) {
                    throw e;
                }
                return link(parsed.addAllDependency(missing));
            }
        }

        private LinkedFile link(FileDescriptorProto.Builder file) {
            return ProtoLinker.link(
                    file, file.getDependencyList().stream().map(this::imported).toList(), deadline);
        }

        private FileDescriptor imported(String name) {
            FileDescriptor known = loaded.get(name);
            if (known != null) {
                return known;
            }
            String text = references.getOrDefault(name, BuiltInProtos.CONFLUENT.get(name));
            if (text == null) {
                throw SchemaException.invalid("The import '" + name + "' is neither built in nor a reference."
                        + " Register that file, and add a reference with this name.");
            }
            if (!loading.add(name)) {
                throw SchemaException.invalid("The file '" + name + "' imports itself, directly or indirectly.");
            }
            if (loading.size() > MAX_DEPTH || loaded.size() - BuiltInProtos.GOOGLE.size() >= MAX_FILES) {
                throw SchemaException.invalid(
                        "The imports exceed %d levels or %d files. Merge some files.".formatted(MAX_DEPTH, MAX_FILES));
            }
            FileDescriptor file = load(name, text).descriptor();
            loading.remove(name);
            loaded.put(name, file);
            return file;
        }
    }
}
