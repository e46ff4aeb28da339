package io.thalweg.broker.replication;

import io.thalweg.broker.producer.ProducerRow;
import io.thalweg.broker.producer.ProducerStore;
import io.thalweg.broker.producer.ProducerTable;
import io.thalweg.broker.record.EpochOffset;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.ReplicaAction;
import io.thalweg.broker.replication.action.ReplicaAction.ChangeLogs;
import io.thalweg.broker.replication.view.LogCondition;
import io.thalweg.broker.replication.view.LogHistory;
import io.thalweg.broker.replication.view.RecoveredLog;
import java.util.List;
import java.util.OptionalLong;

/**
 * The offsets of the replica's log and the state derived from the log: the epoch list, the chain hashes of the tail,
 * and the producer table. Every change also emits the corresponding store action, so memory and store agree after each
 * write.
 */
final class ReplicaLog {
    /** Minimum number of chain hashes to keep, about 2 KB. Those from the high watermark on are always kept. */
    private static final int TAIL_KEPT = 100;
    /** The last batch sets the next append time only if it is at most this far ahead of the clock. */
    private static final long FOLLOWED_MILLIS = 60 * 60 * 1_000L;
    /** Bounds what a restart reads of this log, and what damage found by that restart can truncate. */
    private static final long MAX_UNSTORED_BYTES = 1 << 20;

    private final LogHistory history;
    private final LogEnds ends;
    private final RecentBytes recent;
    private final EpochList epochs;
    private final ProducerTable producers;
    /** Chain hash by batch boundary: every one from the high watermark on, and some below. */
    private final LongPairs chains = new LongPairs();

    /** A machine crash may cost acknowledged records. Acknowledgements before a sync wait until the flag is durable. */
    private final DurableFlag unsyncedAcks;

    /** The log holds damaged bytes. Nobody is told before the flag is durable. */
    private final DurableFlag damaged;

    private final AdoptedEpoch adopted;

    private StoredPositions positions;
    /** The positions as the store was last asked to keep them. */
    private StoredPositions stored;
    /** Bytes of the batches that were appended, or recovered, since the positions were last stored. */
    private long unstoredBytes;
    /** The offset after the newest control batch, or a lower one if that batch is known to be stored or removed. */
    private long controlEnd;
    /** Chain hash of everything below the log end. */
    private long chain;

    private long lastAppendTimeMillis;
    private int lastAppendedCrc;
    private LogCondition condition;
    private boolean incomplete;

    /** @param recentBytes how many bytes below the log end {@link #bytesFrom} can count */
    ReplicaLog(RecoveredLog recovered, LogHistory history, ProducerStore rows, long recentBytes) {
        this.history = history;
        this.ends = new LogEnds(recovered.logEnd());
        this.recent = new RecentBytes(recentBytes, recovered.logEnd());
        this.epochs = new EpochList(recovered.epochs());
        this.unsyncedAcks = new DurableFlag(recovered.unsyncedAcks(), ReplicaAction.SetUnsyncedAcks::new);
        this.damaged = new DurableFlag(recovered.condition() == LogCondition.DAMAGED, ReplicaAction.SetDamaged::new);
        this.adopted = new AdoptedEpoch(recovered.adoptedEpoch());
        this.positions =
                new StoredPositions(recovered.logStart(), recovered.highWatermark(), recovered.watermarkEpoch());
        this.stored = positions;
        this.chain = recovered.chain();
        this.lastAppendTimeMillis = recovered.lastAppendTimeMillis();
        this.condition = recovered.condition();
        this.incomplete = recovered.incomplete();
        this.producers = new ProducerTable(rows, recovered.stored());
        producers.committed(highWatermark());
        if (logEnd() == logStart()) {
            stayBehindProducers(producers.newestAppendMillis());
        }
        scan(recovered.tail());
    }

    /**
     * Keeps append times from going back in an empty log: the producer rows have the times of its former batches. In
     * any other log the last batch decides, because a row may still hold the time of a clock that was far ahead.
     */
    private void stayBehindProducers(long newestAppendMillis) {
        lastAppendTimeMillis = Math.max(lastAppendTimeMillis, newestAppendMillis);
    }

    /** The same for an empty log whose former batches are in the tier. */
    void stayBehindTier(long appendMillis) {
        if (logEnd() == logStart()) {
            stayBehindProducers(appendMillis);
        }
    }

