package io.thalweg.client.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Indicates that a record could not be deserialized (a poison record). The consumer does not advance past the record,
 * so the next poll throws again. Handle the raw bytes, then call {@code consumer.skip(exception)} or seek to
 * {@link #nextOffset()}.
 */
public final class RecordDeserializationException extends DataException {
    private final transient TopicPartition topicPartition;
    private final long offset;
    private final transient Headers headers;
    private final transient RawRecord raw;

    public RecordDeserializationException(
            TopicPartition topicPartition, long offset, Headers headers, RawRecord raw, Throwable cause) {
        super(
                ErrorReason.DESERIALIZATION,
                "cannot deserialize the record at offset " + offset + " of " + topicPartition + ": "
                        + cause.getMessage(),
                Map.of(
                        "topic", topicPartition.topic(),
                        "partition", Integer.toString(topicPartition.partition()),
                        "offset", Long.toString(offset)),
                cause);
        this.topicPartition = topicPartition;
        this.offset = offset;
        this.headers = headers;
        this.raw = raw;
    }

    public TopicPartition topicPartition() {
        return topicPartition;
    }

    /** Returns the offset of the poison record. */
    public long offset() {
        return offset;
    }

    /** Returns the offset to seek to in order to skip the poison record. */
    public long nextOffset() {
        return offset + 1;
    }

    public Headers headers() {
        return headers;
    }

    /** Returns the serialized key, or null if the record has no key. */
    public byte @Nullable [] rawKey() {
        return raw.key;
    }

    /** Returns the serialized value, or null if the record has no value. */
    public byte @Nullable [] rawValue() {
        return raw.value;
    }

    /** The serialized key and value of a record. */
    public static final class RawRecord {
        private final byte @Nullable [] key;
        private final byte @Nullable [] value;

        public RawRecord(byte @Nullable [] key, byte @Nullable [] value) {
            this.key = key;
            this.value = value;
        }
    }
}
