package io.thalweg.broker.schema.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;

/**
 * A Protobuf file as a {@code FileDescriptorProto} in base64. Unlike a text, a descriptor lists every map entry as a
 * message, so a comment states whether message indexes count those entries.
 */
public final class SerializedForm {

    /** Matches no valid text, because every declaration has a semicolon or a brace. */
    private static final Pattern BASE64 = Pattern.compile("[A-Za-z0-9+/=\r\n]+");

    private static final SourceCodeInfo.Location COUNTS_ENTRIES = SourceCodeInfo.Location.newBuilder()
            .addAllSpan(List.of(0, 0, 0))
            .setLeadingComments("Message indexes count map entries.")
            .build();

    private static final SourceCodeInfo.Location MIXED_WRITERS = COUNTS_ENTRIES.toBuilder()
            .setLeadingComments("Some writers skip map entries.")
            .build();

    private SerializedForm() {}

    public static boolean matches(String source) {
        return BASE64.matcher(source.strip()).matches();
    }

    /** Adds the comment to a descriptor, without parsing it. Returns any other source unchanged. */
    public static String countingEntries(String source) {
        if (!matches(source)) {
            return source;
        }
        try {
            ByteString comment = withComment(FileDescriptorProto.newBuilder()).toByteString();
            return encode(
                    ByteString.copyFrom(Base64.getMimeDecoder().decode(source)).concat(comment));
        } catch (IllegalArgumentException malformed) {
            return source;
        }
    }

    /** States in a descriptor that the index of a message after a map entry has two meanings. */
    public static String withMixedWriters(String base64) {
        FileDescriptorProto.Builder file = read(base64).toBuilder();
        file.getSourceCodeInfoBuilder().addLocation(MIXED_WRITERS);
        return encode(file.build().toByteString());
    }

    public static boolean hasMixedWriters(String source) {
        return matches(source)
                && read(source).getSourceCodeInfo().getLocationList().contains(MIXED_WRITERS);
    }

    static boolean countsEntries(FileDescriptorProto file) {
        return file.getSourceCodeInfo().getLocationList().contains(COUNTS_ENTRIES);
    }

    static FileDescriptorProto read(String base64) {
        try {
            return FileDescriptorProto.parseFrom(Base64.getMimeDecoder().decode(base64));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            throw SchemaException.invalid(
                    "The schema is neither Protobuf text nor a FileDescriptorProto in base64: " + e.getMessage());
        }
    }

    /** If no entry counts, each keeps its place, so that a reader can tell what a counting writer would have meant. */
    static String write(LinkedFile file) {
        if (!file.countsEntries()) {
            return encode(file.descriptor().toProto().toByteString());
        }
        FileDescriptorProto.Builder proto =
                file.descriptor().toProto().toBuilder().clearMessageType();
        file.descriptor().getMessageTypes().forEach(message -> proto.addMessageType(inTextOrder(message, file)));
        return encode(withComment(proto).toByteString());
    }

    /** Puts uncounted entries last, for clients that take a message's position in the descriptor as its index. */
    public static String positional(String base64) {
        FileDescriptorProto file = read(base64);
        return countsEntries(file)
                ? base64
                : encode(file.toBuilder()
                        .clearMessageType()
                        .addAllMessageType(entriesLast(file.getMessageTypeList()))
                        .build()
                        .toByteString());
    }

    private static List<DescriptorProto> entriesLast(List<DescriptorProto> types) {
        return types.stream()
                .sorted(Comparator.comparing(type -> type.getOptions().getMapEntry()))
                .map(type -> type.toBuilder()
                        .clearNestedType()
                        .addAllNestedType(entriesLast(type.getNestedTypeList()))
                        .build())
                .toList();
    }

    private static DescriptorProto inTextOrder(Descriptor message, LinkedFile file) {
        DescriptorProto.Builder proto = message.toProto().toBuilder().clearNestedType();
        message.getNestedTypes().stream()
                .sorted(Comparator.comparing(nested -> !file.declares(nested)))
                .forEachOrdered(nested -> proto.addNestedType(inTextOrder(nested, file)));
        return proto.build();
    }

    private static FileDescriptorProto withComment(FileDescriptorProto.Builder file) {
        return file.setSourceCodeInfo(SourceCodeInfo.newBuilder().addLocation(COUNTS_ENTRIES))
                .build();
    }

    private static String encode(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