    /** Learns the tail above the high watermark: chains are computed forward, so the one at its start must be known. */
    private void scan(List<RecordBatch> tail) {
        long reached = highWatermark();
        OptionalLong known = tail.isEmpty() ? OptionalLong.of(chain) : chainBelowTail();
        if (known.isPresent()) {
            chains.put(reached, known.getAsLong());
        }
        for (RecordBatch batch : tail) {
            Invariant.check(batch.baseOffset() == reached, "the recovered tail is contiguous");
            reached = batch.nextOffset();
            track(batch);
            if (known.isPresent()) {
                known = OptionalLong.of(batch.chainAfter(known.getAsLong()));
                chains.put(reached, known.getAsLong());
            }
        }
        Invariant.check(reached == logEnd(), "the recovered tail ends at the log end");
        Invariant.check(known.isEmpty() || known.getAsLong() == chain, "the recovered chain is that of the tail");
        chains.put(reached, chain);
    }

    private OptionalLong chainBelowTail() {
        long start = highWatermark();
        if (start == 0) {
            return OptionalLong.of(0);
        }
        EpochOffset inForce = epochs.inForceAt(start);
        return inForce != null && inForce.firstOffset() == start
                ? OptionalLong.of(inForce.chain())
                : history.chainAt(start);
    }

    /** Appends a stamped batch whose base offset is the log end. */
    void append(RecordBatch batch, Outbox outbox) {
        Invariant.check(batch.baseOffset() == logEnd(), "a batch is appended at the log end");
        epochs.appended(batch.leaderEpoch(), batch.baseOffset(), chain);
        recent.appended(batch.baseOffset(), batch.length());
        chain = batch.chainAfter(chain);
        ends.appendedTo(batch.nextOffset());
        chains.put(batch.nextOffset(), chain);
        lastAppendTimeMillis = batch.appendTimeMillis();
        lastAppendedCrc = batch.crc();
        track(batch);
        outbox.add(new ReplicaAction.Append(batch, chain));
    }

    private void track(RecordBatch batch) {
        producers.appended(batch);
        unstoredBytes += batch.length();
        controlEnd = batch.isControl() ? batch.nextOffset() : controlEnd;
    }

    /** Cuts the log at a batch boundary at or above the high watermark, whose chain hash is known. */
    void truncate(long fromOffset, Outbox outbox) {
        Invariant.check(fromOffset >= highWatermark() && fromOffset <= logEnd(), "cuts stay above the high watermark");
        OptionalLong chainThere = recentChainAt(fromOffset);
        Invariant.check(chainThere.isPresent(), "a cut is at a batch boundary");
        cutTo(fromOffset, chainThere.getAsLong());
        chains.removeAbove(fromOffset);
        producers.truncated(fromOffset);
        outbox.add(new ReplicaAction.Truncate(fromOffset));
    }

    /**
     * Cuts the log at a batch boundary below the high watermark, which goes back with it, and takes the leader's
     * producers: a recovery declared what is cut lost. One write, all or nothing.
     */
    void rewind(long fromOffset, List<byte[]> producerRows, Outbox outbox) {
        Invariant.check(
                fromOffset >= logStart() && fromOffset <= highWatermark(), "a rewind goes below the high watermark");
        OptionalLong chainThere = chainAt(fromOffset);
        Invariant.check(chainThere.isPresent(), "a rewind is to a batch boundary");
        positions = new StoredPositions(logStart(), fromOffset, watermarkEpoch());
        stored = positions;
        cutTo(fromOffset, chainThere.getAsLong());
        chains.clear();
        chains.put(fromOffset, chain);
        outbox.add(new ReplicaAction.TruncateCommitted(logStart(), fromOffset, watermarkEpoch()));
        adopted.revoke(outbox);
        producers.replace(producerRows);
        storeProducers(outbox);
    }

    private void cutTo(long fromOffset, long chainThere) {
        chain = chainThere;
        controlEnd = Math.min(controlEnd, fromOffset);
        ends.cutTo(fromOffset);
        recent.endsAt(fromOffset);
        epochs.truncated(fromOffset);
        lastAppendedCrc = 0;
    }

    /**
     * Drops everything and begins at the leader's log start, with the leader's producers: one write, all or nothing.
     *
     * @param epoch leader epoch of who said so
     */
    void reset(long newStart, EpochOffset epochAtStart, long epoch, List<byte[]> producerRows, Outbox outbox) {
        stayBehindProducers(producers.replace(producerRows));
        resetKeepingProducers(newStart, epochAtStart, epoch, outbox);
    }

