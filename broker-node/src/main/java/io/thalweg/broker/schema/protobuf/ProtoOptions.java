package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.TextFormat;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Converts options between text and their binary form. A custom option whose definition is not imported stays
 * uninterpreted, and is printed as it was written. It cannot affect records, so it must not stop an import of schemas.
 */
final class ProtoOptions {

    /** Bounds time, because merging many parts of one option has quadratic cost. */
    private static final int MAX_BYTES = 64 * 1024;

    /** protoc resolves relative names of extensions in a value, but the text format does not. */
    private static final Pattern STRING_OR_EXTENSION = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|\\[([\\w.]++)]:");

    private ProtoOptions() {}

    static FieldDescriptor uninterpretedField(MessageOrBuilder options) {
        return options.getDescriptorForType().findFieldByName("uninterpreted_option");
    }

    /** Returns the options of the declaration {@code scope}, with the custom options as unknown fields. */
    static Message interpret(Message options, String scope, ExtensionRegistry extensions) {
        String owner = scope.isEmpty() ? "The file" : scope;
        if (options.getSerializedSize() > MAX_BYTES) {
            throw SchemaException.invalid(owner + ": the options exceed " + MAX_BYTES + " bytes.");
        }
        FieldDescriptor uninterpreted = uninterpretedField(options);
        Message.Builder result = options.toBuilder().clearField(uninterpreted);
        for (Object element : (List<?>) options.getField(uninterpreted)) {
            UninterpretedOption option = (UninterpretedOption) element;
            String text = textFormat(option, scope, extensions);
            if (text == null) {
                result.addRepeatedField(uninterpreted, option);
                continue;
            }
            try {
                Message.Builder single = DynamicMessage.newBuilder(options.getDescriptorForType());
                TextFormat.merge(text, extensions, single);
                result.mergeFrom(single.buildPartial().toByteString());
            } catch (IOException e) {
                throw SchemaException.invalid(
                        owner + ": the option " + name(option) + " is invalid: " + e.getMessage());
            }
        }
        return result.build();
    }

    /** Turns {@code (a).b = 1} into <code>[pkg.a] {b: 1}</code>. Returns null if an extension is unknown. */
    private static @Nullable String textFormat(UninterpretedOption option, String scope, ExtensionRegistry extensions) {
        if (option.getNameCount() > ParsedSchema.MAX_DEPTH) {
            throw SchemaException.tooDeep();
        }
        Predicate<String> exists = name -> extensions.findImmutableExtensionByName(name) != null;
        List<String> path = new ArrayList<>();
        for (UninterpretedOption.NamePart part : option.getNameList()) {
            String name = part.getNamePart();
            if (part.getIsExtension() && !exists.test(name)) {
                name = ProtoLinker.resolve(name, scope, exists).orElse(null);
            }
            if (name == null) {
                return null;
            }
            path.add(part.getIsExtension() ? "[" + name + "]" : name);
        }
        String value = STRING_OR_EXTENSION
                .matcher(option.getAggregateValue())
                .replaceAll(token -> token.group(1) == null || exists.test(token.group(1))
                        ? "$0"
                        : "["
                                + ProtoLinker.resolve(token.group(1), scope, exists)
                                        .orElse("$1") + "]:");
        return String.join(" {", path) + ": " + value + "}".repeat(path.size() - 1);
    }

    /** Returns each option as {@code name = value}, ordered by field number. */
    static List<String> print(Message options, ExtensionRegistry extensions) {
        if (options.getSerializedSize() == 0) {
            return List.of();
        }
        FieldDescriptor uninterpreted = uninterpretedField(options);
        Message.Builder known = DynamicMessage.newBuilder(options.getDescriptorForType());
        try {
            known.mergeFrom(options.toByteString(), extensions).clearField(uninterpreted);
        } catch (InvalidProtocolBufferException e) {
            throw SchemaException.invalid("An option does not match its definition: " + e.getMessage());
        }
        List<String> printed = fields(known.buildPartial(), "(", ")", " = ");
        for (Object element : (List<?>) options.getField(uninterpreted)) {
            UninterpretedOption option = (UninterpretedOption) element;
            printed.add(name(option) + " = " + option.getAggregateValue());
        }
        return printed;
    }

    private static String name(UninterpretedOption option) {
        return option.getNameList().stream()
                .map(part -> part.getIsExtension() ? "(" + part.getNamePart() + ")" : part.getNamePart())
                .collect(Collectors.joining("."));
    }

    private static List<String> fields(Message message, String open, String close, String separator) {
        Set<Integer> unknown = message.getUnknownFields().asMap().keySet();
        if (!unknown.isEmpty()) {
            throw SchemaException.invalid("The descriptor sets the unknown options %s of %s. Import their definitions."
                    .formatted(unknown, message.getDescriptorForType().getFullName()));
        }
        List<String> printed = new ArrayList<>();
        message.getAllFields().forEach((field, value) -> {
            String name = field.isExtension() ? open + field.getFullName() + close : field.getName();
            List<?> items = field.isRepeated() ? (List<?>) value : List.of(value);
            items.forEach(item -> printed.add(name + separator + literal(field, item)));
        });
        return printed;
    }

    /** Prints the value of an option, or a field's default. */
    static String literal(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case MESSAGE -> "{" + String.join(", ", fields((Message) value, "[", "]", ": ")) + "}";
            case STRING -> quote((String) value);
            case BYTES -> '"' + TextFormat.escapeBytes((ByteString) value) + '"';
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            case FLOAT, DOUBLE -> value.toString().replace("Infinity", "inf").replace("NaN", "nan");
            default -> value.toString();
        };
    }

    static String quote(String text) {
        StringBuilder quoted = new StringBuilder("\"");
        text.chars().forEach(next -> {
            if (next < ' ' || next == '"' || next == '\\') {
                quoted.append(TextFormat.escapeBytes(new byte[] {(byte) next}));
            } else {
                quoted.append((char) next);
            }
        });
        return quoted.append('"').toString();
    }
}
