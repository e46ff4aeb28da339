package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.KeyEntry;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.producer.RecordMetadata;
import io.thalweg.client.internal.batching.RawRecord;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.keys.ClusterKeys;
import io.thalweg.client.internal.runtime.keys.KeyScope;
import io.thalweg.client.internal.runtime.keys.RawKeys;
import io.thalweg.client.internal.runtime.port.KeyPage;
import io.thalweg.client.internal.runtime.port.KeyVersion;
import io.thalweg.client.internal.runtime.port.PageQuery;
import io.thalweg.client.internal.runtime.produce.SerializedRecord;
import io.thalweg.client.internal.scheduling.Task;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The calls by key in one call of an exactly-once handler. The handler runs before its transaction begins, so the
 * concurrency control is optimistic:
 *
 * <ul>
 *   <li>The first read of a key waits until the listener's staged output for that key has committed, and notes the
 *       version in {@link KeyReads}. Reads add the output of this call.
 *   <li>Appends are held with the other output. The committer checks the versions ({@link OutputTransaction}), and the
 *       handler is called again if one has changed.
 * </ul>
 *
 * <p>Thread-safe.
 */
final class HandlerKeys extends KeyScope {
    /** The offset of the call's first output record. No log reaches it. */
    private static final long PROVISIONAL_OFFSET = 900_000_000_000_000_000L;

    /** Waiting for records that do not precede this one only avoids conflicts, and they may be waiting for this one. */
    private static final Duration COURTESY = Duration.ofSeconds(1);

    private final ClientCore core;
    private final WorkQueue queue;
    private final Task<Delivery> task;
    private final HeldOutput out;
    private final KeyReads reads = new KeyReads();

    private HandlerKeys(ClientCore core, WorkQueue queue, Task<Delivery> task, HeldOutput out) {
        this.core = core;
        this.queue = queue;
        this.task = task;
        this.out = out;
    }

    /** Calls the handler. Throws if its reads are outdated, even if it has caught that failure. */
    static void call(ClientCore core, WorkQueue queue, Task<Delivery> task, HeldOutput out, Body<Exception> handler)
            throws Exception {
        var scope = new HandlerKeys(core, queue, task, out);
        task.attachment().reads = scope.reads;
        out.join(scope);
        scope.run(handler);
        if (scope.reads.isOutdated()) {
            throw scope.outdated();
        }
    }

    @Override
    protected @Nullable RawKeys join(RawKeys plain) {
        return plain instanceof ClusterKeys keys && keys.belongsTo(core) ? new Joined(keys) : null;
    }

    private ThalwegException outdated() {
        reads.outdate();
        return ThalwegException.of(
                ErrorReason.TRANSACTION_ABORTED,
                "another record is changing a key that this handler reads; the listener calls the handler again");
    }

    private void awaitStaged(KeyReads.Key key) {
        ConsumerRecord<?, ?> own = task.record();
        Predicate<Task<Delivery>> writes = other -> key.isWrittenBy(other.attachment());
        Predicate<Task<Delivery>> precedes = other -> other.record().offset() < own.offset()
                && other.record().topicPartition().equals(own.topicPartition());
        boolean committed = queue.awaitCommitted(writes, COURTESY)
                || queue.awaitCommitted(precedes.and(writes), core.settings().requestTimeout());
        if (!committed || !queue.ask(tasks -> tasks.isFirst(task))) {
            throw outdated();
        }
    }

    private TopicPartition partitionOf(KeyReads.Key key) {
        TopicRoute route = core.watch().view().topic(key.topic());
        if (route == null) {
            throw outdated();
        }
        int count = route.partitions().size();
        return new TopicPartition(
                key.topic(),
                Partitioner.murmur2().partition(key.topic(), key.bytes().array(), count));
    }

    /** The records of a key in this call's output. */
    private List<ConsumerRecord<byte[], byte[]>> held(KeyReads.Key key) {
        return out.sendsOf(key, core).entrySet().stream()
                .map(entry -> {
                    RawRecord raw = entry.getValue().prepare(core).raw().owned();
                    return new ConsumerRecord<>(
                            new RecordOrigin(partitionOf(key), -1, raw.createTime()),
                            PROVISIONAL_OFFSET + entry.getKey(),
                            raw.createTime(),
                            raw.key(),
                            raw.value(),
                            entry.getValue().record().headers());
                })
                .toList();
    }

    private final class Joined implements RawKeys {
        private final ClusterKeys plain;

        Joined(ClusterKeys plain) {
            this.plain = plain;
        }

        private Optional<ConsumerRecord<byte[], byte[]>> committed(KeyReads.Key key) {
            if (reads.versionOf(key) == null) {
                awaitStaged(key);
            }
            var last = plain.latest(key.topic(), key.bytes().array());
            reads.note(
                    key,
                    last.map(record -> Expected.version(record.offset() + "@" + topicId(key.topic())))
                            .orElse(Expected.absent()));
            return last;
        }

