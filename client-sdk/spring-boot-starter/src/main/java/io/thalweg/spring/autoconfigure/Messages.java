package io.thalweg.spring.autoconfigure;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.spring.ThalwegHeaders;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeanUtils;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHeaders;
import org.springframework.util.MimeType;

/** Converts between records and Spring's {@link Message}. */
final class Messages {
    /** Headers that say where a returned message goes. A received record cannot set them. */
    static final Set<String> ROUTING =
            Set.of(ThalwegHeaders.TOPIC, ThalwegHeaders.PARTITION, ThalwegHeaders.KEY, ThalwegHeaders.TIMESTAMP);

    private static final Map<String, Class<?>> METADATA = Map.of(
            ThalwegHeaders.RECEIVED_TOPIC, String.class,
            ThalwegHeaders.RECEIVED_PARTITION, Integer.class,
            ThalwegHeaders.RECEIVED_KEY, Object.class,
            ThalwegHeaders.RECEIVED_TIMESTAMP, Long.class,
            ThalwegHeaders.OFFSET, Long.class,
            ThalwegHeaders.GROUP_ID, String.class);
    private static final Set<String> GENERATED = Set.of(MessageHeaders.ID, MessageHeaders.TIMESTAMP);

    private Messages() {}

    static boolean isMetadata(String name) {
        return METADATA.containsKey(name);
    }

    /** The type from which a header is converted. That of a record's own header is text. */
    static Class<?> metadataType(String name) {
        return METADATA.getOrDefault(name, String.class);
    }

    static @Nullable Object metadata(String name, ConsumerRecord<?, ?> record, String group) {
        return switch (name) {
            case ThalwegHeaders.RECEIVED_TOPIC -> record.topic();
            case ThalwegHeaders.RECEIVED_PARTITION -> Integer.valueOf(record.partition());
            case ThalwegHeaders.RECEIVED_KEY -> record.key();
            case ThalwegHeaders.RECEIVED_TIMESTAMP -> Long.valueOf(record.timestamp());
            case ThalwegHeaders.OFFSET -> Long.valueOf(record.offset());
            case ThalwegHeaders.GROUP_ID -> group;
            default -> throw new IllegalArgumentException(name + " is not metadata");
        };
    }

    static Message<Object> of(ConsumerRecord<?, ?> record, String group) {
        return new Received(record.value(), headersOf(record, group));
    }

    /** The record's metadata, and the last value of each of its headers as bytes. */
    static MessageHeaders headersOf(ConsumerRecord<?, ?> record, String group) {
        Map<String, Object> headers = new HashMap<>();
        record.headers().forEach(header -> headers.put(header.name(), header.value()));
        headers.keySet().removeAll(ROUTING);
        for (String name : METADATA.keySet()) {
            headers.compute(name, (same, ignored) -> metadata(name, record, group));
        }
        return new MessageHeaders(headers);
    }

    /**
     * Returns the record for a message. The message's routing headers override the topic and the key.
     *
     * @param objects serializes the headers that are neither bytes nor simple values
     */
    static ProducerRecord<Object, Object> toRecord(
            Message<?> message, Optional<String> sendTo, @Nullable Object key, Serializer<Object> objects) {
        MessageHeaders given = message.getHeaders();
        String topic = Optional.ofNullable(given.get(ThalwegHeaders.TOPIC))
                .map(Messages::text)
                .or(() -> sendTo)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the returned Message has no topic; set its header ThalwegHeaders.TOPIC, or sendTo"));
        Headers headers = Headers.empty();
        for (Map.Entry<String, Object> header : new TreeMap<>(given).entrySet()) {
            String name = header.getKey();
            if (header.getValue() != null
                    && !ROUTING.contains(name)
                    && !isMetadata(name)
                    && !GENERATED.contains(name)) {
                headers = headers.with(name, bytes(topic, header.getValue(), objects));
            }
        }
        Object partition = given.get(ThalwegHeaders.PARTITION);
        Object timestamp = given.get(ThalwegHeaders.TIMESTAMP);
        return new ProducerRecord<>(
                topic,
                partition == null ? ProducerRecord.ANY_PARTITION : Integer.parseInt(text(partition)),
                given.containsKey(ThalwegHeaders.KEY) ? given.get(ThalwegHeaders.KEY) : key,
                message.getPayload(),
                headers,
                timestamp == null ? ProducerRecord.NOW : Long.parseLong(text(timestamp)));
    }

    private static byte[] bytes(String topic, Object value, Serializer<Object> objects) {
        if (value instanceof byte[] bytes) {
            return bytes;
        }
        return BeanUtils.isSimpleValueType(value.getClass()) || value instanceof MimeType
                ? Serdes.string().serialize(topic, text(value))
                : objects.serialize(topic, value);
    }

    private static String text(Object value) {
        if (value instanceof byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
        return value instanceof Enum<?> constant ? constant.name() : value.toString();
    }

    /** Unlike Spring's own messages, it can hold the null value of a tombstone. */
    private record Received(@Nullable Object payload, MessageHeaders headers) implements Message<Object> {
        @Override
        public @Nullable Object getPayload() {
            return payload;
        }

        @Override
        public MessageHeaders getHeaders() {
            return headers;
        }
    }
}
