package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.Message;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Resolves the type names and options of one file, and validates it. protobuf-java could resolve relative names too,
 * but it cannot be interrupted, and would leave them relative in the descriptor, which other libraries reject.
 */
final class ProtoLinker {

    /** Bounds memory, because every declaration's full name repeats the names that enclose it. */
    static final int MAX_NAME_CHARS = 512;

    private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_]\\w*+");
    private static final Pattern PACKAGE = Pattern.compile("(?:" + IDENTIFIER + "(?:\\." + IDENTIFIER + ")*+)?");

    private final FileDescriptorProto.Builder file;
    private final Deadline deadline;
    private final Map<String, FieldDescriptorProto.Type> types = new HashMap<>();
    private final Set<FileDescriptor> visible = new HashSet<>();
    private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();
    private final Set<String> explicitMapEntries = new HashSet<>();

    private ProtoLinker(FileDescriptorProto.Builder file, Deadline deadline) {
        this.file = file;
        this.deadline = deadline;
    }

    static LinkedFile link(FileDescriptorProto.Builder file, List<FileDescriptor> imports, Deadline deadline) {
        if (!List.of("", "proto2", "proto3").contains(file.getSyntax())) {
            throw SchemaException.invalid("Protobuf editions are not supported. Use the syntax proto2 or proto3.");
        }
        require(PACKAGE.matcher(file.getPackage()).matches(), file.getPackage(), "the package name is invalid");
        try {
            return new ProtoLinker(file, deadline).link(imports.toArray(FileDescriptor[]::new));
        } catch (DescriptorValidationException e) {
            throw SchemaException.invalid(e.getProblemSymbolName() + ": " + e.getDescription());
        }
    }

    private LinkedFile link(FileDescriptor[] imports) throws DescriptorValidationException {
        Stream.of(imports).forEach(this::makeVisible);
        visit(file, file.getPackage(), this::declare);
        visit(file, file.getPackage(), this::resolveTypes);
        // A file can use the custom options that it defines, so it is built once before they are interpreted.
        makeVisible(FileDescriptor.buildFrom(file.build(), imports));
        visit(file, file.getPackage(), this::interpretOptions);
        return new LinkedFile(
                FileDescriptor.buildFrom(file.build(), imports), extensions, explicitMapEntries::contains);
    }

    /** Returns the full name of a symbol, searching from the innermost scope outwards. */
    static Optional<String> resolve(String name, String scope, Predicate<String> exists) {
        if (name.startsWith(".")) {
            return Optional.of(name.substring(1)).filter(exists);
        }
        for (int end = scope.length(); end > 0; end = scope.lastIndexOf('.', end - 1)) {
            String candidate = scope.substring(0, end) + "." + name;
            if (exists.test(candidate)) {
                return Optional.of(candidate);
            }
        }
        return Optional.of(name).filter(exists);
    }

    /** Calls the visitor with a declaration and its full name, and then with each declaration inside it. */
    private void visit(Message.Builder declaration, String name, BiConsumer<Message.Builder, String> visitor) {
        deadline.check();
        require(name.length() <= MAX_NAME_CHARS, name, "the full name exceeds " + MAX_NAME_CHARS + " characters");
        visitor.accept(declaration, name);
        for (FieldDescriptor list : declaration.getDescriptorForType().getFields()) {
            if (!list.isRepeated() || list.getType() != FieldDescriptor.Type.MESSAGE) {
                continue;
            }
            for (int index = 0; index < declaration.getRepeatedFieldCount(list); index++) {
                Message.Builder child = declaration.getRepeatedFieldBuilder(list, index);
                visit(child, fullName(name, child), visitor);
            }
        }
    }

    private static String fullName(String scope, Message.Builder declaration) {
        FieldDescriptor nameField = declaration.getDescriptorForType().findFieldByName("name");
        if (nameField == null) {
            return scope;
        }
        String name = (String) declaration.getField(nameField);
        String fullName = scope.isEmpty() ? name : scope + "." + name;
        require(IDENTIFIER.matcher(name).matches(), fullName, "the name is not a valid identifier");
        return fullName;
    }

    private void makeVisible(FileDescriptor imported) {
        if (visible.add(imported)) {
            addSymbols(imported.getMessageTypes(), imported.getEnumTypes(), imported.getExtensions());
            imported.getPublicDependencies().forEach(this::makeVisible);
        }
    }

    private void addSymbols(List<Descriptor> messages, List<EnumDescriptor> enums, List<FieldDescriptor> fields) {
        deadline.check();
        for (Descriptor message : messages) {
            types.put(message.getFullName(), FieldDescriptorProto.Type.TYPE_MESSAGE);
            addSymbols(message.getNestedTypes(), message.getEnumTypes(), message.getExtensions());
        }
        enums.forEach(type -> types.put(type.getFullName(), FieldDescriptorProto.Type.TYPE_ENUM));
        for (FieldDescriptor field : fields) {
            if (field.getType() == FieldDescriptor.Type.MESSAGE) {
                extensions.add(field, DynamicMessage.getDefaultInstance(field.getMessageType()));
            } else {
                extensions.add(field);
            }
        }
    }

    /** Records a type, and checks the rules of protoc that protobuf-java omits and that readers depend on. */
    private void declare(Message.Builder declaration, String name) {
        boolean proto3 = file.getSyntax().equals("proto3");
        if (declaration instanceof DescriptorProto.Builder message) {
            types.put(name, FieldDescriptorProto.Type.TYPE_MESSAGE);
            checkReserved(message, name);
        } else if (declaration instanceof EnumDescriptorProto.Builder type) {
            types.put(name, FieldDescriptorProto.Type.TYPE_ENUM);
            require(type.getValueCount() > 0, name, "an enum needs a value");
            require(!proto3 || type.getValue(0).getNumber() == 0, name, "the first value of a proto3 enum must be 0");
        } else if (declaration instanceof FieldDescriptorProto.Builder field) {
            if (field.getType() == FieldDescriptorProto.Type.TYPE_GROUP) {
                throw ProtoTokens.groupsUnsupported();
            }
            require(
                    field.getNumber() <= ProtoReader.MAX_FIELD_NUMBER,
                    name,
                    "the highest field number is " + ProtoReader.MAX_FIELD_NUMBER);
            require(!proto3 || !field.hasDefaultValue(), name, "proto3 does not allow default values");
            // Parsing a number takes quadratic time.
            boolean text = field.getType() == FieldDescriptorProto.Type.TYPE_STRING
                    || field.getType() == FieldDescriptorProto.Type.TYPE_BYTES;
            require(
                    text || field.getDefaultValue().length() <= MAX_NAME_CHARS,
                    name,
                    "the default exceeds " + MAX_NAME_CHARS + " characters");
        }
    }

    private static void checkReserved(DescriptorProto.Builder message, String name) {
        Set<String> names = new HashSet<>(message.getReservedNameList());
        NavigableMap<Integer, String> fields = new TreeMap<>();
        for (FieldDescriptorProto field : message.getFieldList()) {
            require(!names.contains(field.getName()), name + "." + field.getName(), "the field's name is reserved");
            fields.put(field.getNumber(), field.getName());
        }
        for (DescriptorProto.ReservedRange range : message.getReservedRangeList()) {
            Map.Entry<Integer, String> next = fields.ceilingEntry(range.getStart());
            if (next != null && next.getKey() < range.getEnd()) {
                throw SchemaException.invalid(name + "." + next.getValue() + ": the field's number is reserved.");
            }
        }
    }

    private void resolveTypes(Message.Builder declaration, String name) {
        if (declaration instanceof FieldDescriptorProto.Builder field) {
            if (field.hasTypeName()) {
                String type = resolveType(field.getTypeName(), name);
                field.setTypeName("." + type).setType(types.get(type));
            }
            if (field.hasExtendee()) {
                field.setExtendee("." + resolveType(field.getExtendee(), name));
            }
        } else if (declaration instanceof MethodDescriptorProto.Builder method) {
            method.setInputType("." + resolveType(method.getInputType(), name));
            method.setOutputType("." + resolveType(method.getOutputType(), name));
        }
    }

    private String resolveType(String type, String scope) {
        return resolve(type, scope, types::containsKey)
                .orElseThrow(() ->
                        SchemaException.invalid(scope + ": the type " + type + " is neither defined nor imported."));
    }

    private void interpretOptions(Message.Builder declaration, String name) {
        FieldDescriptor field = declaration.getDescriptorForType().findFieldByName("options");
        if (field != null && declaration.hasField(field)) {
            Message given = (Message) declaration.getField(field);
            Message interpreted = ProtoOptions.interpret(given, name, extensions);
            declaration.setField(field, interpreted);
            if (interpreted instanceof MessageOptions options && options.getMapEntry() && !options.equals(given)) {
                explicitMapEntries.add(name);
            }
        }
    }

    private static void require(boolean condition, String name, String problem) {
        if (!condition) {
            throw SchemaException.invalid(name + ": " + problem + ".");
        }
    }
}
