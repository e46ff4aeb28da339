package io.thalweg.client.internal.runtime.keys;

import io.thalweg.client.api.RecordDeserializationException;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.KeyEntry;
import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.client.internal.batching.Interrupts;
import io.thalweg.client.internal.batching.RecordPart;
import io.thalweg.client.internal.batching.RecordSerializer;
import io.thalweg.client.internal.batching.RegistryFailures;
import io.thalweg.client.internal.runtime.port.KeyPage;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Checks the arguments of calls by key, and runs the serdes on the calling thread. */
public final class SerdeKeys<K, V> implements Keys<K, V> {
    private final RawKeys raw;
    private final String topic;
    private final Serializer<? super K> keys;
    private final Serde<V> values;
    private final InstantSource clock;

    public SerdeKeys(RawKeys raw, String topic, Serializer<? super K> keys, Serde<V> values, InstantSource clock) {
        if (Objects.requireNonNull(topic, "the topic must not be null").isEmpty()) {
            throw new IllegalArgumentException("the topic must not be empty");
        }
        this.raw = raw;
        this.topic = topic;
        this.keys = Objects.requireNonNull(keys, "the key serializer must not be null");
        this.values = Objects.requireNonNull(values, "the value serde must not be null");
        this.clock = clock;
    }

    @Override
    public Optional<ConsumerRecord<K, V>> latest(K key) {
        Interrupts.check("the key was read");
        return raw.latest(topic, serializeKey(key)).map(record -> deserialize(key, record));
    }

    @Override
    public Iterable<ConsumerRecord<K, V>> history(K key, long fromOffset) {
        if (fromOffset < 0) {
            throw new IllegalArgumentException("fromOffset must not be negative, but is " + fromOffset);
        }
        byte[] bytes = serializeKey(key);
        return () -> new Pages(key, bytes, fromOffset);
    }

    @Override
    public RecordMetadata appendEntries(K key, Expected expected, List<KeyEntry<V>> entries) {
        Objects.requireNonNull(expected, "the expected version must not be null; for a new key, use Expected.absent()");
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("an append needs at least one record");
        }
        Interrupts.check("the records were sent");
        long now = clock.millis();
        return raw.append(
                topic,
                serializeKey(key),
                expected,
                entries.stream().map(entry -> serialize(entry, now)).toList());
    }

    /** The result is a copy, because a serializer may reuse its buffer. */
    private byte[] serializeKey(K key) {
        Objects.requireNonNull(key, "the key must not be null");
        return Objects.requireNonNull(RecordSerializer.serializeKey(keys, topic, key))
                .clone();
    }

    private KeyEntry<byte[]> serialize(KeyEntry<V> entry, long now) {
        RecordSerializer.checkHeaders(topic, entry.headers());
        byte[] value = RecordSerializer.serialize(values, topic, entry.value(), "value");
        return new KeyEntry<>(
                value == null ? null : value.clone(),
                entry.headers(),
                entry.timestamp() == ProducerRecord.NOW ? now : entry.timestamp());
    }

    private ConsumerRecord<K, V> deserialize(K key, ConsumerRecord<byte[], byte[]> record) {
        byte[] bytes = record.value();
        try {
            V value = bytes == null
                    ? null
                    : RecordPart.VALUE.read(values, topic, record.headers(), ByteBuffer.wrap(bytes));
            return new ConsumerRecord<>(
                    record.origin(), record.offset(), record.timestamp(), key, value, record.headers());
        } catch (Exception | LinkageError | StackOverflowError e) {
            RegistryFailures.throwIfOutage(e);
            throw new RecordDeserializationException(
                    record.topicPartition(),
                    record.offset(),
                    record.headers(),
                    new RecordDeserializationException.RawRecord(record.key(), bytes),
                    e);
        }
    }

    /** Holds one page at a time. */
    private final class Pages implements Iterator<ConsumerRecord<K, V>> {
        private final K key;
        private final byte[] bytes;
        private final Queue<ConsumerRecord<byte[], byte[]>> unread = new ArrayDeque<>();
        private OptionalLong nextOffset;
        private @Nullable UUID topicId;

        Pages(K key, byte[] bytes, long fromOffset) {
            this.key = key;
            this.bytes = bytes;
            this.nextOffset = OptionalLong.of(fromOffset);
        }

        @Override
        public boolean hasNext() {
            while (unread.isEmpty() && nextOffset.isPresent()) {
                Interrupts.check("the history was read");
                KeyPage page = raw.history(topic, bytes, nextOffset.getAsLong(), topicId);
                unread.addAll(page.records());
                nextOffset = page.nextOffset();
                topicId = page.topicId();
            }
            return !unread.isEmpty();
        }

        /** A poison record is consumed. After an outage of the schema registry, the record is still the next one. */
        @Override
        public ConsumerRecord<K, V> next() {
            if (!hasNext()) {
                throw new NoSuchElementException("the history has no more records");
            }
            try {
                ConsumerRecord<K, V> record = deserialize(key, unread.element());
                unread.remove();
                return record;
            } catch (RecordDeserializationException e) {
                unread.remove();
                throw e;
            }
        }
    }
}
