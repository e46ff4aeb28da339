package io.thalweg.cli.payload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.BytesValue;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UninitializedMessageException;
import com.google.protobuf.util.JsonFormat;
import io.thalweg.broker.schema.protobuf.ProtobufSchema;
import io.thalweg.broker.schema.protobuf.SerializedForm;
import io.thalweg.client.api.schema.ResolvedSchema;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Protobuf data in its standard JSON form, with the field names of the schema. Message indexes precede the data. */
final class ProtobufBody implements PayloadCodec.Body {
    private static final Pattern STRING_OR_NEGATIVE_ZERO = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|-0\\.0(?!\\d)");

    private final ProtobufSchema schema;
    private final FileDescriptor file;
    private final JsonFormat.TypeRegistry types;
    private final @Nullable Descriptor written;
    private final @Nullable String preferred;
    private final @Nullable Boolean entriesCounted;
    private final boolean mixedWriters;
    private final int id;
    private final int stepsPerMessage;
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

    ProtobufBody(ProtobufSchema schema, ResolvedSchema resolved, @Nullable String message, MessageChoice choice) {
        id = resolved.id();
        preferred = choice.preferred();
        entriesCounted = choice.entriesCounted().get(id);
        mixedWriters = SerializedForm.hasMixedWriters(resolved.schema().text());
        this.schema = schema;
        file = schema.descriptor();
        stepsPerMessage = 1 + mostOneofs(file, new HashSet<>()) / PayloadCodec.BYTES_PER_STEP;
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
        types = JsonFormat.TypeRegistry.newBuilder()
                .add(file.getMessageTypes())
                .add(BytesValue.getDescriptor())
                .build();
        parser = JsonFormat.parser().usingTypeRegistry(types);
        printer = JsonFormat.printer()
                .usingTypeRegistry(types)
                .preservingProtoFieldNames()
                .alwaysPrintFieldsWithNoPresence()
                .omittingInsignificantWhitespace();
    }

    /** Even an empty message has a slot for each oneof, and so for each optional field. */
    private static int mostOneofs(FileDescriptor file, Set<String> seen) {
        int most = withNested(file.getMessageTypes())
                .mapToInt(type -> type.toProto().getOneofDeclCount())
                .max()
                .orElse(0);
        for (FileDescriptor imported : file.getDependencies()) {
            if (seen.add(imported.getName())) {
                most = Math.max(most, mostOneofs(imported, seen));
            }
        }
        return most;
    }

    private static Stream<Descriptor> withNested(List<Descriptor> types) {
        return types.stream().flatMap(type -> Stream.concat(Stream.of(type), withNested(withoutEntries(type))));
    }

    private List<Descriptor> declared(Descriptor type) {
        return type.getNestedTypes().stream().filter(schema::declares).toList();
    }

    /** The nested types that indexes count, according to the user or else the schema. */
    private List<Descriptor> counted(Descriptor type) {
        if (entriesCounted == null) {
            return declared(type);
        }
        return entriesCounted ? type.getNestedTypes() : withoutEntries(type);
    }

    private static List<Descriptor> withoutEntries(Descriptor type) {
        return type.getNestedTypes().stream()
                .filter(each -> !each.getOptions().getMapEntry())
                .toList();
    }

    @Override
    public Stream<String> recordNames() {
        return withNested(file.getMessageTypes()).map(Descriptor::getFullName);
    }

    @Override
    public String read(byte[] data, Consumer<String> ambiguities) throws IOException {
        List<DynamicMessage> readings = parse(data, ambiguities);
        if (readings.size() == 1) {
            return print(readings.get(0));
        }
        // No field has such a name, so this is neither mistaken for a message nor accepted as input.
        var all = new StringJoiner(",", "{\"@ambiguous\":{", "}}");
        for (DynamicMessage reading : readings) {
            all.add("\"" + reading.getDescriptorForType().getFullName() + "\":" + print(reading));
        }
        return all.toString();
    }

    private String print(DynamicMessage message) throws IOException {
        String json;
        try {
            json = printer.print(message);
        } catch (InvalidProtocolBufferException e) {
            json = printer.print(UnknownAnys.wrap(message, types));
        }
        // The printer escapes characters such as < and =, which a search of the output would miss.
        return ExactJson.parse(json.getBytes(UTF_8)).toString();
    }

