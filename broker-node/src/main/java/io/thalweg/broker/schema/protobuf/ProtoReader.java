package io.thalweg.broker.schema.protobuf;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kotlin.ranges.IntRange;

/** Converts Wire's syntax tree to a descriptor. {@link ProtoLinker} then resolves its type names and options. */
final class ProtoReader {

    static final int MAX_FIELD_NUMBER = (1 << 29) - 1;

    private static final Pattern MAP = Pattern.compile("map<([^,]+), (.+)>");
    static final Pattern MAP_KEY = Pattern.compile("string|bool|([us]?int|s?fixed)(32|64)");
    private static final Pattern SCALAR = Pattern.compile("bytes|float|double|" + MAP_KEY);
    private static final Comparator<Location> TEXT_ORDER =
            Comparator.comparingInt(Location::getLine).thenComparingInt(Location::getColumn);

    private final boolean proto3;

    private ProtoReader(boolean proto3) {
        this.proto3 = proto3;
    }

    static FileDescriptorProto.Builder read(String name, String text) {
        ProtoFileElement file = ProtoParser.Companion.parse(Location.get("the schema"), ProtoTokens.prepare(text));
        return new ProtoReader(file.getSyntax() == Syntax.PROTO_3).file(file).setName(name);
    }

    /** Returns a field's default JSON name. */
    static String camelCase(String name) {
        StringBuilder result = new StringBuilder();
        for (int index = 0; index < name.length(); index++) {
            char next = name.charAt(index);
            if (next != '_') {
                result.append(index > 0 && name.charAt(index - 1) == '_' ? Character.toUpperCase(next) : next);
            }
        }
        return result.toString();
    }

    static String mapEntryName(String field) {
        return camelCase("_" + field) + "Entry";
    }

    private FileDescriptorProto.Builder file(ProtoFileElement element) {
        FileDescriptorProto.Builder file = withOptions(FileDescriptorProto.newBuilder(), element.getOptions());
        if (proto3) {
            file.setSyntax("proto3");
        }
        if (element.getPackageName() != null) {
            file.setPackage(element.getPackageName());
        }
        element.getImports().forEach(name -> file.addDependency(string(name)));
        for (String name : element.getPublicImports()) {
            file.addPublicDependency(file.getDependencyCount()).addDependency(string(name));
        }
        for (String name : element.getWeakImports()) {
            file.addWeakDependency(file.getDependencyCount()).addDependency(string(name));
        }
        for (TypeElement type : element.getTypes()) {
            if (type instanceof MessageElement message) {
                file.addMessageType(message(message));
            } else {
                file.addEnumType(enumeration((EnumElement) type));
            }
        }
        element.getServices().forEach(service -> file.addService(service(service)));
        return file.addAllExtension(extensions(element.getExtendDeclarations()));
    }

    private DescriptorProto message(MessageElement element) {
        DescriptorProto.Builder message = withOptions(DescriptorProto.newBuilder(), element.getOptions());
        // Records identify a message by its index, so map entries must get the same positions as from protoc.
        Map<Location, DescriptorProto> nested = new TreeMap<>(TEXT_ORDER);
        for (TypeElement type : element.getNestedTypes()) {
            if (type instanceof MessageElement inner) {
                nested.put(type.getLocation(), message(inner));
            } else {
                message.addEnumType(enumeration((EnumElement) type));
            }
        }
        addFields(element, message, nested);
        for (ReservedElement reserved : element.getReserveds()) {
            for (Object value : reserved.getValues()) {
                if (value instanceof String name) {
                    message.addReservedName(string(name));
                } else {
                    message.addReservedRangeBuilder().setStart(first(value)).setEnd(last(value) + 1);
                }
            }
        }
        for (ExtensionsElement ranges : element.getExtensions()) {
            if (ranges.getValues().size() > 1 && !ranges.getOptions().isEmpty()) {
                // Copying the options to each range would multiply the size of the schema.
                throw SchemaException.invalid(
                        element.getName() + ": declare each extension range with options separately.");
            }
            for (Object range : ranges.getValues()) {
                withOptions(message.addExtensionRangeBuilder(), ranges.getOptions())
                        .setStart(first(range))
                        .setEnd(last(range) + 1);
            }
        }
        return message.setName(element.getName())
                .addAllNestedType(nested.values())
                .addAllExtension(extensions(element.getExtendDeclarations()))
                .build();
    }

