package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The files that serializers import without a reference, by import name. */
final class BuiltInProtos {

    /** These take precedence over references, which older serializers register for the same files. */
    static final Map<String, FileDescriptor> GOOGLE = Stream.of(
                    com.google.protobuf.DescriptorProtos.getDescriptor(),
                    com.google.protobuf.AnyProto.getDescriptor(),
                    com.google.protobuf.ApiProto.getDescriptor(),
                    com.google.protobuf.DurationProto.getDescriptor(),
                    com.google.protobuf.EmptyProto.getDescriptor(),
                    com.google.protobuf.FieldMaskProto.getDescriptor(),
                    com.google.protobuf.SourceContextProto.getDescriptor(),
                    com.google.protobuf.StructProto.getDescriptor(),
                    com.google.protobuf.TimestampProto.getDescriptor(),
                    com.google.protobuf.TypeProto.getDescriptor(),
                    com.google.protobuf.WrappersProto.getDescriptor(),
                    com.google.type.CalendarPeriodProto.getDescriptor(),
                    com.google.type.ColorProto.getDescriptor(),
                    com.google.type.DateProto.getDescriptor(),
                    com.google.type.DateTimeProto.getDescriptor(),
                    com.google.type.DayOfWeekProto.getDescriptor(),
                    com.google.type.DecimalProto.getDescriptor(),
                    com.google.type.ExprProto.getDescriptor(),
                    com.google.type.FractionProto.getDescriptor(),
                    com.google.type.IntervalProto.getDescriptor(),
                    com.google.type.LatLngProto.getDescriptor(),
                    com.google.type.LocalizedTextProto.getDescriptor(),
                    com.google.type.MoneyProto.getDescriptor(),
                    com.google.type.MonthProto.getDescriptor(),
                    com.google.type.PhoneNumberProto.getDescriptor(),
                    com.google.type.PostalAddressProto.getDescriptor(),
                    com.google.type.QuaternionProto.getDescriptor(),
                    com.google.type.TimeOfDayProto.getDescriptor())
            .collect(Collectors.toUnmodifiableMap(FileDescriptor::getName, file -> file));

    /** Declares the names and field numbers that Confluent's serializers expect. */
    static final Map<String, String> CONFLUENT = Map.of(
            "confluent/meta.proto", metaOptions(),
            "confluent/type/decimal.proto", type("Decimal", "bytes value", "uint32 precision", "int32 scale"),
            "confluent/type/variant.proto", type("Variant", "bytes metadata", "bytes value"),
            "confluent/types/decimal.proto", "syntax = 'proto3'; import public 'confluent/type/decimal.proto';");

    private BuiltInProtos() {}

    /** Returns the files of Google whose types the fields name in full. */
    static Stream<String> usedBy(List<DescriptorProto> messages) {
        return messages.stream()
                .flatMap(message -> Stream.concat(
                        message.getFieldList().stream().flatMap(field -> defining(field.getTypeName())),
                        usedBy(message.getNestedTypeList())));
    }

    private static Stream<String> defining(String type) {
        String fullName = type.startsWith(".") ? type.substring(1) : type;
        String name = type.substring(type.lastIndexOf('.') + 1);
        return GOOGLE.values().stream()
                .filter(file -> fullName.equals(file.getPackage() + "." + name))
                .filter(file -> file.findMessageTypeByName(name) != null || file.findEnumTypeByName(name) != null)
                .map(FileDescriptor::getName);
    }

    private static String metaOptions() {
        return "syntax = 'proto3'; package confluent; import 'google/protobuf/descriptor.proto';"
                + message(
                        "Meta",
                        "string doc",
                        "map<string, string> params",
                        "repeated string tags",
                        "repeated Rule rules")
                + message("Rule", "string name", "string doc", "string expr", "string sql")
                + Stream.of("file", "message", "field", "enum", "enum_value")
                        .map(target -> "extend google.protobuf.%sOptions { Meta %s_meta = 1088; }"
                                .formatted(ProtoReader.camelCase("_" + target), target))
                        .collect(Collectors.joining());
    }

    private static String type(String name, String... fields) {
        return "syntax = 'proto3'; package confluent.type;" + message(name, fields);
    }

    /** Numbers the fields from 1. */
    private static String message(String name, String... fields) {
        return IntStream.range(0, fields.length)
                .mapToObj(index -> fields[index] + " = " + (index + 1) + ";")
                .collect(Collectors.joining(" ", "message " + name + " {", "}"));
    }
}
