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
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Checks that the values of one schema belong to a serde's message. A message counts as renamed, and is readable, if
 * each of the two files lacks the other's name. Thread-safe.
 */
final class MessageCheck {
    /** The registry's comment on a descriptor; see {@code schema.proto}. */
    private static final String COUNTS_ENTRIES = "Message indexes count map entries.";

    private static final String MIXED_WRITERS = "Some writers skip map entries.";

    /** @param name without the package */
    private record Written(String name, DescriptorProto proto) {}

    private final int schemaId;
    private final String ownName;
    private final int ownDepth;
    private final int topLevelCount;
    private final Set<String> readable = new HashSet<>();
    private final Map<List<Integer>, Written> byIndexes;

    /** The messages for a writer that counts map entries although the schema skips them, or the reverse. */
    private final Map<List<Integer>, Written> alternatives;

    private final boolean countsEntries;
    private final boolean mixedWriters;
    private final boolean decided;
    private final boolean acceptsAmbiguous;
    private final Consumer<String> warnings;
    private final AtomicBoolean warned = new AtomicBoolean();

    MessageCheck(ResolvedSchema writer, Descriptor message, IndexChoice choice, Consumer<String> warnings) {
        this.acceptsAmbiguous = choice.acceptsAmbiguous();
        this.warnings = warnings;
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
        decided = choice.entriesCounted().containsKey(schemaId);
        countsEntries = choice.entriesCounted().getOrDefault(schemaId, hasComment(file, COUNTS_ENTRIES));
        mixedWriters = hasComment(file, MIXED_WRITERS);
        byIndexes = index(file, countsEntries);
        alternatives = index(file, !countsEntries);
        byIndexes.values().forEach(each -> readable.add(each.name()));
        if (readable.contains(ownName)) {
            readable.retainAll(Set.of(ownName));
        } else {
            index(message.getFile().toProto(), false).values().forEach(each -> readable.remove(each.name()));
        }
    }

    private static boolean hasComment(FileDescriptorProto file, String comment) {
        return file.getSourceCodeInfo().getLocationList().stream()
                .anyMatch(location -> location.getLeadingComments().equals(comment));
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
        Written other = alternatives.get(indexes);
        Written written = byIndexes.getOrDefault(indexes, other);
        if (written == null) {
            throw new IllegalArgumentException("schema " + schemaId + " has no message with the indexes " + indexes);
        }
        if (decided || other == null || other.name().equals(written.name())) {
            requireReadable(written);
        } else if (mixedWriters && fits(written, data) == fits(other, data)) {
            requireChoice(written, other);
        } else if (fits(other, data)) {
            // A tag that does not fit may also be an unknown field.
            boolean asIndexed = !countsEntries || fits(written, data);
            checkAmbiguous(asIndexed ? written : other, asIndexed ? other : written);
        } else {
            requireReadable(written);
        }
    }

    private void requireReadable(Written written) {
        if (!readable.contains(written.name())) {
            throw new IllegalArgumentException(mismatch(written));
        }
    }

    /** Neither the schema nor the data favors one of the two messages. */
    private void requireChoice(Written counted, Written skipped) {
        if (!acceptsAmbiguous) {
            throw new IllegalArgumentException(
                    "the value of schema " + schemaId + " is ambiguous: it is " + counted.name()
                            + " if its writer counted map entries, and otherwise " + skipped.name() + remedy());
        }
        requireReadable(readable.contains(skipped.name()) ? skipped : counted);
    }

    private void checkAmbiguous(Written likely, Written possible) {
        if (readable.contains(likely.name())) {
            if (!acceptsAmbiguous && !warned.get() && !warned.getAndSet(true)) {
                warnings.accept("Reading a value of schema " + schemaId + " as " + ownName + ambiguity(possible));
            }
        } else if (!readable.contains(possible.name())) {
            throw new IllegalArgumentException(mismatch(likely));
        } else if (!acceptsAmbiguous) {
            throw new IllegalArgumentException(mismatch(likely) + ambiguity(possible));
        }
    }

    private String mismatch(Written written) {
        return "the value belongs to message " + written.name() + " of schema " + schemaId + ", but this serde reads "
                + ownName;
    }

    private String ambiguity(Written possible) {
        return "; the value is ambiguous, and is " + possible.name() + " if its writer counted map entries differently"
                + remedy();
    }

    private String remedy() {
        return ". Call ProtobufSerde.mapEntriesCounted(" + schemaId
                + ", true or false), or acceptAmbiguous() if the topic has only " + ownName;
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