    private void resetKeepingProducers(long newStart, EpochOffset epochAtStart, long epoch, Outbox outbox) {
        EpochOffset only = new EpochOffset(epochAtStart.epoch(), newStart, epochAtStart.chain());
        restartAt(newStart, only.chain());
        positions = new StoredPositions(newStart, newStart, epoch);
        stored = new StoredPositions(newStart, newStart, only.epoch());
        epochs.reset(only);
        outbox.add(new ReplicaAction.ResetLog(newStart, only, producers.surviveReset()));
        if (unsyncedAcks.isSet()) {
            outbox.add(new ReplicaAction.SetUnsyncedAcks(true));
        }
        storeProducers(outbox);
    }

    /**
     * Removes all batches of a log that has no committed one, and records the epoch in force below its start. The
     * positions, the chain hash and the committed producer rows stay.
     */
    void truncateToStart(long epochBelowStart, Outbox outbox) {
        long start = logStart();
        boolean wasIncomplete = incomplete;
        long wasAdopted = adopted.epoch();
        long chainThere = recentChainAt(start).orElseThrow();
        stayBehindProducers(producers.newestAppendMillis());
        resetKeepingProducers(start, new EpochOffset(epochBelowStart, start, chainThere), watermarkEpoch(), outbox);
        incomplete(wasIncomplete, outbox);
        adopted.adopt(wasAdopted, outbox);
        persist(outbox);
    }

    /**
     * Drops everything and begins as a new log, also below the high watermark: nothing of it is needed, or can be used.
     */
    void forget(Outbox outbox) {
        restartAt(0, 0);
        producers.clear();
        positions = StoredPositions.NEW;
        stored = positions;
        epochs.clear();
        lastAppendTimeMillis = 0;
        unsyncedAcks.dropped();
        damaged.dropped();
        condition = LogCondition.WHOLE;
        outbox.add(new ReplicaAction.WipeLog());
    }

    /** The log has nothing any more, and begins at an offset. */
    private void restartAt(long offset, long chainThere) {
        chain = chainThere;
        controlEnd = 0;
        ends.restartAt(offset);
        recent.endsAt(offset);
        chains.clear();
        chains.put(offset, chainThere);
        adopted.dropped();
        lastAppendedCrc = 0;
        incomplete = false;
    }

    /**
     * Raises the high watermark; lower values are ignored. Returns whether it rose.
     *
     * @param epoch the leader epoch in which it is learned, or, if it is as high already, confirmed
     */
    boolean commit(long newHighWatermark, long epoch, Outbox outbox) {
        Invariant.check(newHighWatermark <= logEnd(), "the high watermark is at or below the log end");
        long from = highWatermark();
        if (newHighWatermark >= from) {
            positions = new StoredPositions(logStart(), newHighWatermark, Math.max(watermarkEpoch(), epoch));
        }
        if (newHighWatermark <= from) {
            return false;
        }
        producers.committed(newHighWatermark);
        forgetOldChains();
        outbox.add(new ReplicaAction.AdvanceHighWatermark(from, newHighWatermark));
        return true;
    }

    /** Raises the log start, at most to the high watermark. Returns whether it rose. */
    boolean startAt(long newStart) {
        long bounded = Math.min(newStart, highWatermark());
        if (bounded <= logStart()) {
            return false;
        }
        positions = new StoredPositions(bounded, highWatermark(), watermarkEpoch());
        epochs.startsAt(bounded);
        return true;
    }

    /**
     * Whether {@link #persist} must not wait for the timer. The epoch of the watermark decides whether a recovery
     * permits a truncation. Control batches change other derived state, which waits on the heap until it is stored.
     */
    boolean mustPersist() {
        return watermarkEpoch() != stored.watermarkEpoch()
                || controlEnd > stored.highWatermark()
                || unstoredBytes >= MAX_UNSTORED_BYTES
                || producers.exceedsShare(unstoredBytes);
    }

    /** Asks the store for the positions and the producer rows if they changed. */
    void persist(Outbox outbox) {
        if (!positions.equals(stored) || producers.hasDirtyRows()) {
            stored = positions;
            unstoredBytes = 0;
            storeProducers(outbox);
            outbox.add(new ReplicaAction.StorePositions(logStart(), highWatermark(), watermarkEpoch()));
        }
    }

    /** Removes batches above the log end from the producer table, in the write of this turn. */
    void dropProducersAhead(Outbox outbox) {
        producers.dropAbove(logEnd());
        storeProducers(outbox);
    }

    private void storeProducers(Outbox outbox) {
        for (ProducerRow row : producers.takeDirtyRows()) {
            outbox.add(new ReplicaAction.StoreProducer(row));
        }
    }

