package io.thalweg.client.testing;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.KeyConflictException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.KeyEntry;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.runtime.keys.KeyScope;
import io.thalweg.client.internal.runtime.keys.RawKeys;
import io.thalweg.client.internal.runtime.port.KeyPage;
import io.thalweg.client.internal.runtime.port.KeyVersion;
import io.thalweg.client.internal.runtime.port.PageQuery;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The calls by key, as scans of the fake logs. A call fails at once where a broker would wait for a transaction.
 *
 * @param transaction the one that the calls belong to, or null
 */
record FakeKeys(FakeTopics topics, @Nullable FakeTransaction transaction) implements RawKeys {
    static int partitionOf(String topic, byte[] key, int partitions) {
        return Partitioner.murmur2().partition(topic, key, partitions);
    }

    @Override
    public Optional<ConsumerRecord<byte[], byte[]>> latest(String topic, byte[] key) {
        return last(logOf(topic, key).committed(key, 0, transaction)).filter(record -> record.value() != null);
    }

    @Override
    public KeyPage history(String topic, byte[] key, PageQuery query) {
        FakeLog log = logOf(topic, key);
        if (query.topicId() != null && !topicId(topic).equals(query.topicId())) {
            throw ThalwegException.of(ErrorReason.TOPIC_NOT_FOUND, "the version is not from topic " + topic);
        }
        log.awaitRecord(key, query.fromOffset(), query.waitMillis());
        synchronized (log) {
            List<ConsumerRecord<byte[], byte[]>> all = log.committed(key, query.fromOffset(), transaction);
            boolean skips = query.lastRecords() > 0 && all.size() >= query.lastRecords();
            KeyPage page = page(
                    log, key, skips ? all.get(all.size() - query.lastRecords()).offset() : query.fromOffset());
            if (page.records().isEmpty() && !all.isEmpty()) {
                throw undecided(log);
            }
            return page;
        }
    }

    /** Ends before the first record of an open transaction. */
    private KeyPage page(FakeLog log, byte[] key, long fromOffset) {
        long end = log.firstOpen(key, fromOffset, transaction).orElse(Math.max(fromOffset, log.end()));
        List<ConsumerRecord<byte[], byte[]>> all = log.committed(key, fromOffset, transaction);
        List<ConsumerRecord<byte[], byte[]>> page =
                all.stream().filter(record -> record.offset() < end).toList();
        return new KeyPage(
                page,
                page.size() < all.size() ? OptionalLong.of(end) : OptionalLong.empty(),
                end,
                topicId(log.partition().topic()));
    }

    @Override
    public UUID topicId(String topic) {
        return UUID.nameUUIDFromBytes(topic.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public RecordMetadata append(String topic, byte[] key, Expected expected, List<KeyEntry<byte[]>> entries) {
        return transaction == null
                ? store(topic, key, expected, entries)
                : transaction.append(() -> store(topic, key, expected, entries));
    }

    private RecordMetadata store(String topic, byte[] key, Expected expected, List<KeyEntry<byte[]>> entries) {
        FakeLog log = logOf(topic, key);
        List<RawRecord> records = entries.stream()
                .map(entry -> new RawRecord(key, entry.value(), entry.headers(), entry.timestamp()))
                .toList();
        long bytes = records.stream().mapToLong(RawRecord::maxSize).sum();
        if (bytes > FakeProducer.LARGEST_RECORD) {
            throw ThalwegException.of(
                    ErrorReason.RECORD_TOO_LARGE,
                    "records of about " + bytes + " bytes; at most " + FakeProducer.LARGEST_RECORD + " can be sent");
        }
        topics.checkSchemaId(topic + "-key", key);
        records.forEach(record -> topics.checkSchemaId(topic + "-value", record.value()));
        if (expected.topicId().filter(id -> !id.equals(topicId(topic))).isPresent()) {
            throw new KeyConflictException(
                    "the version is not from topic " + topic, Map.of("cause", "otherTopic"), null);
        }
        synchronized (log) {
            requireVersion(log, key, expected);
            for (int index = 0; index < records.size(); index++) {
                log.append(records.get(index), entries.get(index).headers(), transaction);
            }
            return new RecordMetadata(
                    log.partition(),
                    log.end() - 1,
                    entries.get(entries.size() - 1).timestamp());
        }
    }

    @Override
    public RecordMetadata erase(String topic, byte[] key) {
        if (transaction != null) {
            throw KeyScope.erasureInTransaction();
        }
        return logOf(topic, key).erase(key);
    }

    /** The fake removes the records at once. */
    @Override
    public ErasureStatus describeErasure(TopicPartition partition, long offset) {
        var broker = new ErasureStatus.Broker(1, true, ErasureStatus.Stage.ERASED);
        return new ErasureStatus(
                new UUID(0, 0), List.of(broker), Optional.of(Instant.EPOCH), Map.of(partition.partition(), offset));
    }

    private void requireVersion(FakeLog log, byte[] key, Expected expected) {
        Optional<ConsumerRecord<byte[], byte[]>> last = last(log.committed(key, 0, transaction));
        long offset = last.map(ConsumerRecord::offset).orElse(-1L);
        boolean locked = log.firstOpen(key, offset + 1, transaction).isPresent();
        if (locked && transaction == null) {
            throw undecided(log);
        }
        boolean absent = last.filter(record -> record.value() != null).isEmpty();
        var version = new KeyVersion(log.partition(), topicId(log.partition().topic()), offset, absent, locked);
        if (!version.matches(expected)) {
            throw version.conflict(expected);
        }
    }

    private static Optional<ConsumerRecord<byte[], byte[]>> last(List<ConsumerRecord<byte[], byte[]>> records) {
        return records.stream().reduce((earlier, later) -> later);
    }

    private static ThalwegException undecided(FakeLog log) {
        return ThalwegException.of(
                ErrorReason.OFFSET_NOT_YET_AVAILABLE,
                "an open transaction has written the key in " + log.partition() + "; retry once it has ended");
    }

    private FakeLog logOf(String topic, byte[] key) {
        if (transaction != null) {
            transaction.requireUsable();
        }
        List<FakeLog> logs = topics.logs(topic);
        if (!topics.isIndexed(topic)) {
            throw unusable(topic, "disabled", "has no key index; call FakeTopics.indexKeys");
        }
        if (logs.stream().anyMatch(log -> log.hasMisplacedKey(logs.size()))) {
            throw unusable(topic, "misplaced", "has records in another partition than that of their key");
        }
        return logs.get(partitionOf(topic, key, logs.size()));
    }

    private static ThalwegException unusable(String topic, String cause, String problem) {
        return ThalwegException.of(
                ErrorReason.KEY_INDEX_UNUSABLE,
                "topic " + topic + " " + problem,
                Map.of("topic", topic, "cause", cause),
                null);
    }
}
