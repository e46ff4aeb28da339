package io.thalweg.client.api.keys;

import io.thalweg.client.api.KeyConflictException;
import io.thalweg.client.api.RecordDeserializationException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import java.util.List;
import java.util.Optional;

/**
 * Reads and conditional appends by key, for one topic with {@code key.index=true}. The version of a key is the offset
 * of its last record. A read sees every record that was acknowledged with acks all before it began, and the records of
 * a transaction once it has committed.
 *
 * <p>All calls block, and retry transient failures until the client's request timeout. An instance is thread-safe if
 * its serdes are, and needs no closing.
 */
public interface Keys<K, V> {
    /** Returns the last record of a key, or empty if it has none or the last one is a tombstone. */
    Optional<ConsumerRecord<K, V>> latest(K key);

    /** Returns the records of a key, oldest first, with its tombstones. */
    default Iterable<ConsumerRecord<K, V>> history(K key) {
        return history(key, 0);
    }

    /**
     * Returns the records of a key at or after an offset. Each iterator reads them anew, in pages, so its methods block
     * and throw. After a failed read, {@code hasNext} tries the same page again. After a
     * {@link RecordDeserializationException}, the iterator continues with the next record.
     */
    Iterable<ConsumerRecord<K, V>> history(K key, long fromOffset);

    /** Appends one value, as {@link #appendEntries} does. */
    default RecordMetadata append(K key, Expected expected, V value) {
        return appendEntries(key, expected, List.of(KeyEntry.of(value)));
    }

    /** Appends values, as {@link #appendEntries} does. */
    default RecordMetadata append(K key, Expected expected, List<V> values) {
        return appendEntries(key, expected, values.stream().map(KeyEntry::of).toList());
    }

    /** Appends a tombstone, as {@link #appendEntries} does. The key is then absent. */
    default RecordMetadata delete(K key, Expected expected) {
        return appendEntries(key, expected, List.of(KeyEntry.<V>tombstone()));
    }

    /**
     * Appends records atomically, with acks all, if the key has the expected version. The client's own retries never
     * store them twice. After a failure with {@link ThalwegException#outcomeUnknown()}, read the key, or repeat the
     * call with the same expectation.
     *
     * @param entries at least one; together they must fit the topic's {@code max.message.bytes}
     * @return the metadata of the last record, whose offset is the key's new version
     * @throws KeyConflictException if the key has another version
     */
    RecordMetadata appendEntries(K key, Expected expected, List<KeyEntry<V>> entries);
}
