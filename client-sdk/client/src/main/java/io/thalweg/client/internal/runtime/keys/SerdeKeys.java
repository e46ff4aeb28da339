package io.thalweg.client.internal.runtime.keys;

import io.thalweg.client.api.RecordDeserializationException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.keys.AsyncKeys;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.KeyEntry;
import io.thalweg.client.api.keys.KeyWatch;
import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.serde.Serde;
import io.thalweg.client.api.serde.Serializer;
import io.thalweg.client.internal.batching.Interrupts;
import io.thalweg.client.internal.batching.RecordPart;
import io.thalweg.client.internal.batching.RecordSerializer;
import io.thalweg.client.internal.batching.RegistryFailures;
import io.thalweg.client.internal.runtime.observe.Interceptors;
import io.thalweg.client.internal.runtime.port.PageQuery;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the arguments of calls by key, and runs the serdes and interceptors. A {@code prepare} method does what
 * belongs on the calling thread, and returns the blocking rest of the call.
 */
public final class SerdeKeys<K, V> implements Keys<K, V> {
    private final RawKeys raw;
    private final String topic;
    private final Serializer<? super K> keys;
    private final Serde<V> values;
    private final InstantSource clock;
    private final Interceptors interceptors;
    private final VersionScope scope;
    private final BackgroundCalls background;
    private final boolean allowsTruncated;
    private final @Nullable KeyScope transaction;

    public SerdeKeys(
            RawKeys raw,
            String topic,
            Serializer<? super K> keys,
            Serde<V> values,
            InstantSource clock,
            Interceptors interceptors) {
        if (Objects.requireNonNull(topic, "the topic must not be null").isEmpty()) {
            throw new IllegalArgumentException("the topic must not be empty");
        }
        this.raw = raw;
        this.topic = topic;
        this.keys = Objects.requireNonNull(keys, "the key serializer must not be null");
        this.values = Objects.requireNonNull(values, "the value serde must not be null");
        this.clock = clock;
        this.interceptors = interceptors;
        this.scope = new VersionScope(topic);
        this.background = new BackgroundCalls();
        this.allowsTruncated = false;
        this.transaction = null;
    }

    /** A view of the same topic. */
    private SerdeKeys(SerdeKeys<K, V> of, @Nullable KeyScope transaction, boolean allowsTruncated) {
        this.raw = of.raw;
        this.transaction = transaction;
        this.topic = of.topic;
        this.keys = of.keys;
        this.values = of.values;
        this.clock = of.clock;
        this.interceptors = of.interceptors;
        this.scope = of.scope;
        this.background = of.background;
        this.allowsTruncated = allowsTruncated;
    }

    @Override
    public Keys<K, V> allowTruncated() {
        return new SerdeKeys<>(this, transaction, true);
    }

    Keys<K, V> in(KeyScope joined) {
        return new SerdeKeys<>(this, joined, allowsTruncated);
    }

    RawKeys plain() {
        return raw;
    }

    /** The calls as a part of this view's transaction, or of the calling thread's. */
    RawKeys calls() {
        return KeyScope.resolve(raw, transaction);
    }

    @Override
    public AsyncKeys<K, V> async() {
        return new BackgroundKeys<>(this, background);
    }

    @Override
    public String version(long offset) {
        return scope.version(raw, offset);
    }

    @Override
    public Optional<ConsumerRecord<K, V>> latest(K key) {
        return prepareLatest(key).get();
    }

    Supplier<Optional<ConsumerRecord<K, V>>> prepareLatest(K key) {
        Interrupts.check("the key was read");
        byte[] bytes = serializeKey(key);
        RawKeys calls = calls();
        return interceptors.keyRead(
                "latest", topic, () -> calls.latest(topic, bytes).map(record -> receive(key, record)));
    }

    @Override
    public Map<K, ConsumerRecord<K, V>> latestAll(Collection<K> wanted) {
        return prepareLatestAll(wanted).get();
    }

    Supplier<Map<K, ConsumerRecord<K, V>>> prepareLatestAll(Collection<K> wanted) {
        Interrupts.check("the keys were read");
        List<K> distinct = wanted.stream().distinct().toList();
        List<byte[]> bytes = distinct.stream().map(this::serializeKey).toList();
        RawKeys calls = calls();
        return interceptors.keyRead("latestAll", topic, () -> {
            var found = calls.latestAll(topic, bytes).iterator();
            Map<K, ConsumerRecord<K, V>> records = new LinkedHashMap<>();
            distinct.forEach(key -> found.next().ifPresent(record -> records.put(key, receive(key, record))));
            return records;
        });
    }