    private List<DynamicMessage> parse(byte[] data, Consumer<String> ambiguities) throws IOException {
        List<IOException> failures = new ArrayList<>();
        for (IndexEncoding encoding : IndexEncoding.values()) {
            try {
                return parse(data, encoding, ambiguities);
            } catch (IOException e) {
                failures.add(e);
            }
        }
        throw failures.get(0);
    }

    /** A writer may have skipped declared map entries, or counted undeclared ones. The data may tell which. */
    private List<DynamicMessage> parse(byte[] data, IndexEncoding encoding, Consumer<String> ambiguities)
            throws IOException {
        Map<Descriptor, DynamicMessage> readings = new LinkedHashMap<>();
        IOException failure = null;
        for (var nested : List.<Function<Descriptor, List<Descriptor>>>of(
                this::counted, ProtobufBody::withoutEntries, Descriptor::getNestedTypes)) {
            try {
                CodedInputStream in = CodedInputStream.newInstance(data);
                Descriptor type = typeAt(in, encoding, nested);
                if (!type.getOptions().getMapEntry() && !readings.containsKey(type)) {
                    readings.put(type, message(in, type));
                }
            } catch (IOException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (readings.isEmpty()) {
            throw Objects.requireNonNull(failure);
        }
        return choose(List.copyOf(readings.values()), ambiguities);
    }

    /** The first reading remains possible even with unknown fields, which a writer may pass on. */
    private List<DynamicMessage> choose(List<DynamicMessage> readings, Consumer<String> ambiguities) {
        if (entriesCounted != null) {
            return readings.subList(0, 1);
        }
        List<DynamicMessage> possible = new ArrayList<>(readings);
        possible.removeIf(message -> message.getUnknownFields().getSerializedSize() > 0);
        boolean dataDecides = possible.size() == 1;
        if (possible.isEmpty()) {
            possible.addAll(readings);
        } else if (!possible.contains(readings.get(0))) {
            possible.add(readings.get(0));
        }
        List<String> names = possible.stream()
                .map(message -> message.getDescriptorForType().getFullName())
                .toList();
        if (names.size() > 1 && !names.contains(preferred)) {
            String remedy = "; choose with --map-entries-counted " + id + "=true|false or --prefer-message";
            if (mixedWriters && !dataDecides) {
                ambiguities.accept("data is ambiguous, and is printed in both ways: it is " + names.get(0)
                        + " if its writer counted map entries, and otherwise " + names.get(1) + remedy);
                return possible;
            }
            ambiguities.accept("data that is printed as " + names.get(0) + " is ambiguous: it is " + names.get(1)
                    + " if its writer counted map entries differently" + remedy);
        }
        return List.of(possible.get(Math.max(0, names.indexOf(preferred))));
    }

    private Descriptor typeAt(
            CodedInputStream in, IndexEncoding encoding, Function<Descriptor, List<Descriptor>> nested)
            throws IOException {
        int count = encoding.read(in);
        Descriptor type = at(file.getMessageTypes(), count > 0 ? encoding.read(in) : count);
        for (int level = 1; level < count; level++) {
            type = at(nested.apply(type), encoding.read(in));
        }
        return type;
    }

    private static DynamicMessage message(CodedInputStream in, Descriptor type) throws IOException {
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
    public void write(JsonNode json, OutputStream out, EncodingBudget budget) throws IOException {
        if (written == null) {
            throw new IOException("the schema has no message");
        }
        DynamicMessage.Builder message = DynamicMessage.newBuilder(written);
        try {
            // The parser drops the sign of a zero, but keeps that of a number that underflows.
            String text = STRING_OR_NEGATIVE_ZERO
                    .matcher(json.toString())
                    .replaceAll(token -> token.group().startsWith("-") ? "-1e-400" : "$0");
            budget.spend(text.chars().filter(each -> each == '{').count() * stepsPerMessage);
            parser.merge(text, message);
            byte[] data = (UnknownAnys.mayOccurIn(text) ? UnknownAnys.unwrap(message.build()) : message.build())
                    .toByteArray();
            writeIndexes(written, out);
            out.write(data);
        } catch (UninitializedMessageException e) {
            throw e.asInvalidProtocolBufferException();
        }
    }

    private void writeIndexes(Descriptor message, OutputStream out) throws IOException {
        List<Integer> numbers = new ArrayList<>();
        for (Descriptor type = message; type != null; type = type.getContainingType()) {
            Descriptor parent = type.getContainingType();
            numbers.add(0, parent == null ? type.getIndex() : declared(parent).indexOf(type));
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
