package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.CopyFailures;
import io.thalweg.cli.copy.Losses;
import io.thalweg.cli.copy.TargetLog;
import io.thalweg.cli.copy.TombstoneRule;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.mirror.kafka.KafkaCluster.Bounds;
import io.thalweg.cli.mirror.kafka.KafkaReader.Chunk;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Copies one Kafka partition. Every record gets its Kafka offset, and every other offset becomes a gap; where that is
 * impossible, the copy stops. For one thread at a time.
 *
 * <p><b>Resuming.</b> The mirror reads again from the last copied record, and compares that record with the copy. A
 * difference, or a record where the copy has a gap, shows that Kafka was truncated. While the mirror runs, the consumer
 * detects truncation by leader epochs. A truncation goes unnoticed only if the mirror was down, and Kafka has since
 * compacted or deleted that record or has the same one there. Batch boundaries differ between attempts, so after a
 * mismatch the batches are built again.
 *
 * <p><b>Topic ids.</b> Kafka's clients address topics by name. After each read of records or offsets, and before it
 * writes them, the mirror confirms that the topic still has its id. Before Kafka 2.8, topics have no id, and only the
 * comparison above detects a recreated topic.
 *
 * <p><b>Missed tombstones.</b> The {@link TombstoneRule} applies, but a hole may also be a transaction marker. When the
 * mirror finds a hole after the window, it counts Kafka's records in the copied range. If Kafka still has all of them,
 * no key of the copy was deleted, and the sync time restarts.
 */
final class KafkaLog {

    private static final long NONE = -1;

    /** Counts the committed records that Kafka has in a range of offsets. */
    interface Counter {
        long count(LogName log, long from, long to);
    }

    /**
     * What all logs of a mirror share.
     *
     * @param codec for topics whose {@code compression.type} names none
     */
    record Rules(Losses losses, String codec, Counter counter, LongSupplier wallMillis) {}

    private final LogName name;
    private final TargetLog target;
    private final Rules rules;
    private TopicShape topic;

    /** The offset of the next chunk. */
    private long position = NONE;

    /** The offset of the last copied record, until it has been compared with Kafka's. */
    private long unverified = NONE;

    private long truncatedAt = Long.MAX_VALUE;

    /** Kafka's end at {@link #markMillis}, until the copy has reached it. */
    private long mark = NONE;

    private long markMillis;

    KafkaLog(TopicShape topic, int partition, TargetLog target, Rules rules) {
        this.topic = topic;
        this.name = topic.log(partition);
        this.target = target;
        this.rules = rules;
        if (target.checkpoint().recordsEnd() == 0 && target.checkpoint().syncedMillis() == 0) {
            target.syncedAt(rules.wallMillis().getAsLong());
        }
    }

    LogName name() {
        return name;
    }

    TargetLog target() {
        return target;
    }

    /** The settings of the topic have changed. */
    void alter(TopicShape altered) {
        topic = altered;
    }

    /** The number of offsets below this end that are still to be copied or verified. */
    long remaining(long end) {
        long unread = Math.max(0, end - (position == NONE ? target.checkpoint().done() : position));
        return position == NONE || unverified != NONE ? Math.max(1, unread) : unread;
    }

    /** Kafka's consumer reported that the partition was truncated at this offset. */
    void truncated(long offset) {
        truncatedAt = Math.min(truncatedAt, offset);
    }

    /**
     * Finds the end of the copy, and returns the offset from which to read. That is the last copied record, which shows
     * whether Kafka still has the same log. The offsets of the gaps after it are read again too.
     *
     * @param kafka read after the last write of this mirror
     */
    long locate(Bounds kafka) {
        position = NONE;
        target.catchUp();
        Checkpoint reached = target.checkpoint();
        if (truncatedAt < reached.recordsEnd()) {
            throw CopyFailures.otherKafkaHistory(name, "its log diverges at offset " + truncatedAt);
        }
        if (kafka.end() < reached.targetEnd()) {
            throw reached.recordsEnd() == 0 && reached.done() == 0
                    ? CopyFailures.kafkaOffsetTaken(name, kafka.end())
                    : CopyFailures.otherKafkaHistory(
                            name, "it ends at " + kafka.end() + ", and the copy at " + reached.targetEnd());
        }
        if (reached.recordsEnd() > 0 && kafka.start() > reached.targetEnd()) {
            rules.losses().lost(name, reached.targetEnd(), kafka.start());
        }
        truncatedAt = Long.MAX_VALUE;
        copy(List.of(), kafka.start());
        if (target.checkpoint().recordsEnd() == 0 && target.checkpoint().targetEnd() == kafka.start()) {
            target.startAt(kafka.start());
        }
        long last = target.checkpoint().recordsEnd() - 1;
        long start = Math.max(kafka.start(), target.logStart());
        unverified = last >= start ? last : NONE;
        position = Math.max(start, last);
        copy(List.of(), position);
        return position;
    }

