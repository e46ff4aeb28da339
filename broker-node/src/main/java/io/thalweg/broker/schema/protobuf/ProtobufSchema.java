package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * A Protobuf file, given as text or as a {@code FileDescriptorProto} in base64. Both forms have the same
 * {@link #text}, which omits comments and the file's name.
 */
public final class ProtobufSchema implements ParsedSchema {

    private static final String FILE_NAME = "default";

    /** Matches no valid text, because every declaration has a semicolon or a brace. */
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=\n]+");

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
        return Base64.getEncoder().encodeToString(file.descriptor().toProto().toByteArray());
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
        private final Map<String, FileDescriptor> loaded = new HashMap<>();
        private final Set<String> loading = new HashSet<>();

        Loader(Map<String, String> references, Deadline deadline) {
            this.references = references;
            this.deadline = deadline;
        }

        LinkedFile load(String name, String source) {
            deadline.check();
            String text = source;
            if (BASE64.matcher(source.strip()).matches()) {
                // A descriptor is accepted only if the text that is stored for it can be parsed.
                text = ProtoPrinter.print(link(decode(source).setName(name)), false, deadline);
            }
            return link(ProtoReader.read(name, text));
        }

        private static FileDescriptorProto.Builder decode(String base64) {
            try {
                return FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(base64)).toBuilder()
                        .clearSourceCodeInfo();
            } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
                throw SchemaException.invalid(
                        "The schema is neither Protobuf text nor a FileDescriptorProto in base64: " + e.getMessage());
            }
        }

        private LinkedFile link(FileDescriptorProto.Builder file) {
            return ProtoLinker.link(
                    file, file.getDependencyList().stream().map(this::imported).toList(), deadline);
        }

        private FileDescriptor imported(String name) {
            FileDescriptor known = loaded.getOrDefault(name, BuiltInProtos.GOOGLE.get(name));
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
            if (loading.size() > MAX_DEPTH || loaded.size() >= MAX_FILES) {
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
