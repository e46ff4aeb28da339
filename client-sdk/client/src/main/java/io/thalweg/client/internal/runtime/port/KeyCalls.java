package io.thalweg.client.internal.runtime.port;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.KeyEntry;
import io.thalweg.client.api.producer.RecordMetadata;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/** Single attempts of the calls by key. */
public interface KeyCalls {
    /** The partition that a sequence belongs to. A topic that is created again has another id. */
    record Log(UUID topicId, int partition) {}

    /**
     * Identifies an append, so that the leader recognizes a repetition.
     *
     * @param soleAttempt whether every earlier attempt was definitely rejected
     */
    record Stamp(long producerId, Log log, long sequence, boolean soleAttempt) {}

    /** Returns calls whose reads also see the records of this open transaction. */
    KeyCalls readingAs(ProducerIdentity transaction);

    /**
     * Asks for the version of a key below an offset.
     *
     * @param mustBeNew whether to fail for a key without records, if its records may have been deleted
     */
    CompletableFuture<KeyVersion> version(
            BrokerAddress broker, String topic, UUID topicId, byte[] key, long below, boolean mustBeNew);

    /** Returns the results of the first keys, and at least one. Fails unless the topic has this id. */
    CompletableFuture<List<Optional<ConsumerRecord<byte[], byte[]>>>> latest(
            BrokerAddress broker, String topic, UUID topicId, List<byte[]> keys);

    CompletableFuture<KeyPage> history(BrokerAddress broker, String topic, byte[] key, PageQuery query);

    /** Appends entries that have explicit timestamps, and returns the metadata of the last one. */
    CompletableFuture<RecordMetadata> append(
            BrokerAddress broker,
            String topic,
            byte[] key,
            Expected expected,
            List<KeyEntry<byte[]>> entries,
            Stamp stamp);

    CompletableFuture<RecordMetadata> erase(BrokerAddress broker, String topic, byte[] key, Stamp stamp);

    CompletableFuture<ErasureStatus> describeErasure(BrokerAddress broker, TopicPartition partition, long offset);
}
