package io.thalweg.client.testing;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.internal.runtime.listen.QueueRules;
import io.thalweg.client.internal.runtime.port.LockedRecord;
import io.thalweg.client.internal.runtime.port.QueueAck.Outcome;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** A share group in memory. It follows the rules of the brokers, but its locks never expire. Thread-safe. */
final class FakeQueue {
    private final FakeTopics topics;
    private final String group;
    private final QueueRules rules;
    private final Map<TopicPartition, Progress> partitions = new HashMap<>();

    /** The read position of a partition, and the unfinished records below it. */
    private static final class Progress {
        final NavigableMap<Long, Entry> unfinished = new TreeMap<>();
        long position;
    }

    private static final class Entry {
        final ConsumerRecord<byte[], byte[]> record;
        long dueMillis;
        int deliveries;
        boolean locked;

        Entry(ConsumerRecord<byte[], byte[]> record, long dueMillis) {
            this.record = record;
            this.dueMillis = dueMillis;
        }
    }

    FakeQueue(FakeTopics topics, String group, QueueRules rules) {
        this.topics = topics;
        this.group = group;
        this.rules = rules;
    }

    QueueRules rules() {
        return rules;
    }

    boolean isMissing(String topic) {
        return topics.existingLogs(Set.of(topic)).isEmpty();
    }

    /** Gives the group its start in the partitions of these topics that it has not read. */
    synchronized void start(Set<String> names) {
        topics.existingLogs(names).forEach(this::progressOf);
    }

    private Progress progressOf(FakeLog log) {
        return partitions.computeIfAbsent(log.partition(), first -> {
            Progress progress = new Progress();
            progress.position = rules.startsAtLatest() ? log.readableEnd(Isolation.READ_COMMITTED) : 0;
            return progress;
        });
    }

    /** Locks records that are due and not locked, and whose key has no earlier unfinished record. */
    synchronized List<LockedRecord> receive(Set<String> names, int maxRecords) {
        List<LockedRecord> received = new ArrayList<>();
        for (FakeLog log : topics.existingLogs(names)) {
            Set<ByteBuffer> keys = new HashSet<>();
            for (Entry entry : read(log).unfinished.values()) {
                if (received.size() == maxRecords) {
                    return received;
                }
                byte[] key = entry.record.key();
                boolean first = !rules.orderedByKey() || key == null || keys.add(ByteBuffer.wrap(key));
                if (first && !entry.locked && entry.dueMillis <= topics.clock().millis()) {
                    entry.locked = true;
                    entry.deliveries++;
                    received.add(new LockedRecord(
                            entry.record, entry.deliveries, false, ByteBuffer.allocate(0), Integer.MAX_VALUE));
                }
            }
        }
        return received;
    }

    private Progress read(FakeLog log) {
        Progress progress = progressOf(log);
        RecordOrigin origin = new RecordOrigin(log.partition(), -1, -1);
        ConsumerRecord<byte[], byte[]> next;
        while ((next = log.next(progress.position, Isolation.READ_COMMITTED)) != null) {
            var record = new ConsumerRecord<>(
                    origin, next.offset(), next.timestamp(), next.key(), next.value(), next.headers());
            progress.unfinished.put(
                    next.offset(), new Entry(record, rules.scheduled() ? next.timestamp() : Long.MIN_VALUE));
            progress.position = next.offset() + 1;
        }
        return progress;
    }

    /** Applies the final outcome of a delivery. Returns true if the record has become a dead letter. */
    synchronized boolean finish(LockedRecord delivery, Outcome outcome, String message) {
        Progress progress =
                Objects.requireNonNull(partitions.get(delivery.record().topicPartition()));
        Entry entry =
                Objects.requireNonNull(progress.unfinished.get(delivery.record().offset()));
        entry.locked = false;
        if (outcome == Outcome.UNLOCK) {
            entry.deliveries--;
            return false;
        } else if (outcome == Outcome.RELEASE && !rules.isLastDelivery(entry.deliveries)) {
            Duration delay = Retry.forever(rules.backoff())
                    .maxDelay(rules.maxBackoff())
                    .delayAfter(entry.deliveries, new IllegalStateException(message))
                    .orElseThrow();
            entry.dueMillis = topics.clock().millis() + delay.toMillis();
            return false;
        }
        progress.unfinished.remove(entry.record.offset());
        String topic = rules.deadLetterTopic();
        if (outcome == Outcome.ACCEPT || topic == null) {
            return false;
        }
        store(topic, entry, outcome == Outcome.REJECT ? DeadLetter.REJECTED : DeadLetter.DELIVERY_LIMIT, message);
        return true;
    }

    /** A broker knows only the message of a failure. */
    private void store(String topic, Entry entry, String reason, String message) {
        ProducerRecord<byte[], byte[]> letter = DeadLetter.write(
                topic, entry.record, group, reason, entry.deliveries, new IllegalStateException(message));
        Headers headers = letter.headers();
        for (String name : List.of("thalweg.dead.exception", "thalweg.dead.trace")) {
            headers = headers.without(name).with(name, "");
        }
        try (var producer = topics.producer(Serdes.bytes(), Serdes.bytes())) {
            producer.sendAndWait(letter.headers(headers));
        }
    }
}
