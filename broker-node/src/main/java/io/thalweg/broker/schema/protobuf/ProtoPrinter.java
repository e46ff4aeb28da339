package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Prints a file as text. The text is the schema's identity, so a change to this layout gives existing schemas new ids.
 * Messages are never reordered, because records identify them by index.
 */
final class ProtoPrinter {

    /** Bounds memory: full names can make the text much longer than its source. The stored text has a lower limit. */
    private static final int MAX_CHARS = 2 * 1024 * 1024;

    private final LinkedFile linked;
    private final boolean normalize;
    private final boolean proto3;
    private final Deadline deadline;
    private final StringBuilder out = new StringBuilder();
    private int depth;

    private ProtoPrinter(LinkedFile linked, boolean normalize, Deadline deadline) {
        this.linked = linked;
        this.normalize = normalize;
        this.deadline = deadline;
        proto3 = linked.descriptor().toProto().getSyntax().equals("proto3");
    }

    /** With {@code normalize}, also sorts imports, fields, enums, enum values and reservations. */
    static String print(LinkedFile file, boolean normalize, Deadline deadline) {
        return new ProtoPrinter(file, normalize, deadline).file(file.descriptor());
    }

    private String file(FileDescriptor file) {
        FileDescriptorProto proto = file.toProto();
        line("syntax = \"" + (proto3 ? "proto3" : "proto2") + "\";");
        if (!file.getPackage().isEmpty()) {
            line("package " + file.getPackage() + ";");
        }
        Map<Integer, String> modifiers = new HashMap<>();
        proto.getWeakDependencyList().forEach(index -> modifiers.put(index, "weak "));
        proto.getPublicDependencyList().forEach(index -> modifiers.put(index, "public "));
        List<String> imports = IntStream.range(0, proto.getDependencyCount())
                .mapToObj(index -> modifiers.getOrDefault(index, "") + ProtoOptions.quote(proto.getDependency(index)))
                .toList();
        ordered(imports, name -> name).forEach(name -> line("import " + name + ";"));
        optionLines(proto.getOptions());
        file.getMessageTypes().forEach(this::message);
        ordered(proto.getEnumTypeList(), EnumDescriptorProto::getName).forEach(this::enumeration);
        extensions(file.getExtensions());
        proto.getServiceList().forEach(this::service);
        return out.toString();
    }

    private void message(Descriptor message) {
        DescriptorProto proto = message.toProto();
        open("message " + message.getName());
        optionLines(proto.getOptions());
        for (var range : ordered(proto.getReservedRangeList(), DescriptorProto.ReservedRange::getStart)) {
            line("reserved " + range(range.getStart(), range.getEnd() - 1, ProtoReader.MAX_FIELD_NUMBER) + ";");
        }
        reservedNames(proto.getReservedNameList());
        fieldsAndMessages(message);
        ordered(proto.getEnumTypeList(), EnumDescriptorProto::getName).forEach(this::enumeration);
        for (DescriptorProto.ExtensionRange range : proto.getExtensionRangeList()) {
            String numbers = range(range.getStart(), range.getEnd() - 1, ProtoReader.MAX_FIELD_NUMBER);
            statement("extensions " + numbers, options(range.getOptions()));
        }
        extensions(message.getExtensions());
        close();
    }

    /** Unless normalized, a map keeps its place among the nested messages. That place changes no message index. */
    private void fieldsAndMessages(Descriptor message) {
        Set<FieldDescriptor> maps = mapFields(message);
        Set<Descriptor> entries =
                maps.stream().map(FieldDescriptor::getMessageType).collect(Collectors.toSet());
        Deque<Descriptor> nested = new ArrayDeque<>(message.getNestedTypes());
        nested.removeIf(entries::contains);
        Set<OneofDescriptor> printed = new HashSet<>();
        for (var field : ordered(message.getFields(), FieldDescriptor::getNumber)) {
            OneofDescriptor oneof = field.getRealContainingOneof();
            if (maps.contains(field)) {
                Descriptor entry = field.getMessageType();
                while (!normalize && !nested.isEmpty() && nested.getFirst().getIndex() < entry.getIndex()) {
                    message(nested.removeFirst());
                }
                field("map<" + type(entry.findFieldByNumber(1)) + ", " + type(entry.findFieldByNumber(2)) + ">", field);
            } else if (oneof == null) {
                field(label(field) + type(field), field);
            } else if (printed.add(oneof)) {
                open("oneof " + oneof.getName());
                optionLines(oneof.toProto().getOptions());
                ordered(oneof.getFields(), FieldDescriptor::getNumber).forEach(member -> field(type(member), member));
                close();
            }
        }
        nested.forEach(this::message);
    }