    /** Kafka's log had this end at that time. */
    void mark(long end, long millis) {
        if (mark == NONE) {
            mark = end;
            markMillis = millis;
        }
        passMark();
    }

    private void passMark() {
        if (mark != NONE && position >= mark) {
            if (topic.isCompacted()) {
                target.syncedAt(Math.max(markMillis, target.checkpoint().syncedMillis()));
            }
            mark = NONE;
        }
    }

    /** Copies the next chunk, and returns the number of new records. After a failure, {@link #locate} must follow. */
    long write(Chunk chunk) {
        if (unverified != NONE && chunk.next() > unverified) {
            verify(chunk);
            unverified = NONE;
        }
        if (topic.isCompacted()) {
            checkTombstones(chunk);
        }
        long copied = copy(chunk.records(), chunk.next());
        position = chunk.next();
        passMark();
        return copied;
    }

    private void verify(Chunk chunk) {
        Optional<ConsumerRecord<byte[], byte[]>> original =
                chunk.records().stream().findFirst().filter(record -> record.offset() == unverified);
        if (original.isEmpty()) {
            if (!topic.isCompacted()) {
                throw CopyFailures.otherKafkaHistory(name, "it has no record at offset " + unverified);
            }
            return;
        }
        // Empty if the target's retention has just deleted the batch.
        Optional<StoredBatch> copy =
                target.readKept(unverified).stream().findFirst().filter(batch -> batch.offset() <= unverified);
        if (copy.isPresent() && !KafkaBatches.endsWith(copy.get(), original.get())) {
            throw CopyFailures.otherKafkaHistory(name, "it has a different record at offset " + unverified);
        }
    }

    private void checkTombstones(Chunk chunk) {
        Checkpoint reached = target.checkpoint();
        long now = rules.wallMillis().getAsLong();
        if (reached.recordsEnd() == 0) {
            target.syncedAt(now);
            return;
        }
        long from = Math.max(position, reached.targetEnd());
        long records = chunk.records().stream()
                .filter(record -> record.offset() >= from)
                .count();
        if (records >= chunk.next() - from
                || !TombstoneRule.mayHaveExpired(reached.syncedMillis(), now, topic.deleteRetentionMillis())) {
            return;
        }
        long start = target.logStart();
        if (!kafkaHasEveryCopiedRecord(start, reached.recordsEnd())) {
            rules.losses().missedTombstones(name, Instant.ofEpochMilli(reached.syncedMillis()));
        }
        target.syncedAt(now);
    }

    private boolean kafkaHasEveryCopiedRecord(long start, long end) {
        long copied = 0;
        long first = end;
        long at = start;
        while (at < end) {
            List<StoredBatch> batches = target.readKept(at);
            for (StoredBatch batch : batches) {
                // A batch with the log start inside is left out on both sides.
                if (!batch.control() && batch.offset() >= start && batch.offset() < end) {
                    first = Math.min(first, batch.offset());
                    copied += batch.records();
                }
            }
            at = batches.isEmpty() ? end : batches.get(batches.size() - 1).nextOffset();
        }
        return copied == 0 || rules.counter().count(name, first, end) == copied;
    }

    private long copy(List<ConsumerRecord<byte[], byte[]>> records, long end) {
        var packer = new KafkaBatches(name, codec(), topic.isCompacted());
        long before = target.checkpoint().recordsEnd();
        long now = rules.wallMillis().getAsLong();
        List<Long> skipped = new ArrayList<>();
        List<StoredBatch> batches;
        do {
            Checkpoint reached = target.checkpoint();
            batches = packer.pack(
                    records.stream()
                            .filter(record -> record.offset() >= reached.recordsEnd())
                            .toList(),
                    now,
                    offset -> {
                        rules.losses().tooLarge(name, offset);
                        skipped.add(offset);
                    });
            if (!batches.isEmpty() && batches.get(0).offset() < reached.targetEnd()) {
                throw CopyFailures.kafkaOffsetTaken(name, batches.get(0).offset());
            }
        } while (!target.extend(batches, end, now));
        return records.stream()
                .filter(record -> record.offset() >= before && !skipped.contains(record.offset()))
                .count();
    }

    private String codec() {
        String setting = topic.config().getOrDefault("compression.type", "producer");
        return switch (setting) {
            case "gzip", "snappy", "lz4", "zstd" -> setting;
            case "uncompressed" -> "none";
            default -> rules.codec();
        };
    }
}
