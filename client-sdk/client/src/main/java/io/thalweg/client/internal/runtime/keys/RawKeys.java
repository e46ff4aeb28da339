package io.thalweg.client.internal.runtime.keys;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.KeyEntry;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.runtime.port.KeyPage;
import io.thalweg.client.internal.runtime.port.PageQuery;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The blocking calls by key, on serialized data, of a cluster or of the fakes. Thread-safe. */
public interface RawKeys {
    Optional<ConsumerRecord<byte[], byte[]>> latest(String topic, byte[] key);

    /** Returns the results in the order of the keys. */
    default List<Optional<ConsumerRecord<byte[], byte[]>>> latestAll(String topic, List<byte[]> keys) {
        return BackgroundCalls.readAll(keys, BackgroundCalls.PARALLEL_READS, key -> latest(topic, key));
    }

    /** Reads one page. It may wait less than the query permits. */
    KeyPage history(String topic, byte[] key, PageQuery query);

    /** Returns the id that the topic had in the last successful call, or null before the first. */
    @Nullable
    UUID topicId(String topic);

    /** Appends at least one entry. Each has an explicit timestamp. */
    RecordMetadata append(String topic, byte[] key, Expected expected, List<KeyEntry<byte[]>> entries);

    RecordMetadata erase(String topic, byte[] key);

    ErasureStatus describeErasure(TopicPartition partition, long offset);
}
