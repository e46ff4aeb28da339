package io.thalweg.serde.protobuf;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.thalweg.client.api.schema.ResolvedSchema;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Checks that the values of one schema belong to a serde's message. A message counts as renamed, and is readable, if
 * each of the two files lacks the other's name. Immutable.
 */
final class MessageCheck {
    /** The registry's comment on a descriptor; see {@code schema.proto}. */
    private static final String COUNTS_ENTRIES = "Message indexes count map entries.";

    /** @param name without the package */
    private record Written(String name, DescriptorProto proto) {}

    private final int schemaId;
    private final String ownName;
    private final int ownDepth;
    private final int topLevelCount;
    private final Set<String> readable = new HashSet<>();
    private final Map<List<Integer>, Written> byIndexes;

    /** With 0.4.0, some writers skipped map entries although the schema counts them. */
    private final Map<List<Integer>, Written> skippingEntries;

    MessageCheck(ResolvedSchema writer, Descriptor message) {
        FileDescriptorProto file;
        try {
            file = FileDescriptorProto.parseFrom(
                    Base64.getDecoder().decode(writer.schema().text()));
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
        List<Descriptor> path = MessageIndexes.pathOf(message);
        schemaId = writer.id();
        ownName = path.stream().map(Descriptor::getName).collect(Collectors.joining("."));
        ownDepth = path.size();
        topLevelCount = file.getMessageTypeCount();
        boolean countsEntries = file.getSourceCodeInfo().getLocationList().stream()
                .anyMatch(location -> location.getLeadingComments().equals(COUNTS_ENTRIES));
        skippingEntries = index(file, false);
        byIndexes = countsEntries ? index(file, true) : skippingEntries;
        byIndexes.values().forEach(each -> readable.add(each.name()));
        if (readable.contains(ownName)) {
            readable.retainAll(Set.of(ownName));
        } else {
            index(message.getFile().toProto(), false).values().forEach(each -> readable.remove(each.name()));
        }
    }

    private static Map<List<Integer>, Written> index(FileDescriptorProto file, boolean countEntries) {
        Map<List<Integer>, Written> messages = new HashMap<>();
        add(messages, file.getMessageTypeList(), "", List.of(), countEntries);
        return messages;
    }

    private static void add(
            Map<List<Integer>, Written> messages,
            List<DescriptorProto> types,
            String scope,
            List<Integer> parent,
            boolean countEntries) {
        int index = 0;
        for (DescriptorProto type : types) {
            if (!type.getOptions().getMapEntry()) {
                List<Integer> indexes =
                        Stream.concat(parent.stream(), Stream.of(index++)).toList();
                messages.put(indexes, new Written(scope + type.getName(), type));
                add(messages, type.getNestedTypeList(), scope + type.getName() + ".", indexes, countEntries);
            } else if (countEntries) {
                index++;
            }
        }
    }

    /** @throws IllegalArgumentException if the indexes name another message */
    void skipIndexes(ByteBuffer data) {
        List<Integer> indexes = MessageIndexes.read(data, topLevelCount, ownDepth);
        if (indexes.isEmpty()) {
            return;
        }
        Written written = byIndexes.get(indexes);
        Written other = skippingEntries.get(indexes);
        if (written == null || (isAlternative(other, written, data) && !fits(written, data))) {
            written = other;
        }
        if (written == null) {
            throw new IllegalArgumentException("schema " + schemaId + " has no message with the indexes " + indexes);
        }
        if (!readable.contains(written.name())) {
            String ambiguity = other != null && isAlternative(other, written, data)
                    ? "; the value is ambiguous, and is " + other.name()
                            + " if `produce` or a normalizing serializer wrote it with Thalweg 0.4.0"
                    : "";
            throw new IllegalArgumentException("the value belongs to message " + written.name() + " of schema "
                    + schemaId + ", but this serde reads " + ownName + ambiguity);
        }
    }

    private static boolean isAlternative(@Nullable Written other, Written written, ByteBuffer data) {
        return other != null && !other.name().equals(written.name()) && fits(other, data);
    }

    /** Whether the message has a field for each tag of the data. */
    private static boolean fits(Written message, ByteBuffer data) {
        CodedInputStream in = CodedInputStream.newInstance(data.duplicate());
        try {
            while (!in.isAtEnd()) {
                int tag = in.readTag();
                if (message.proto().getFieldList().stream().noneMatch(field -> hasTag(field, tag))) {
                    return false;
                }
                in.skipField(tag);
            }
            return true;
        } catch (IOException malformed) {
            return false;
        }
    }

    private static boolean hasTag(FieldDescriptorProto field, int tag) {
        int wireType = WireFormat.getTagWireType(tag);
        boolean packed = field.getLabel() == FieldDescriptorProto.Label.LABEL_REPEATED
                && wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED;
        return field.getNumber() == WireFormat.getTagFieldNumber(tag)
                && (packed
                        || wireType
                                == WireFormat.FieldType.valueOf(FieldDescriptor.Type.valueOf(field.getType())
                                                .name())
                                        .getWireType());
    }
}
