package io.thalweg.broker.share;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.share.coordinator.ShardLimits;
import io.thalweg.broker.share.coordinator.ShareDecision;
import io.thalweg.broker.share.coordinator.ShareShard;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A {@link SharePartition} with a real shard behind it, the shard's rows, and two clocks that a test moves. */
final class DrivenPartition {
    static final ShareKey KEY = new ShareKey(new GroupId("jobs"), new PartitionId(new TopicId(new UUID(0, 1)), 0));
    static final String ORDERED = "order=key";
    static final String SCHEDULED = "schedule=timestamp";
    static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name=dead";
    static final int LOCK_MILLIS = 30_000;

    /** A delivered record. */
    record Job(long offset, LockClaim.Delivery claim) {}

    SharePartition partition;
    long monotonicMillis = -5_000;
    long wallMillis = 1_800_000_000_000L;

    private final ShareShard shard = new ShareShard(ShardLimits.DEFAULT, id -> false, 1, 0);
    private final Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    private final NavigableMap<Long, DueRecord> log = new TreeMap<>();
    private final PartitionLimits limits;

    /** @param settings as {@code name=value}, on top of the native defaults */
    DrivenPartition(String... settings) {
        this(PartitionLimits.DEFAULT, settings);
    }

    DrivenPartition(PartitionLimits limits, String... settings) {
        this.limits = limits;
        commit(shard.create(KEY.group(), ShareSettingCatalogue.nativeSettings(parse(settings)), 0));
        partition = new SharePartition(KEY, takeOver(), 0, now(), limits);
        store();
    }

    private static Map<String, String> parse(String... settings) {
        Map<String, String> parsed = new HashMap<>();
        for (String setting : settings) {
            int equals = setting.indexOf('=');
            parsed.put(setting.substring(0, equals), setting.substring(equals + 1));
        }
        return parsed;
    }

    private <T> T commit(ShareDecision<T> decision) {
        for (Row row : decision.rows()) {
            rows.compute(row.key(), (key, old) -> row.value());
        }
        return decision.result();
    }

    ShareTime now() {
        return new ShareTime(monotonicMillis, wallMillis);
    }

    void pass(long millis) {
        monotonicMillis += millis;
        wallMillis += millis;
        partition.advance(now());
    }

    ShareState takeOver() {
        return commit(shard.takeOver(KEY, 1));
    }

    /** Replaces the owner. What it has not stored is lost. */
    void failOver() {
        monotonicMillis += 777_777;
        partition = new SharePartition(KEY, takeOver(), 0, now(), limits);
    }

    void alter(String... settings) {
        commit(shard.alter(KEY.group(), Map.of(), parse(settings), Set.of(), false, 0));
        store();
    }

    ShareWrite writeOnce() {
        ShareWrite write = partition.nextWrite();
        ShareWriteResult result = commit(shard.write(List.of(write))).get(0);
        partition.writeStored((ShareWriteResult.Stored) result);
        return write;
    }

    /** Stores all changes, and returns the writes. */
    List<ShareWrite> store() {
        long ticket = partition.requestWrite();
        List<ShareWrite> writes = new ArrayList<>();
        while (!partition.isStored(ticket)) {
            writes.add(writeOnce());
        }
        return writes;
    }

    int rowCount() {
        return rows.size();
    }

    long rowBytes() {
        return rows.entrySet().stream()
                .mapToLong(row -> (long) row.getKey().length + row.getValue().length)
                .sum();
    }

    void addPlain(int count) {
        partition.addRange(partition.readPosition(), partition.readPosition() + count - 1, wallMillis);
    }

    /** Adds a record for each key; 0 stands for no key. */
    void addKeys(long... keys) {
        for (long key : keys) {
            addDueIn(key, 0);
        }
    }

    void addDueIn(long key, long millis) {
        log.put(partition.readPosition(), new DueRecord(partition.readPosition(), key, wallMillis + millis, millis));
        partition.addRecord(partition.readPosition(), key, wallMillis + millis, wallMillis, Long.MAX_VALUE, now());
    }

    /** Indexes the deferred records and promotes those that are due, as a leader does. */
    void promote(int wanted) {
        partition.promote(wanted, now());
        OptionalLong from = partition.schedule().offsetToIndex(wanted, now());
        while (from.isPresent()) {
            partition
                    .schedule()
                    .index(
                            from.getAsLong(),
                            partition.readPosition(),
                            List.copyOf(log.tailMap(from.getAsLong()).values()));
            partition.promote(wanted, now());
            from = partition.schedule().offsetToIndex(wanted, now());
        }
    }

    List<Job> receive(int maxRecords) {
        return receive(null, maxRecords);
    }

    List<Job> receive(@Nullable String member, int maxRecords) {
        promote(maxRecords);
        LockGrant grant = partition.acquire(partition.peek(maxRecords, now()), member, 0, now());
        if (!partition.isStored(grant.ticket())) {
            store();
        }
        List<Job> jobs = new ArrayList<>();
        for (LockGrant.Locked range : partition.deliver(grant, now())) {
            var claim = new LockClaim.Delivery(partition.stateEpoch(), partition.ownerEpoch(), range.deliveryCount());
            for (long offset = range.first(); offset <= range.last(); offset++) {
                jobs.add(new Job(offset, claim));
            }
        }
        return jobs;
    }

    /** Receives all that is available, and returns the offsets. */
    List<Long> offsets() {
        return receive(Integer.MAX_VALUE).stream().map(Job::offset).toList();
    }

    Job receiveOne() {
        return receive(1).get(0);
    }

    AckResult ack(Job job, ShareOutcome outcome) {
        return ack(job.offset(), job.offset(), job.claim(), outcome);
    }

    AckResult ack(long first, long last, LockClaim claim, ShareOutcome outcome) {
        return ack(new Acknowledgement(first, last, claim, outcome, OptionalInt.empty(), ""));
    }

    AckResult ack(Job job, ShareOutcome outcome, int delayMillis) {
        return ack(
                new Acknowledgement(job.offset(), job.offset(), job.claim(), outcome, OptionalInt.of(delayMillis), ""));
    }

    AckResult ack(Acknowledgement acknowledgement) {
        return partition.acknowledge(List.of(acknowledgement), now()).results().get(0);
    }

    List<DyingRecord> dying() {
        store();
        return partition.takeDying(100, now());
    }

    ShareFigures figures() {
        return partition.figures(0, OptionalLong.empty(), now());
    }
}
