package io.thalweg.serde.protobuf;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaFormat;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.serde.Deserializer;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serializer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A Protobuf message after a schema id and its {@link MessageIndexes}. */
final class ProtobufFormat<T extends MessageLite> implements SchemaFormat<T> {
    private static final Logger LOG = LoggerFactory.getLogger(ProtobufFormat.class);

    /** The registry has these files, so they need no reference. */
    private static final List<String> BUILT_IN = List.of("google/protobuf/", "google/type/", "confluent/");

    private final Serde<T> plain;
    private final Descriptor message;
    private final IndexChoice choice;

    ProtobufFormat(Serde<T> plain, Parser<T> parser, IndexChoice choice) {
        this.choice = choice;
        this.plain = plain;
        try {
            if (!(parser.parsePartialFrom(new byte[0]) instanceof Message empty)) {
                throw new IllegalArgumentException("a lite message has no schema; generate it for the full runtime");
            }
            this.message = empty.getDescriptorForType();
        } catch (IOException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }

    @Override
    public SchemaType type() {
        return SchemaType.PROTOBUF;
    }

    @Override
    public Serde<T> plain() {
        return plain;
    }

    @Override
    public SchemaDefinition definition(BiFunction<String, SchemaDefinition, SchemaVersion> dependencies) {
        return define(message.getFile(), dependencies, new HashMap<>());
    }

    private static SchemaDefinition define(
            FileDescriptor file,
            BiFunction<String, SchemaDefinition, SchemaVersion> dependencies,
            Map<String, Integer> known) {
        List<SchemaReference> references = new ArrayList<>();
        for (FileDescriptor imported : file.getDependencies()) {
            String path = imported.getName();
            if (BUILT_IN.stream().anyMatch(path::startsWith)) {
                continue;
            }
            Integer version = known.get(path);
            if (version == null) {
                version = dependencies
                        .apply(path, define(imported, dependencies, known))
                        .version();
                known.put(path, version);
            }
            references.add(new SchemaReference(path, path, version));
        }
        // A descriptor from the registry can state that indexes count map entries, which this serde skips.
        String text = Base64.getEncoder()
                .encodeToString(
                        file.toProto().toBuilder().clearSourceCodeInfo().build().toByteArray());
        return new SchemaDefinition(SchemaType.PROTOBUF, text, references);
    }

    @Override
    public Serializer<T> writer(byte[] header) {
        byte[] prefix = MessageIndexes.append(header, message);
        return (topic, value) -> {
            if (value instanceof DynamicMessage dynamic
                    && !dynamic.getDescriptorForType().equals(message)) {
                throw new IllegalArgumentException(
                        "the message's descriptor differs from that of this serde for " + message.getFullName());
            }
            int size = value.getSerializedSize();
            byte[] bytes = new byte[prefix.length + size];
            System.arraycopy(prefix, 0, bytes, 0, prefix.length);
            try {
                value.writeTo(CodedOutputStream.newInstance(bytes, prefix.length, size));
            } catch (IOException e) {
                throw new UncheckedIOException(e.getMessage(), e);
            }
            TextCheck.require(value, bytes, prefix.length);
            return bytes;
        };
    }

    @Override
    public Deserializer<T> reader(ResolvedSchema writer) {
        var check = new MessageCheck(writer, message, choice, LOG::warn);
        return (topic, data) -> {
            check.skipIndexes(data);
            return plain.deserialize(topic, data);
        };
    }
}