    private void addFields(
            MessageElement element, DescriptorProto.Builder message, Map<Location, DescriptorProto> nested) {
        if (!element.getGroups().isEmpty()
                || element.getOneOfs().stream()
                        .anyMatch(oneof -> !oneof.getGroups().isEmpty())) {
            throw ProtoTokens.groupsUnsupported();
        }
        Map<Location, FieldDescriptorProto.Builder> fields = new TreeMap<>(TEXT_ORDER);
        Set<String> names = new HashSet<>();
        for (FieldElement declared : element.getFields()) {
            FieldDescriptorProto.Builder field = field(declared);
            Matcher map = MAP.matcher(declared.getType());
            if (map.matches()) {
                DescriptorProto entry = mapEntry(declared.getName(), map.group(1), map.group(2));
                nested.put(declared.getLocation(), entry);
                field.setLabel(FieldDescriptorProto.Label.LABEL_REPEATED).setTypeName(entry.getName());
            }
            fields.put(declared.getLocation(), field);
        }
        for (OneOfElement oneof : element.getOneOfs()) {
            for (FieldElement member : oneof.getFields()) {
                fields.put(member.getLocation(), field(member).setOneofIndex(message.getOneofDeclCount()));
            }
            withOptions(message.addOneofDeclBuilder(), oneof.getOptions()).setName(oneof.getName());
            names.add(oneof.getName());
        }
        fields.values().forEach(field -> names.add(field.getName()));
        for (FieldDescriptorProto.Builder field : fields.values()) {
            if (field.getProto3Optional()) {
                field.setOneofIndex(message.getOneofDeclCount());
                message.addOneofDeclBuilder().setName(syntheticOneofName(field.getName(), names));
            }
            message.addField(field);
        }
    }

    private static String syntheticOneofName(String field, Set<String> taken) {
        String name = field.startsWith("_") ? field : "_" + field;
        while (name.length() <= ProtoLinker.MAX_NAME_CHARS && !taken.add(name)) {
            name = "X" + name;
        }
        return name;
    }

    private static DescriptorProto mapEntry(String field, String key, String value) {
        if (!MAP_KEY.matcher(key).matches()) {
            throw SchemaException.invalid(
                    field + ": a map key must be an integer, a bool or a string, not " + key + ".");
        }
        return DescriptorProto.newBuilder()
                .setName(mapEntryName(field))
                .setOptions(MessageOptions.newBuilder().setMapEntry(true))
                .addField(field(key, "key", 1))
                .addField(field(value, "value", 2))
                .build();
    }

    private FieldDescriptorProto.Builder field(FieldElement element) {
        var field = withOptions(field(element.getType(), element.getName(), element.getTag()), element.getOptions());
        if (element.getLabel() != null) {
            field.setLabel(FieldDescriptorProto.Label.valueOf(
                    "LABEL_" + element.getLabel().name()));
            if (proto3 && field.getLabel() == FieldDescriptorProto.Label.LABEL_OPTIONAL) {
                field.setProto3Optional(true);
            }
        }
        if (element.getJsonName() != null) {
            field.setJsonName(string(element.getJsonName()));
        }
        String value = element.getDefaultValue();
        if (value != null) {
            field.setDefaultValue(element.getType().equals("bytes") ? escape(value) : string(value));
        }
        return field;
    }

