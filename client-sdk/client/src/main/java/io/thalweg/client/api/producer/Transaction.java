package io.thalweg.client.api.producer;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.serde.Serializer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * An open transaction. Any thread may use it until its body returns; later calls throw {@link IllegalStateException}.
 * Applications must not implement this interface.
 */
public interface Transaction<K, V> {
    /**
     * Sends a record asynchronously, like {@link Producer#send(ProducerRecord)}. There is no need to check the future:
     * the commit waits for it, and a failure aborts the transaction. A successful future means that the record is
     * stored, not that the transaction has committed.
     */
    CompletableFuture<RecordMetadata> send(ProducerRecord<K, V> record);

    /** Asynchronously sends a record whose partition is determined by its key. */
    default CompletableFuture<RecordMetadata> send(String topic, @Nullable K key, @Nullable V value) {
        return send(ProducerRecord.of(topic, key, value));
    }

    /** Returns a view of this transaction that sends records of other types. */
    <A, B> Transaction<A, B> using(Serializer<A> keySerializer, Serializer<B> valueSerializer);

    /**
     * Commits these offsets of the consumer's group if the transaction commits. The transaction fails with
     * {@link io.thalweg.client.api.PartitionsLostException} if other members own the partitions. After a failure, the
     * application must seek back itself; {@link TransactionalProducer#inTransaction(Consumer, TransactionBody)} does
     * that automatically.
     *
     * @param consumer a consumer of the same client, with a group and without automatic commits
     * @throws IllegalArgumentException if the consumer is not suitable
     */
    void commitOffsets(Consumer<?, ?> consumer, Map<TopicPartition, CommittedOffset> offsets);
}