    /**
     * Returns the fields to print as {@code map<K, V>}. An entry that the text declared explicitly stays explicit if
     * another message follows it, because a client that counts the messages in the text would get different indexes.
     */
    private Set<FieldDescriptor> mapFields(Descriptor message) {
        int lastOrdinary = message.getNestedTypes().stream()
                .filter(type -> !type.getOptions().getMapEntry())
                .mapToInt(Descriptor::getIndex)
                .max()
                .orElse(-1);
        Set<FieldDescriptor> maps = new HashSet<>();
        for (FieldDescriptor field : message.getFields()) {
            if (field.isMapField() && hasStandardEntry(field)) {
                Descriptor entry = field.getMessageType();
                if (entry.getIndex() > lastOrdinary || !linked.declares(entry)) {
                    maps.add(field);
                }
            }
        }
        return maps;
    }

    private static boolean hasStandardEntry(FieldDescriptor field) {
        Descriptor entry = field.getMessageType();
        List<FieldDescriptor> fields = entry.getFields();
        return field.getContainingType().equals(entry.getContainingType())
                && entry.getName().equals(ProtoReader.mapEntryName(field.getName()))
                && entry.getNestedTypes().isEmpty()
                && entry.getEnumTypes().isEmpty()
                && fields.size() == 2
                && fields.stream().allMatch(part -> part.getNumber() <= 2 && !part.isRepeated())
                && ProtoReader.MAP_KEY.matcher(type(entry.findFieldByNumber(1))).matches();
    }

    private String label(FieldDescriptor field) {
        if (field.isRepeated() || field.isRequired()) {
            return field.isRepeated() ? "repeated " : "required ";
        }
        return !proto3 || field.toProto().getProto3Optional() ? "optional " : "";
    }

    static String type(FieldDescriptor field) {
        return field.toProto().hasTypeName()
                ? field.toProto().getTypeName()
                : field.getType().name().toLowerCase(Locale.ROOT);
    }

    private void field(String type, FieldDescriptor field) {
        List<String> options = new ArrayList<>();
        if (field.hasDefaultValue()) {
            options.add("default = " + ProtoOptions.literal(field, field.getDefaultValue()));
        }
        if (!field.getJsonName().equals(ProtoReader.camelCase(field.getName()))) {
            options.add("json_name = " + ProtoOptions.quote(field.getJsonName()));
        }
        options.addAll(options(field.toProto().getOptions()));
        statement(type + " " + field.getName() + " = " + field.getNumber(), options);
    }

    private void extensions(List<FieldDescriptor> fields) {
        for (FieldDescriptor field : fields) {
            open("extend ." + field.getContainingType().getFullName());
            field(label(field) + type(field), field);
            close();
        }
    }

    private void enumeration(EnumDescriptorProto type) {
        open("enum " + type.getName());
        optionLines(type.getOptions());
        for (var range : ordered(type.getReservedRangeList(), EnumDescriptorProto.EnumReservedRange::getStart)) {
            line("reserved " + range(range.getStart(), range.getEnd(), Integer.MAX_VALUE) + ";");
        }
        reservedNames(type.getReservedNameList());
        // The first value is the default, and keeps its place.
        int first = type.getValue(0).getNumber();
        for (var value : ordered(
                type.getValueList(), each -> each.getNumber() == first ? Long.MIN_VALUE : (long) each.getNumber())) {
            statement(value.getName() + " = " + value.getNumber(), options(value.getOptions()));
        }
        close();
    }

    private void service(ServiceDescriptorProto service) {
        open("service " + service.getName());
        optionLines(service.getOptions());
        for (MethodDescriptorProto method : service.getMethodList()) {
            String input = (method.getClientStreaming() ? "stream " : "") + method.getInputType();
            String output = (method.getServerStreaming() ? "stream " : "") + method.getOutputType();
            String header = "rpc " + method.getName() + "(" + input + ") returns (" + output + ")";
            if (method.getOptions().getSerializedSize() == 0) {
                line(header + ";");
            } else {
                open(header);
                optionLines(method.getOptions());
                close();
            }
        }
        close();
    }

    private void reservedNames(List<String> names) {
        ordered(names, name -> name).forEach(name -> line("reserved " + ProtoOptions.quote(name) + ";"));
    }

    private static String range(int first, int last, int max) {
        return first == last ? String.valueOf(first) : first + " to " + (last == max ? "max" : String.valueOf(last));
    }

    private <T, K extends Comparable<K>> List<T> ordered(List<T> items, Function<T, K> key) {
        return normalize ? items.stream().sorted(Comparator.comparing(key)).toList() : items;
    }

    private List<String> options(Message options) {
        return ProtoOptions.print(options, linked.extensions());
    }

    private void optionLines(Message options) {
        options(options).forEach(option -> line("option " + option + ";"));
    }

    private void statement(String text, List<String> options) {
        line(text + (options.isEmpty() ? "" : " [" + String.join(", ", options) + "]") + ";");
    }

    private void open(String header) {
        line((depth == 0 ? "\n" : "") + header + " {");
        depth++;
    }

    private void close() {
        depth--;
        line("}");
    }

    private void line(String text) {
        deadline.check();
        if (out.length() + text.length() > MAX_CHARS) {
            throw new SchemaException(
                    SchemaException.Kind.TOO_LARGE,
                    "The schema is too large when printed with full type names. Move some types to referenced schemas.");
        }
        out.append("  ".repeat(depth)).append(text).append('\n');
    }
}
