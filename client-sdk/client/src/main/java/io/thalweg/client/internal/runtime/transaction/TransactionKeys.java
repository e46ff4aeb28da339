package io.thalweg.client.internal.runtime.transaction;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.KeyEntry;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.api.producer.Transaction;
import io.thalweg.client.internal.runtime.cluster.Answers;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.keys.ClusterKeys;
import io.thalweg.client.internal.runtime.keys.KeyScope;
import io.thalweg.client.internal.runtime.keys.RawKeys;
import io.thalweg.client.internal.runtime.port.KeyPage;
import io.thalweg.client.internal.runtime.port.KeyVersion;
import io.thalweg.client.internal.runtime.port.PageQuery;
import io.thalweg.client.internal.runtime.port.ProducerIdentity;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The calls by key in the transaction of a {@link NamedProducer}. A read waits for the transaction's sends, and the
 * leader then shows it their records. An append has three steps:
 *
 * <ol>
 *   <li>It checks the key's version, so that most conflicts write nothing.
 *   <li>It sends the records like any others. They lock the key.
 *   <li>It checks the version below the first record, which nothing can change any more. Of two transactions that race,
 *       the one with the later record fails here, and cannot commit. It also checks that no other write lies between
 *       the records.
 * </ol>
 *
 * <p>No step waits for an undecided transaction, so transactions cannot deadlock. Thread-safe.
 */
final class TransactionKeys extends KeyScope {
    /** The sends of the transaction. */
    interface Writes {
        /**
         * Waits until the sends so far have their outcomes, and returns whether the topic has one. Throws if the
         * transaction cannot commit.
         */
        boolean awaitSent(String topic);

        /** Sends the queued records at once, because the caller is about to wait for them. */
        void flush();

        /** Runs work that the commit waits for, and whose failure aborts the transaction. */
        RecordMetadata required(Function<Transaction<byte[], byte[]>, RecordMetadata> work);
    }

    private final ClientCore core;
    private final ProducerIdentity identity;
    private final Writes writes;

    TransactionKeys(ClientCore core, ProducerIdentity identity, Writes writes) {
        this.core = core;
        this.identity = identity;
        this.writes = writes;
    }

    /**
     * The failure of a call after a write has failed. The transaction will abort, so nothing takes effect. It is no
     * conflict, because a caller might repeat the call in the same transaction after one.
     */
    static ThalwegException aborted(ThalwegException cause) {
        ErrorReason reason = cause.reason();
        boolean repeatable = CoordinatorSession.endsTransaction(reason)
                || reason == ErrorReason.SEQUENCE_BROKEN
                || reason == ErrorReason.PARTITIONS_CHANGED
                || reason == ErrorReason.KEY_CONFLICT;
        return ThalwegException.withoutEffect(
                repeatable ? ErrorReason.TRANSACTION_ABORTED : reason,
                "the transaction cannot commit, because a write has failed: " + cause.getMessage(),
                cause.details(),
                cause);
    }

    @Override
    protected @Nullable RawKeys join(RawKeys plain) {
        return plain instanceof ClusterKeys keys && keys.belongsTo(core) ? new Joined(keys) : null;
    }

    private final class Joined implements RawKeys {
        private final ClusterKeys plain;

        Joined(ClusterKeys plain) {
            this.plain = plain;
        }

        private ClusterKeys reader(String topic) {
            return writes.awaitSent(topic) ? plain.readingAs(identity) : plain;
        }

        @Override
        public Optional<ConsumerRecord<byte[], byte[]>> latest(String topic, byte[] key) {
            return reader(topic).latest(topic, key);
        }

        @Override
        public List<Optional<ConsumerRecord<byte[], byte[]>>> latestAll(String topic, List<byte[]> keys) {
            return reader(topic).latestAll(topic, keys);
        }

        @Override
        public KeyPage history(String topic, byte[] key, PageQuery query) {
            return reader(topic).history(topic, key, query);
        }

        @Override
        public RecordMetadata erase(String topic, byte[] key) {
            throw erasureInTransaction();
        }

        @Override
        public ErasureStatus describeErasure(TopicPartition partition, long offset) {
            return plain.describeErasure(partition, offset);
        }

        @Override
        public @Nullable UUID topicId(String topic) {
            return plain.topicId(topic);
        }

        /** Another version leaves the transaction usable. A lock does not, or a caller might wait for it in a loop. */
        @Override
        public RecordMetadata append(String topic, byte[] key, Expected expected, List<KeyEntry<byte[]>> entries) {
            KeyVersion before = reader(topic).versionFor(topic, key, expected, Long.MAX_VALUE);
            if (!before.locked() && !before.matches(expected)) {
                throw before.conflict(expected);
            }
            return writes.required(transaction -> {
                require(before, expected);
                int partition = before.partition().partition();
                List<CompletableFuture<RecordMetadata>> sent = entries.stream()
                        .map(entry -> transaction.send(new ProducerRecord<>(
                                topic, partition, key, entry.value(), entry.headers(), entry.timestamp())))
                        .toList();
                writes.flush();
                List<RecordMetadata> stored = sent.stream().map(this::await).toList();
                ClusterKeys own = plain.readingAs(identity);
                ClusterKeys.versionsBelow(stored, expected)
                        .forEach((offset, version) -> require(own.versionFor(topic, key, version, offset), version));
                return stored.getLast();
            });
        }

        private static void require(KeyVersion version, Expected expected) {
            if (!version.matches(expected)) {
                throw version.conflict(expected);
            }
        }

        private RecordMetadata await(CompletableFuture<RecordMetadata> sent) {
            try {
                return Answers.await(core.clocks(), sent);
            } catch (ThalwegException e) {
                throw aborted(e);
            }
        }
    }
}
