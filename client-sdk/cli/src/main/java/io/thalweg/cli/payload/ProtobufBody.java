package io.thalweg.cli.payload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.UninitializedMessageException;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Protobuf data in its standard JSON form, with the field names of the schema. Message indexes precede the data. */
final class ProtobufBody implements PayloadCodec.Body {
    private final FileDescriptor file;
    private final @Nullable Descriptor written;
    private final JsonFormat.Printer printer;
    private final JsonFormat.Parser parser;

    /** Confluent's clients write zigzag indexes, its old Python client plain ones, and KafkaJS's client none. */
    private enum IndexEncoding {
        ZIGZAG,
        PLAIN,
        ABSENT;

        int read(CodedInputStream in) throws IOException {
            return switch (this) {
                case ZIGZAG -> in.readSInt32();
                case PLAIN -> in.readInt32();
                case ABSENT -> 0;
            };
        }
    }

    ProtobufBody(FileDescriptor file, @Nullable String message) {
        this.file = file;
        written = withNested(file.getMessageTypes())
                .filter(type -> message == null
                        || type.getFullName().equals(message)
                        || type.getFullName().equals(file.getPackage() + "." + message))
                .findFirst()
                .orElse(null);
        if (written == null && message != null) {
            throw new IllegalArgumentException("the schema has no message " + message + ", only "
                    + withNested(file.getMessageTypes())
                            .map(Descriptor::getFullName)
                            .toList());
        }
        var types =
                JsonFormat.TypeRegistry.newBuilder().add(file.getMessageTypes()).build();
        parser = JsonFormat.parser().usingTypeRegistry(types);
        printer = JsonFormat.printer()
                .usingTypeRegistry(types)
                .preservingProtoFieldNames()
                .alwaysPrintFieldsWithNoPresence()
                .omittingInsignificantWhitespace();
    }

    private static Stream<Descriptor> withNested(List<Descriptor> types) {
        return types.stream().flatMap(type -> Stream.concat(Stream.of(type), withNested(nested(type))));
    }

    /** Indexes count only declared messages, and not the entry types of maps. */
    private static List<Descriptor> nested(Descriptor type) {
        return type.getNestedTypes().stream()
                .filter(each -> !each.getOptions().getMapEntry())
                .toList();
    }

    @Override
    public Stream<String> recordNames() {
        return withNested(file.getMessageTypes()).map(Descriptor::getFullName);
    }

    @Override
    public String read(byte[] data) throws IOException {
        // The printer escapes characters such as < and =, which a search of the output would miss.
        return ExactJson.parse(printer.print(parse(data)).getBytes(UTF_8)).toString();
    }

    private DynamicMessage parse(byte[] data) throws IOException {
        List<IOException> failures = new ArrayList<>();
        for (IndexEncoding encoding : IndexEncoding.values()) {
            try {
                return parse(CodedInputStream.newInstance(data), encoding);
            } catch (IOException e) {
                failures.add(e);
            }
        }
        throw failures.get(0);
    }

    private DynamicMessage parse(CodedInputStream in, IndexEncoding encoding) throws IOException {
        int count = encoding.read(in);
        Descriptor type = at(file.getMessageTypes(), count > 0 ? encoding.read(in) : count);
        for (int level = 1; level < count; level++) {
            type = at(nested(type), encoding.read(in));
        }
        DynamicMessage message = DynamicMessage.parseFrom(type, in);
        in.checkLastTagWas(0);
        if (message.getAllFields().isEmpty() && message.getSerializedSize() > 0) {
            throw new IOException("the data has no field of " + type.getFullName());
        }
        return message;
    }

    private static Descriptor at(List<Descriptor> types, int index) throws IOException {
        if (index < 0 || index >= types.size()) {
            throw new IOException("the schema has no message at index " + index);
        }
        return types.get(index);
    }

    @Override
    public void write(JsonNode json, OutputStream out) throws IOException {
        if (written == null) {
            throw new IOException("the schema has no message");
        }
        DynamicMessage.Builder message = DynamicMessage.newBuilder(written);
        try {
            parser.merge(json.toString(), message);
            byte[] data = message.build().toByteArray();
            writeIndexes(written, out);
            out.write(data);
        } catch (UninitializedMessageException e) {
            throw e.asInvalidProtocolBufferException();
        }
    }

    private static void writeIndexes(Descriptor message, OutputStream out) throws IOException {
        List<Integer> numbers = new ArrayList<>();
        for (Descriptor type = message; type != null; type = type.getContainingType()) {
            Descriptor parent = type.getContainingType();
            numbers.add(0, parent == null ? type.getIndex() : nested(parent).indexOf(type));
        }
        // The first message is a single zero, without a count.
        if (!numbers.equals(List.of(0))) {
            numbers.add(0, numbers.size());
        }
        CodedOutputStream coded = CodedOutputStream.newInstance(out, numbers.size());
        for (int number : numbers) {
            coded.writeSInt32NoTag(number);
        }
        coded.flush();
    }
}