        /** Returns the version on which this call's output for the key depends. */
        private Expected basis(KeyReads.Key key) {
            out.requireOpen();
            if (reads.versionOf(key) == null) {
                committed(key);
            }
            return Objects.requireNonNull(reads.versionOf(key));
        }

        @Override
        public Optional<ConsumerRecord<byte[], byte[]>> latest(String topic, byte[] bytes) {
            out.requireOpen();
            var key = KeyReads.Key.of(topic, bytes);
            var last = committed(key);
            var own = held(key);
            return own.isEmpty() ? last : Optional.of(own.getLast()).filter(record -> record.value() != null);
        }

        @Override
        public KeyPage history(String topic, byte[] bytes, PageQuery query) {
            var key = KeyReads.Key.of(topic, bytes);
            basis(key);
            var own = held(key).stream()
                    .filter(record -> record.offset() >= query.fromOffset())
                    .toList();
            int missing = query.lastRecords() - own.size();
            if (own.isEmpty()) {
                return plain.history(topic, bytes, query);
            }
            long end = own.getLast().offset() + 1;
            if (query.lastRecords() > 0 && missing <= 0) {
                return new KeyPage(own.subList(-missing, own.size()), OptionalLong.empty(), end, topicId(topic));
            }
            KeyPage page = plain.history(
                    topic,
                    bytes,
                    new PageQuery(
                            query.fromOffset(), query.topicId(), Math.max(0, missing), 0, query.allowsTruncated()));
            return page.nextOffset().isPresent()
                    ? page
                    : new KeyPage(
                            Stream.concat(page.records().stream(), own.stream()).toList(),
                            OptionalLong.empty(),
                            end,
                            page.topicId());
        }

        /** A side effect, which may be repeated. It follows the output of earlier records. */
        @Override
        public RecordMetadata erase(String topic, byte[] bytes) {
            var key = KeyReads.Key.of(topic, bytes);
            if (!out.sendsOf(key, core).isEmpty()) {
                throw erasureInTransaction();
            }
            awaitStaged(key);
            return plain.erase(topic, bytes);
        }

        @Override
        public ErasureStatus describeErasure(TopicPartition partition, long offset) {
            return plain.describeErasure(partition, offset);
        }

        @Override
        public @Nullable UUID topicId(String topic) {
            return plain.topicId(topic);
        }

        @Override
        public RecordMetadata append(String topic, byte[] bytes, Expected expected, List<KeyEntry<byte[]>> entries) {
            var key = KeyReads.Key.of(topic, bytes);
            Expected basis = basis(key);
            TopicPartition partition = partitionOf(key);
            // Concurrent appends of one call must not both find the same version.
            synchronized (reads) {
                KeyVersion version = versionFor(key, expected, basis);
                if (!version.matches(expected)) {
                    throw version.conflict(expected);
                }
                // A read notes a tombstone as "absent", which any later tombstone would match too.
                if (expected.lastOffset().isPresent() && version.offset() < PROVISIONAL_OFFSET) {
                    reads.narrow(key, Expected.version(version.offset() + "@" + version.topicId()));
                }
                int index = -1;
                for (KeyEntry<byte[]> entry : entries) {
                    index = out.add(sendOf(partition, bytes, entry));
                }
                return new RecordMetadata(
                        partition, PROVISIONAL_OFFSET + index, entries.getLast().timestamp());
            }
        }

        /** Only the leader knows the offset of a tombstone, and whether a conflict is due to an outdated read. */
        private KeyVersion versionFor(KeyReads.Key key, Expected expected, Expected basis) {
            var own = held(key);
            UUID id = Objects.requireNonNull(topicId(key.topic()));
            if (!own.isEmpty()) {
                return new KeyVersion(
                        partitionOf(key),
                        id,
                        own.getLast().offset(),
                        own.getLast().value() == null,
                        false);
            }
            if (basis.lastOffset().isPresent() && basis.lastOffset().equals(expected.lastOffset())) {
                return new KeyVersion(partitionOf(key), id, basis.lastOffset().getAsLong(), false, false);
            }
            KeyVersion current = plain.versionFor(key.topic(), key.bytes().array(), expected, Long.MAX_VALUE);
            if (!current.matches(basis)) {
                throw outdated();
            }
            return current;
        }

        private Send<byte[], byte[]> sendOf(TopicPartition partition, byte[] key, KeyEntry<byte[]> entry) {
            String topic = partition.topic();
            // The key may move before the output is sent.
            int index = ProducerRecord.ANY_PARTITION;
            var raw = new RawRecord(key, entry.value(), entry.headers(), entry.timestamp());
            return new Send<>(
                    null,
                    new ProducerRecord<>(topic, index, key, entry.value(), entry.headers(), entry.timestamp()),
                    new SerializedRecord(core, topic, index, raw, OutputTransaction.SETTINGS, null));
        }
    }
}
