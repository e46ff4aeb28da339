package io.thalweg.broker.compaction;

import static io.thalweg.broker.compaction.ModelReplica.SEED;

import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.log.UnfinishedJobs;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.ControlRecords;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.record.RecordWalk;
import io.thalweg.metadata.model.CompactionConfig;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Three replicas with the least of replication between them, a clock, and a cleaner on the leader. */
final class ModelPartition {

    /** A record as a reader sees it. */
    record Read(long offset, @Nullable String key, @Nullable String value, long createMillis, long appendMillis) {}

    final List<ModelReplica> replicas = List.of(new ModelReplica(), new ModelReplica(), new ModelReplica());
    ModelReplica leader = replicas.get(0);
    long epoch = 1;
    long nowMillis = 1_000_000;
    CompactionConfig config = CompactionConfig.DEFAULT;
    CleanerSettings settings = new CleanerSettings(1, 1 << 20, 1 << 10, 0, 0);
    long room = Long.MAX_VALUE;
    long tombstonesFrom = Long.MAX_VALUE;
    long unreadFrom = Long.MAX_VALUE;
    long absorbedTo = Long.MAX_VALUE;

    /** What cleanings have read. */
    long readBytes;

    /** Runs between the steps of a cleaning. */
    Runnable meanwhile = () -> {};

    /** Hears of each batch that gets committed. */
    Consumer<RecordBatch> onCommitted = batch -> {};

    private Backlog backlog = new Backlog();
    private long committed;

    ModelPartition() {
        append(ControlRecords.epochStart(SEED, new ControlRecords.EpochStart(1, 1), 0));
        commit();
    }

    /** To the leader only. */
    long append(RecordBatch batch) {
        batch.stamp(leader.end, epoch, nowMillis);
        leader.append(batch);
        return batch.baseOffset();
    }

    /** The follower gets all batches, and the positions that travel with them. */
    void send(ModelReplica follower) {
        if (follower.end < leader.start) {
            follower.reset(leader.start, epochAtStart());
        }
        while (follower.end < leader.end) {
            follower.learn(leader.start, leader.highWatermark);
            follower.append(leader.batchAt(follower.end));
        }
        follower.learn(leader.start, leader.highWatermark);
    }

    long epochAtStart() {
        return leader.start == leader.end ? epoch : leader.batchAt(leader.start).leaderEpoch();
    }

    /** Commits all. The followers hear of that only with the next data. */
    void commit() {
        replicas.forEach(this::send);
        while (committed < leader.end) {
            RecordBatch batch = leader.batchAt(committed);
            committed = batch.nextOffset();
            onCommitted.accept(batch);
        }
        leader.learn(0, leader.end);
    }

    /** Begins an epoch, whose first batch is not committed yet. */
    void elect(ModelReplica next) {
        leader = next;
        replicas.stream().filter(replica -> replica.end > next.end).forEach(replica -> replica.truncate(next.end));
        epoch++;
        backlog = new Backlog();
        append(ControlRecords.epochStart(SEED, new ControlRecords.EpochStart(1, 1), 0));
    }

    void trim(long offset) {
        append(CompactionRecords.trim(SEED, offset));
        commit();
    }

    RetentionWish wish(RetentionLimits limits) {
        return RetentionWish.of(log(), limits, true);
    }

    /** As the partition's loop does. */
    void retain(RetentionWish wish) {
        LogLayout now = log().layout();
        if (wish.isEmpty() || !wish.fits(now) || leader.tracker.isClosing()) {
            return;
        }
        if (wish.dropsParts()) {
            append(wish.closing(SEED, now));
            commit();
        } else if (now.isInCleanSection(wish.logStart() - 1)) {
            trim(wish.logStart());
        } else {
            leader.learn(wish.logStart(), 0);
        }
    }

    /** Lets the leader's store drop what nobody needs. */
    void release() {
        leader.learn(log().neededFrom(), 0);
    }

    LogicalLog log() {
        return leader.log(false);
    }

    CleaningRules rules() {
        return new CleaningRules(
                config, settings, nowMillis, nowMillis + 3_600_000, tombstonesFrom, unreadFrom, absorbedTo);
    }

    Backlog.Finding look() {
        return look(false);
    }