    private static FieldDescriptorProto.Builder field(String type, String name, int number) {
        FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder()
                .setName(name)
                .setJsonName(camelCase(name))
                .setNumber(number)
                .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL);
        return SCALAR.matcher(type).matches()
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }

    private List<FieldDescriptorProto> extensions(List<ExtendElement> blocks) {
        return blocks.stream()
                .flatMap(block -> block.getFields().stream()
                        .map(field -> field(field).setExtendee(block.getName()).build()))
                .toList();
    }

    private static EnumDescriptorProto.Builder enumeration(EnumElement element) {
        EnumDescriptorProto.Builder type = withOptions(EnumDescriptorProto.newBuilder(), element.getOptions());
        for (EnumConstantElement constant : element.getConstants()) {
            withOptions(type.addValueBuilder(), constant.getOptions())
                    .setName(constant.getName())
                    .setNumber(constant.getTag());
        }
        for (ReservedElement reserved : element.getReserveds()) {
            for (Object value : reserved.getValues()) {
                if (value instanceof String name) {
                    type.addReservedName(string(name));
                } else {
                    // Wire reads "max" as the highest field number, also in an enum.
                    int end = last(value) == MAX_FIELD_NUMBER ? Integer.MAX_VALUE : last(value);
                    type.addReservedRangeBuilder().setStart(first(value)).setEnd(end);
                }
            }
        }
        return type.setName(element.getName());
    }

    private static ServiceDescriptorProto.Builder service(ServiceElement element) {
        ServiceDescriptorProto.Builder service = withOptions(ServiceDescriptorProto.newBuilder(), element.getOptions());
        for (RpcElement rpc : element.getRpcs()) {
            MethodDescriptorProto.Builder method = withOptions(service.addMethodBuilder(), rpc.getOptions());
            method.setName(rpc.getName()).setInputType(rpc.getRequestType()).setOutputType(rpc.getResponseType());
            if (rpc.getRequestStreaming()) {
                method.setClientStreaming(true);
            }
            if (rpc.getResponseStreaming()) {
                method.setServerStreaming(true);
            }
        }
        return service.setName(element.getName());
    }

    /** Adds the options uninterpreted, each with its value in Protobuf's text format. */
    private static <B extends Message.Builder> B withOptions(B declaration, List<OptionElement> elements) {
        for (OptionElement element : elements) {
            UninterpretedOption.Builder option = UninterpretedOption.newBuilder();
            Object value = element;
            while (value instanceof OptionElement part) {
                option.addNameBuilder().setNamePart(part.getName()).setIsExtension(part.isParenthesized());
                value = part.getValue();
                if (value instanceof String word && part.getKind() != OptionElement.Kind.STRING) {
                    value = new OptionElement.OptionPrimitive(part.getKind(), word);
                }
            }
            Message.Builder options = declaration.getFieldBuilder(
                    declaration.getDescriptorForType().findFieldByName("options"));
            options.addRepeatedField(
                    ProtoOptions.uninterpretedField(options),
                    option.setAggregateValue(textFormat(value)).build());
        }
        return declaration;
    }

    private static String textFormat(Object value) {
        if (value instanceof Map<?, ?> fields) {
            return fields.entrySet().stream()
                    .map(field -> field.getKey() + ": " + textFormat(field.getValue()))
                    .collect(Collectors.joining(", ", "{", "}"));
        } else if (value instanceof List<?> items) {
            return items.stream().map(ProtoReader::textFormat).collect(Collectors.joining(", ", "[", "]"));
        } else if (value instanceof OptionElement.OptionPrimitive primitive) {
            return primitive.getValue().toString();
        }
        return '"' + escape(value.toString()) + '"';
    }

    private static String string(String bytes) {
        return new String(bytes.getBytes(ISO_8859_1), UTF_8);
    }

    private static String escape(String bytes) {
        return TextFormat.escapeBytes(bytes.getBytes(ISO_8859_1));
    }

    private static int first(Object range) {
        return range instanceof IntRange numbers ? numbers.getFirst() : (Integer) range;
    }

    private static int last(Object range) {
        return range instanceof IntRange numbers ? numbers.getLast() : (Integer) range;
    }
}
