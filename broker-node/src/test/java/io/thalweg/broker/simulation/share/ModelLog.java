package io.thalweg.broker.simulation.share;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.metadata.model.TopicId;
import java.util.Collection;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/** The committed records of a partition. The gaps between batches stand for markers and aborted records. */
final class ModelLog {
    static final int NO_KEY = -1;
    static final int LEADER_EPOCH = 1;

    /** Records with this delay stay scheduled until the end of the run. */
    static final long DISTANT_MILLIS = 3_600_000;

    private static final BatchSeed SEED = new BatchSeed(1, 2, 0);

    /** What workers do with a record while there are faults. */
    enum Kind {
        ORDINARY,
        ALWAYS_RELEASED,
        KILLS_WORKER,
        REJECTED
    }

    /** A record. */
    record Job(long offset, int key, Kind kind, long appendMillis, long timestampMillis) {
        boolean isDueAfter(long retentionMillis) {
            return timestampMillis - appendMillis > retentionMillis;
        }
    }

    private final World world;
    private final SimClock clock;
    private final TopicId topic;
    private final int keys;
    private final int maxGap;
    private final double scheduledRate;
    private final double distantRate;
    private final NavigableMap<Long, Job> jobs = new TreeMap<>();
    private final NavigableMap<Long, RecordBatch> batchesByLastOffset = new TreeMap<>();
    private final Set<Job> compacted = new HashSet<>();
    private long start;
    private long end;

    ModelLog(World world, TopicId topic) {
        this.topic = topic;
        this.world = world;
        clock = world.clock;
        keys = 1 + clock.pick(12);
        maxGap = clock.chance(0.5) ? 300 : 6_000;
        scheduledRate = clock.chance(0.7) ? 0.15 : 0.7;
        distantRate = clock.chance(0.5) ? 0 : 0.3;
    }

    long start() {
        return start;
    }

    long end() {
        return end;
    }

    Job job(long offset) {
        return Objects.requireNonNull(jobs.get(offset), "no record has this offset");
    }

    /** Includes the records that were removed. */
    Collection<Job> jobsFrom(long offset) {
        return jobs.tailMap(offset).values();
    }

    boolean isRemoved(Job job) {
        return job.offset() < start || compacted.contains(job);
    }

    Collection<RecordBatch> batchesFrom(long offset) {
        return batchesByLastOffset.tailMap(offset).values();
    }

    void append() {
        if (clock.chance(0.3)) {
            put(CopiedBatches.gap(end, end + clock.between(1, maxGap), SEED), end);
        }
        long now = world.wallMillis();
        var batch = new BatchBuilder(SEED);
        for (int left = 1 + clock.pick(clock.chance(0.1) ? 16 : 4); left > 0; left--) {
            int key = clock.chance(0.1) ? NO_KEY : clock.pick(keys);
            Kind kind = clock.chance(0.9) ? Kind.ORDINARY : Kind.values()[clock.pick(Kind.values().length)];
            long delay = clock.between(0, 5_000) + (clock.chance(distantRate) ? DISTANT_MILLIS : 0);
            var job = new Job(
                    end + batch.recordCount(), key, kind, now, now + (clock.chance(scheduledRate) ? delay : -5));
            clock.note("log: %s", job);
            jobs.put(job.offset(), job);
            batch.add(PlainRecord.of(
                    key == NO_KEY ? null : new byte[] {(byte) key}, topic.toBytes(), job.timestampMillis()));
        }
        put(batch.build(), end);
    }

    private void put(RecordBatch batch, long offset) {
        batch.stamp(offset, LEADER_EPOCH, world.wallMillis());
        batchesByLastOffset.put(batch.lastOffset(), batch);
        end = Math.max(end, batch.nextOffset());
    }

    void trim() {
        trimTo(clock.between(start, end));
    }

    void trimTo(long offset) {
        start = Math.max(start, offset);
        clock.note("log: starts at %d", start);
    }

    void compactOneBatch() {
        batchesFrom(clock.between(start, end)).stream().findFirst().ifPresent(batch -> {
            compacted.addAll(jobs.subMap(batch.baseOffset(), batch.nextOffset()).values());
            put(CopiedBatches.gap(batch.baseOffset(), batch.nextOffset(), SEED), batch.baseOffset());
            clock.note("log: compacted %d to %d", batch.baseOffset(), batch.lastOffset());
        });
    }
}