    Backlog.Finding look(boolean catchingUp) {
        return backlog.look(log(), rules(), catchingUp, false);
    }

    /** As for a mirror that asks for a cleaning. */
    Backlog.Finding lookOnRequest() {
        return backlog.look(log(), rules(), false, true);
    }

    /** @throws CleaningAborted if the leader changes meanwhile */
    Cleaning.Result clean() {
        return new Cleaning(new Leading(), SEED, rules(), nowMillis).run(look().copyBytes());
    }

    /** Returns the absorbed offsets. */
    Map<Integer, Long> absorb(Heirs heirs) {
        var cleaning = new Cleaning(new Leading(), SEED, rules(), nowMillis, heirs);
        cleaning.run(look().copyBytes());
        return cleaning.absorbed();
    }

    void clean(ScheduledBatches batches, UnfinishedJobs jobs) {
        new JobCleaning(new Leading(), SEED, batches, jobs, false).run(settings.partBytes());
    }

    void erase(ScheduledBatches batches, UnfinishedJobs jobs) {
        new JobCleaning(new Leading(), SEED, batches, jobs, true).run(settings.partBytes());
    }

    long eraseKeys() {
        return new ErasureCleaning(new Leading(), SEED, settings, nowMillis).run();
    }

    long withoutErasedRecordsBelow() {
        return ErasedKeys.withoutRecordsBelow(new Leading(), settings, nowMillis);
    }

    List<Read> readAll() {
        return read(log(), log().layout().logStart(), 1 << 20);
    }

    /** What a consumer gets from an offset on. */
    static List<Read> read(LogicalLog log, long from, int maxBytes) {
        List<Read> records = new ArrayList<>();
        long offset = from;
        while (offset < log.layout().highWatermark()) {
            LogSlice slice = log.read(offset, maxBytes, ByteBuffer::allocate);
            if (slice.nextOffset() <= offset || slice.nextOffset() == slice.baseOffset()) {
                throw new AssertionError("a reader is stuck at " + offset + " of " + log.layout());
            }
            for (RecordBatch batch : RecordBatches.of(slice.batches())) {
                if (CompactionRecords.isWithheld(batch) || !batch.crcMatches(SEED)) {
                    throw new AssertionError("a reader gets " + batch);
                }
                recordsOf(batch).stream().filter(each -> each.offset() >= from).forEach(records::add);
            }
            offset = slice.nextOffset();
        }
        return records;
    }

    /** None of a control batch, or of one that cannot be unpacked. */
    static List<Read> recordsOf(RecordBatch batch) {
        List<Read> records = new ArrayList<>();
        if (batch.isControl() || !BatchFilter.isReadable(batch)) {
            return records;
        }
        try (RecordWalk walk = RecordWalk.of(batch)) {
            while (walk.next()) {
                records.add(new Read(
                        walk.offset(),
                        text(walk.key()),
                        text(walk.value()),
                        walk.createTimeMillis(),
                        batch.appendTimeMillis()));
            }
        }
        return records;
    }

    private static @Nullable String text(@Nullable ByteBuffer bytes) {
        return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes).toString();
    }

    private final class Leading implements Cleaning.Leader {
        private final long began = epoch;
        private final List<Long> offsets = new ArrayList<>();

        private void step() {
            meanwhile.run();
            if (epoch != began) {
                throw new CleaningAborted("another leads");
            }
        }

        @Override
        public LogicalLog log() {
            return ModelPartition.this.log();
        }

        @Override
        public void pace(int bytes) {
            readBytes += bytes;
            step();
        }

        @Override
        public long room() {
            return room;
        }

        @Override
        public long latestMillis() {
            return nowMillis;
        }

        @Override
        public void append(RecordBatch part) {
            offsets.add(ModelPartition.this.append(part));
            step();
        }

        @Override
        public List<Long> committedParts() {
            commit();
            return offsets;
        }

        @Override
        public void close(@Nullable CleanSection cleanSection, LongFunction<RecordBatch> closing) {
            CleanSection now = log().layout().cleanSection();
            if (now != null && !now.equals(cleanSection)) {
                throw new CleaningAborted("there is a newer clean section");
            }
            ModelPartition.this.append(closing.apply(log().layout().logStart()));
            step();
            commit();
            step();
            release();
        }
    }
}