    /** Keeps the stored flag of damage. */
    void damaged(boolean value, Outbox outbox) {
        damaged.set(value, outbox);
    }

    /** Keeps the stored mark of a log that lacks its clean section. */
    void incomplete(boolean value, Outbox outbox) {
        if (incomplete != value) {
            incomplete = value;
            outbox.add(new ChangeLogs(value ? ChangeLogs.Step.MARK_INCOMPLETE : ChangeLogs.Step.MARK_COMPLETE));
        }
    }

    /** See {@link LogReplacement}. */
    boolean isIncomplete() {
        return incomplete;
    }

    /** What recovery found; whole again once the log was forgotten. */
    LogCondition condition() {
        return condition;
    }

    /** Whether a restart would know of the damage. */
    boolean damageIsDurable() {
        return damaged.isDurable();
    }

    /** Everything asked for so far is in the write with this number. */
    void written(long sequence) {
        ends.written(sequence);
        producers.written();
        unsyncedAcks.written(sequence);
        damaged.written(sequence);
        adopted.written(sequence);
    }

    /** Every write up to this number is durable. Returns whether an end rose or an adoption became durable. */
    boolean synced(long sequence) {
        long durableBefore = durableEnd();
        long announcedBefore = announcedEnd();
        ends.synced(sequence);
        unsyncedAcks.synced(sequence);
        damaged.synced(sequence);
        return adopted.synced(sequence) || durableEnd() > durableBefore || announcedEnd() > announcedBefore;
    }

    boolean awaitsSync() {
        return ends.awaitsSync();
    }

    /** Keeps the stored flag in step with the durability mode. */
    void unsyncedAcks(boolean value, Outbox outbox) {
        unsyncedAcks.set(value, outbox);
    }

    /**
     * The end that mode os may acknowledge: the written one, but only once a durable flag says that a machine crash may
     * cost such records; until then the durable one.
     */
    long announcedEnd() {
        return unsyncedAcks.isDurable() ? writtenEnd() : durableEnd();
    }

    boolean unsyncedAcks() {
        return unsyncedAcks.isSet();
    }

    /** Chain hash of everything below a batch boundary; empty if it is not known. */
    OptionalLong chainAt(long offset) {
        OptionalLong recent = recentChainAt(offset);
        if (recent.isPresent()) {
            return recent;
        }
        return offset < logEnd() ? history.chainAt(offset) : OptionalLong.empty();
    }

    /** The same, without asking the store. */
    OptionalLong recentChainAt(long offset) {
        int known = chains.find(offset);
        return known == LongPairs.NONE ? OptionalLong.empty() : OptionalLong.of(chains.value(known));
    }

    /** About how many bytes of batches there are from an offset on; {@link RecentBytes#UNKNOWN} if it is old. */
    long bytesFrom(long offset) {
        return offset >= logEnd() ? 0 : recent.from(offset);
    }

    private void forgetOldChains() {
        while (chains.size() > TAIL_KEPT && chains.firstKey() < highWatermark()) {
            chains.removeFirst();
        }
    }

    EpochList epochs() {
        return epochs;
    }

    AdoptedEpoch adopted() {
        return adopted;
    }

    /** The newest leader epoch whose leader this log has caught up with: the adopted one, or that of the last batch. */
    long reachedEpoch() {
        return Math.max(adopted.epoch(), epochs.lastEpoch());
    }

    ProducerTable producers() {
        return producers;
    }

    long logStart() {
        return positions.logStart();
    }

    long highWatermark() {
        return positions.highWatermark();
    }

    /** Leader epoch in which the high watermark was learned. */
    long watermarkEpoch() {
        return positions.watermarkEpoch();
    }

    long logEnd() {
        return ends.requested();
    }

    long writtenEnd() {
        return ends.written();
    }

    long durableEnd() {
        return ends.durable();
    }

    /** Checksum of the last batch; 0 if none was appended since the log was opened or truncated. */
    int lastAppendedCrc() {
        return lastAppendedCrc;
    }

    long lastAppendTimeMillis() {
        return lastAppendTimeMillis;
    }

    long chain() {
        return chain;
    }

    /**
     * The append time of a new batch: the clock, or the time of the last batch if that is later. A last batch more than
     * an hour ahead of the clock is ignored: otherwise one wrong clock would set the time of all later batches.
     */
    long appendTime(long wallMillis) {
        return lastAppendTimeMillis - wallMillis > FOLLOWED_MILLIS
                ? wallMillis
                : Math.max(wallMillis, lastAppendTimeMillis);
    }
}
