package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.Incompatibility;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the changes after which a reader loses or misreads a writer's data. Messages are matched by full name, and
 * fields by number. An imported message is compared if a field of both schemas uses it.
 */
final class ProtobufCompatibility {

    private record Pair(Descriptor reader, Descriptor writer) {}

    private final List<Incompatibility> problems = new ArrayList<>();
    private final Set<Pair> seen = new HashSet<>();
    private final Deque<Pair> pending = new ArrayDeque<>();

    private final Set<FileDescriptor> ownFiles;

    private ProtobufCompatibility(FileDescriptor reader, FileDescriptor writer) {
        ownFiles = Set.copyOf(List.of(reader, writer));
    }

    static List<Incompatibility> check(FileDescriptor reader, FileDescriptor writer, Deadline deadline) {
        if (!reader.getPackage().equals(writer.getPackage())) {
            return List.of(new Incompatibility(
                    "package",
                    "the reader has '%s', but the writer has '%s'"
                            .formatted(reader.getPackage(), writer.getPackage())));
        }
        ProtobufCompatibility check = new ProtobufCompatibility(reader, writer);
        check.matchMessages(reader.getMessageTypes(), writer.getMessageTypes());
        while (!check.pending.isEmpty()) {
            Pair pair = check.pending.removeFirst();
            deadline.check();
            check.compareFields(pair.reader(), pair.writer());
            check.compareOneofs(pair.reader(), pair.writer());
        }
        return check.problems;
    }

    private void matchMessages(List<Descriptor> readers, List<Descriptor> writers) {
        Map<String, Descriptor> byName = readers.stream().collect(Collectors.toMap(Descriptor::getName, type -> type));
        for (Descriptor writer : writers) {
            Descriptor reader = byName.get(writer.getName());
            if (writer.getOptions().getMapEntry()) {
                continue;
            }
            if (reader == null) {
                report(writer, "the writer has this message, but the reader does not. Keep the message in both");
            } else {
                enqueue(reader, writer);
                matchMessages(reader.getNestedTypes(), writer.getNestedTypes());
            }
        }
    }

    private void enqueue(Descriptor reader, Descriptor writer) {
        Pair pair = new Pair(reader, writer);
        if (seen.add(pair)) {
            pending.add(pair);
        }
    }

    private void compareFields(Descriptor reader, Descriptor writer) {
        for (FieldDescriptor read : reader.getFields()) {
            FieldDescriptor written = writer.findFieldByNumber(read.getNumber());
            if (read.isRequired() && (written == null || !written.isRequired())) {
                report(read, "the reader requires this field, but the writer may omit it. Make the field optional");
            }
            if (written != null) {
                compareTypes(read, written);
            }
        }
        for (FieldDescriptor written : writer.getFields()) {
            if (written.isRequired() && reader.findFieldByNumber(written.getNumber()) == null) {
                report(written, "the writer requires this field, but the reader does not have it. Keep it in both");
            }
        }
    }

    private void compareTypes(FieldDescriptor read, FieldDescriptor written) {
        // A map's entry type is named after the field, which may be renamed.
        boolean sameEncoding = (read.isMapField() && written.isMapField())
                || encoding(read).equals(encoding(written))
                || isMovedImport(read, written);
        // Repeated numbers can be packed, and a reader of a single number skips a packed field.
        if (!sameEncoding || read.isPackable() != written.isPackable()) {
            report(
                    read,
                    "field %d is %s in the reader, but %s in the writer. Use a new field number for the new type"
                            .formatted(read.getNumber(), describe(read), describe(written)));
        } else if (read.getType() == FieldDescriptor.Type.MESSAGE) {
            enqueue(read.getMessageType(), written.getMessageType());
        }
    }

    /** An imported message may move to another package, if it keeps its name and the names of its fields. */
    private boolean isMovedImport(FieldDescriptor read, FieldDescriptor written) {
        return isImported(read)
                && isImported(written)
                && read.getMessageType()
                        .getName()
                        .equals(written.getMessageType().getName())
                && fieldNames(read.getMessageType()).equals(fieldNames(written.getMessageType()));
    }

    private boolean isImported(FieldDescriptor field) {
        return field.getType() == FieldDescriptor.Type.MESSAGE
                && !ownFiles.contains(field.getMessageType().getFile());
    }

    private static Map<Integer, String> fieldNames(Descriptor message) {
        return message.getFields().stream()
                .collect(Collectors.toMap(FieldDescriptor::getNumber, FieldDescriptor::getName));
    }

    /** Returns the same value for the types that Protobuf's language guide calls compatible. */
    private static String encoding(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> "varint";
            case SINT32, SINT64 -> "zigzag";
            case FIXED32, SFIXED32 -> "fixed32";
            case FIXED64, SFIXED64 -> "fixed64";
            case STRING, BYTES -> "bytes";
            case FLOAT, DOUBLE, MESSAGE, GROUP -> ProtoPrinter.type(field);
        };
    }

    private static String describe(FieldDescriptor field) {
        return field.isMapField() ? "a map" : (field.isRepeated() ? "repeated " : "") + ProtoPrinter.type(field);
    }

    private void compareOneofs(Descriptor reader, Descriptor writer) {
        Map<String, List<FieldDescriptor>> writerOneofs = new HashMap<>();
        writer.getRealOneofs().forEach(oneof -> writerOneofs.put(oneof.getName(), oneof.getFields()));
        for (OneofDescriptor oneof : reader.getRealOneofs()) {
            for (FieldDescriptor written : writerOneofs.getOrDefault(oneof.getName(), List.of())) {
                FieldDescriptor read = reader.findFieldByNumber(written.getNumber());
                if (read == null || !oneof.equals(read.getContainingOneof())) {
                    report(
                            written,
                            "the field is in the writer's oneof '" + oneof.getName()
                                    + "', but not in the reader's, which would appear unset");
                }
            }
            List<FieldDescriptor> members = oneof.getFields().stream()
                    .map(read -> writer.findFieldByNumber(read.getNumber()))
                    .filter(Objects::nonNull)
                    .toList();
            for (int index = 1; index < members.size(); index++) {
                OneofDescriptor origin = members.get(index).getContainingOneof();
                if (origin == null || !origin.equals(members.get(0).getContainingOneof())) {
                    report(
                            members.get(index),
                            "the writer can set both this field and '%s', but the reader's oneof '%s' keeps only one"
                                    .formatted(members.get(0).getName(), oneof.getName()));
                }
            }
        }
    }

    private void report(GenericDescriptor declaration, String reason) {
        problems.add(new Incompatibility(declaration.getFullName(), reason));
    }
}
