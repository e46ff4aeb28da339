package io.thalweg.cli.mirror.kafka;

import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.serialization.Deserializer;

/**
 * Limits the bytes of keys or values that one poll decompresses; Kafka's consumer limits only their number. When a
 * deserializer fails, the consumer returns the earlier records, and starts the next poll with the failed one.
 */
final class PollBudget implements Deserializer<byte[]> {
    private static final long MAX_BYTES = 8 << 20;

    private long bytes;

    /** Must precede each poll, whose first record is then always accepted. */
    void reset() {
        bytes = 0;
    }

    @Override
    public byte[] deserialize(String topic, Headers headers, byte[] data) {
        byte[] accepted = deserialize(topic, data);
        for (Header header : headers) {
            bytes += header.value() == null ? 0 : header.value().length;
        }
        return accepted;
    }

    @Override
    public byte[] deserialize(String topic, byte[] data) {
        if (bytes > MAX_BYTES) {
            throw new SerializationException("the record is left for the next poll");
        }
        bytes += data.length;
        return data;
    }
}