    @Override
    public Iterable<ConsumerRecord<K, V>> history(K key, long fromOffset) {
        PageQuery first = from(fromOffset, null);
        byte[] bytes = serializeKey(key);
        return () -> new KeyCursor<>(
                first,
                query -> interceptors
                        .keyRead("history", topic, () -> calls().history(topic, bytes, query))
                        .get(),
                record -> receive(key, record));
    }

    Supplier<List<ConsumerRecord<K, V>>> prepareHistory(K key, long fromOffset) {
        KeyCursor<K, V> cursor = cursor(calls(), key, from(fromOffset, null));
        return interceptors.keyRead("history", topic, () -> cursor.take(Integer.MAX_VALUE));
    }

    @Override
    public List<ConsumerRecord<K, V>> lastRecords(K key, int count) {
        return prepareLastRecords(key, count).get();
    }

    Supplier<List<ConsumerRecord<K, V>>> prepareLastRecords(K key, int count) {
        if (count < 1 || count > PageQuery.MAX_LAST_RECORDS) {
            throw new IllegalArgumentException(
                    "the count must be from 1 to " + PageQuery.MAX_LAST_RECORDS + ", but is " + count);
        }
        KeyCursor<K, V> cursor = cursor(calls(), key, new PageQuery(0, null, count, 0, allowsTruncated));
        return interceptors.keyRead("lastRecords", topic, () -> cursor.take(count));
    }

    @Override
    public KeyWatch<K, V> watch(K key, Expected seen) {
        Expected version = scope.complete(raw, seen);
        return cursor(
                raw,
                key,
                from(version.lastOffset().orElse(-1) + 1, version.topicId().orElse(null)));
    }

    private PageQuery from(long offset, @Nullable UUID topicId) {
        if (offset < 0) {
            throw new IllegalArgumentException("fromOffset must not be negative, but is " + offset);
        }
        return new PageQuery(offset, topicId, 0, 0, allowsTruncated);
    }

    private KeyCursor<K, V> cursor(RawKeys calls, K key, PageQuery first) {
        byte[] bytes = serializeKey(key);
        return new KeyCursor<>(first, query -> calls.history(topic, bytes, query), record -> receive(key, record));
    }

    @Override
    public RecordMetadata appendEntries(K key, Expected expected, List<KeyEntry<V>> entries) {
        return prepareAppend(key, expected, entries).get();
    }

    Supplier<RecordMetadata> prepareAppend(K key, Expected expected, List<KeyEntry<V>> entries) {
        Objects.requireNonNull(expected, "the expected version must not be null; for a new key, use Expected.absent()");
        if (entries.isEmpty()) {
            throw new IllegalArgumentException("an append needs at least one record");
        }
        Interrupts.check("the records were sent");
        long now = clock.millis();
        byte[] bytes = serializeKey(key);
        var sends = new InterceptedAppend(interceptors);
        List<KeyEntry<byte[]>> records = sends.during(() -> entries.stream()
                .map(entry -> serialize(sends.intercept(topic, key, timed(entry, now)), now))
                .toList());
        RawKeys calls = calls();
        return () -> {
            RecordMetadata last = sends.during(() -> calls.append(topic, bytes, condition(expected), records));
            scope.returned(raw);
            sends.stored(last);
            return last;
        };
    }

    private Expected condition(Expected expected) {
        return allowsTruncated && expected.lastOffset().isEmpty()
                ? Expected.absentOrTruncated()
                : scope.complete(raw, expected);
    }

    private KeyEntry<V> timed(KeyEntry<V> entry, long now) {
        return entry.timestamp() == ProducerRecord.NOW ? new KeyEntry<>(entry.value(), entry.headers(), now) : entry;
    }

    private ConsumerRecord<K, V> receive(K key, ConsumerRecord<byte[], byte[]> stored) {
        scope.returned(raw);
        ConsumerRecord<K, V> record = deserialize(key, stored);
        interceptors.received(record);
        return record;
    }

    @Override
    public RecordMetadata erase(K key) {
        Interrupts.check("the key was erased");
        RecordMetadata mark = calls().erase(topic, serializeKey(key));
        scope.returned(raw);
        return mark;
    }

    @Override
    public ErasureStatus describeErasure(int partition, long offset) {
        Interrupts.check("the erasure was described");
        return raw.describeErasure(new TopicPartition(topic, partition), offset);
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
                timed(entry, now).timestamp());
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
}
