package io.thalweg.serde.protobuf;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.thalweg.client.api.schema.RegistrySerde;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.serde.Serde;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * A serde for one message type, in the Protobuf binary format without any framing. Works with Protobuf 3 and 4.
 * Thread-safe.
 *
 * @param <T> type of the messages
 */
public final class ProtobufSerde<T extends MessageLite> implements Serde<T> {
    private final Parser<T> parser;
    private final IndexChoice choice;

    private ProtobufSerde(Parser<T> parser, IndexChoice choice) {
        this.choice = choice;
        this.parser = Objects.requireNonNull(parser, "parser");
    }

    /** Returns a serde for a generated class: {@code ProtobufSerde.of(Order.parser())}. */
    public static <T extends MessageLite> ProtobufSerde<T> of(Parser<T> parser) {
        return new ProtobufSerde<>(parser, IndexChoice.NONE);
    }

    /**
     * Returns a serde that, with the {@link #registry}, reads every value whose message indexes can mean its message.
     * Clients disagree about the index of a nested message that follows a map. Use it if a topic has one type.
     */
    public ProtobufSerde<T> acceptAmbiguous() {
        return new ProtobufSerde<>(parser, new IndexChoice(true, choice.entriesCounted()));
    }

    /**
     * Returns a serde that knows whether the writers of a schema counted map entries in their message indexes, so that
     * none of its values is ambiguous. Confluent's Java serializer counts them, unless it normalizes schemas.
     */
    public ProtobufSerde<T> mapEntriesCounted(int schemaId, boolean counted) {
        Map<Integer, Boolean> known = new HashMap<>(choice.entriesCounted());
        known.put(schemaId, counted);
        return new ProtobufSerde<>(parser, new IndexChoice(choice.acceptsAmbiguous(), Map.copyOf(known)));
    }

    /**
     * Returns a serde that uses the schema registry. The schema is the message's file, and each imported file has its
     * path as its subject. This requires the full Protobuf runtime, because lite messages have no descriptors.
     */
    public RegistrySerde<T> registry(SchemaRegistry registry) {
        return RegistrySerde.of(registry, new ProtobufFormat<>(this, parser, choice));
    }

    @Override
    public byte[] serialize(String topic, T value) {
        byte[] bytes = value.toByteArray();
        TextCheck.require(value, bytes, 0);
        return bytes;
    }

    @Override
    public T deserialize(String topic, ByteBuffer data) {
        try {
            return parser.parseFrom(data);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e.getMessage(), e);
        }
    }
}
