package io.thalweg.broker.share;

import io.thalweg.broker.record.KeyHash;
import io.thalweg.broker.share.UnfinishedRange.State;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one share group in one partition: a read position, and the unfinished records below it. A record
 * is available when it is due, is not locked, and no earlier record of its key is unfinished. Not thread-safe.
 *
 * <p>The partition's leader drives it:
 *
 * <ol>
 *   <li><b>Read.</b> While {@link #wantsRecords}, pass the committed records from {@link #readPosition} to {@link
 *       #addRange} or {@link #addRecord}, and everything else to {@link #skipTo}.
 *   <li><b>Deliver.</b> {@link #peek}, read the content, {@link #acquire}, wait for the ticket, {@link #deliver}. The
 *       leader must hold its lease when it sends the records.
 *   <li><b>Acknowledge.</b> {@link #acknowledge}, wait for the ticket, respond.
 *   <li><b>Write.</b> If {@link #needsWrite}, and otherwise once a second, send {@link #nextWrite}, and report {@link
 *       #writeStored} or {@link #writeFailed}. Discard this object if the write is fenced.
 *   <li><b>Give up.</b> {@link #takeDying}, append the dead letters, and report {@link #deadLettersWritten} or {@link
 *       #deadLettersFailed}.
 *   <li><b>Wait.</b> Call {@link #advance} after {@link #millisUntilNextEvent}.
 * </ol>
 *
 * <p>A <i>ticket</i> stands for all changes up to the moment when it was issued. Tickets increase, and are stored in
 * order; see {@link #isStored}. A method that takes the time first does what {@link #advance} does.
 */
public final class SharePartition {
    /**
     * How long after {@link #acquire} a grant with a ticket can be delivered. Inherited locks last this much longer.
     */
    public static final int RESERVATION_MILLIS = 5_000;

    private final long stateEpoch;
    private final long ownerEpoch;
    private final PartitionLimits limits;
    private final UnfinishedRanges ranges = new UnfinishedRanges();
    private final PageWrites writes;
    private final Failures failures;
    private final Locks locks;
    private final DeferredRecords deferred;
    private final Schedule schedule;
    private final ResetFilter resetFilter;
    private ShareSettings settings;
    private long readPosition;
    private boolean shardFull;
    private boolean memoryFull;
    private boolean held;

    /**
     * Restores a state that was taken over.
     *
     * @param startOffset where the group starts if the state has no read position; otherwise ignored
     * @throws ShareException with CORRUPT_BATCH if a page cannot be read
     */
    public SharePartition(ShareKey key, ShareState state, long startOffset, ShareTime now) {
        this(key, state, startOffset, now, PartitionLimits.DEFAULT);
    }

    public SharePartition(ShareKey key, ShareState state, long startOffset, ShareTime now, PartitionLimits limits) {
        this(key, state, startOffset, now, limits, new IndexSpace(new IndexSpace.HeapSegments()));
    }

    public SharePartition(
            ShareKey key, ShareState state, long startOffset, ShareTime now, PartitionLimits limits, IndexSpace space) {
        this.limits = limits;
        stateEpoch = state.stateEpoch();
        ownerEpoch = state.ownerEpoch();
        settings = state.settings();
        shardFull = state.shardFull();
        held = state.held();
        resetFilter = ResetFilter.of(state);
        readPosition = state.readPosition().orElse(startOffset);
        ShareTotals totals = SharePages.restore(state, ranges, now);
        deferred = new DeferredRecords(state, space, new KeyFilter(state, limits.maxUnfinished()));
        writes = new PageWrites(key, state, readPosition, ranges, deferred, totals, limits);
        failures = new Failures(ranges, writes, totals, settings);
        locks = new Locks(stateEpoch, ownerEpoch, ranges, writes, failures);
        schedule = new Schedule(deferred, ranges, writes, failures);
    }

    public Schedule schedule() {
        return schedule;
    }

    /** Turns deferred records that are due into ranges, until {@code wanted} records are available. */
    public void promote(int wanted, ShareTime now) {
        schedule.promote(Math.min(wanted, freeLocks()), maxUnfinished(), now);
    }

    public long stateEpoch() {
        return stateEpoch;
    }

    public long ownerEpoch() {
        return ownerEpoch;
    }

    /** Returns the settings that came with the state or with the last stored write. */
    public ShareSettings settings() {
        return settings;
    }

    /** Returns the offset from which records have not been added. */
    public long readPosition() {
        return readPosition;
    }

    /** Returns the lowest unfinished offset, or the read position if there is none. */
    public long startOffset() {
        return Math.min(ranges.startOffset(readPosition), deferred.next(0));
    }

    /** Returns the number of unfinished records below the read position, without the deferred ones. */
    public int unfinished() {
        return ranges.records();
    }

    /** Returns the number of locked records. */
    public int inFlight() {
        return ranges.count(State.RESERVED) + ranges.count(State.LOCKED);
    }

    /** Returns the number of records that wait for their dead letters. */
    public int dying() {
        return ranges.dying();
    }

    /** Returns an estimate of the heap that the unfinished records and the stored roles occupy. */
    public long estimatedBytes() {
        return ranges.estimatedBytes() + deferred.estimatedBytes() + settings.estimatedRoleBytes();
    }

    /** While the broker's memory for share groups is full, only a few records can be unfinished. */
    public void setMemoryFull(boolean full) {
        memoryFull = full;
    }

    /** Returns whether reading further could help to deliver {@code wanted} records. */
    public boolean wantsRecords(int wanted) {
        return ranges.availableRecords() < Math.min(wanted, freeLocks()) && room() > 0;
    }

    /** Returns how many records can be added. At 0, the read position waits. */
    public int room() {
        long counted = shardFull ? deferred.records() : (memoryFull ? deferred.blocks() : 0);
        return (int) Math.max(0, maxUnfinished() - counted - ranges.records());
    }

    private int maxUnfinished() {
        return shardFull || memoryFull ? limits.maxUnfinishedWhenFull() : limits.maxUnfinished();
    }

    /** Returns whether the records of a batch with this maximum timestamp must be passed to {@link #addRecord}. */
    public boolean mustUnpack(long maxTimestampMillis, ShareTime now) {
        return settings.orderedByKey()
                || readPosition < resetFilter.endOffset()
                || (settings.scheduled() && maxTimestampMillis > now.wallMillis());
    }

    /**
     * Adds consecutive records of a batch that need not be unpacked, as far as there is {@link #room}. Ignores offsets
     * below the read position, and skips those between the read position and {@code first}.
     *
     * @param appendMillis the append time of the batch
     * @return whether the read position has passed {@code last}
     */
    public boolean addRange(long first, long last, long appendMillis) {
        if (settings.orderedByKey()) {
            throw new IllegalStateException("Records that are ordered by key must be added with their keys");
        }
        long from = Math.max(first, readPosition);
        long end = from + Math.min(last - from + 1, room());
        while (from < end) {
            long to = Math.min(end - 1, SharePages.lastOffsetOfPage(from));
            ranges.addWaiting(new UnfinishedRange(from, to, appendMillis));
            from = to + 1;
            readPosition = from;
        }
        return readPosition > last;
    }

    /**
     * Adds one record if there is {@link #room}. Treats the read position as {@link #addRange} does.
     *
     * @param keyHash the result of {@link #hashKey}; ignored without order
     * @param timestampMillis the timestamp that a consumer sees
     * @param retainedUntilMillis when retention by age can remove the record; {@code Long.MAX_VALUE} if never
     * @return whether the read position has passed the record
     */
    public boolean addRecord(
            long offset,
            long keyHash,
            long timestampMillis,
            long appendMillis,
            long retainedUntilMillis,
            ShareTime now) {
        if (offset < readPosition || room() == 0 || schedule.awaitsKeys()) {
            return offset < readPosition;
        }
        readPosition = offset + 1;
        boolean early = settings.scheduled() && timestampMillis > now.wallMillis();
        long dueMillis =
                early || (settings.scheduled() && timestampMillis > appendMillis) ? timestampMillis : appendMillis;
        if (resetFilter.skips(offset, Math.max(timestampMillis, appendMillis))) {
            return true;
        }
        long hash = settings.orderedByKey() ? keyHash : KeyHash.NONE;
        DueRecord record = DueRecord.of(offset, hash, timestampMillis, appendMillis, now.wallMillis());
        if (schedule.defer(record, early, maxUnfinished(), now)) {
            return true;
        }
        UnfinishedRange range = new UnfinishedRange(offset, offset, dueMillis);
        range.keyHash = hash;
        range.appendMillis = appendMillis;
        if (!early) {
            ranges.addWaiting(range);
            return true;
        }
        range.state = State.SCHEDULED;
        range.deadline = dueMillis;
        ranges.add(range);
        if (timestampMillis > retainedUntilMillis && settings.deadLetterTopic() != null) {
            failures.giveUp(range, DyingRecord.Reason.DUE_AFTER_RETENTION, "");
        }
        return true;
    }

    /** Returns the hash for {@link #addRecord} of a key, or of no key. Does not modify the buffer. Thread-safe. */
    public static long hashKey(@Nullable ByteBuffer key) {
        return KeyHash.of(key);
    }

    /** Moves the read position forward past control batches, aborted records and gaps. */
    public void skipTo(long offset) {
        failures.missing(readPosition, offset - readPosition);
        readPosition = Math.max(readPosition, offset);
    }

    /**
     * Finishes the records that retention or a trim has removed, and counts them as expired. A locked record stays
     * until its lock ends. Call it before reading and delivering; it costs nothing if the offset is unchanged.
     */
    public void removeBelow(long logStartOffset) {
        long removed = deferred.next(0) < logStartOffset ? deferred.remove(0, logStartOffset - 1) : 0;
        failures.expireBelow(logStartOffset, removed + Math.max(0, logStartOffset - readPosition));
        skipTo(logStartOffset);
    }

    /** Makes {@link #rescue} apply to the records below this offset, which retention is about to remove. */
    public void rescueBelow(long offset) {
        failures.rescueBelow(offset);
    }

    /** Turns those that are available into dead letters, and returns whether any are left to read or finish. */
    public boolean rescue() {
        return failures.rescue(startOffset());
    }

    /** Finishes the records in a range that turn out not to exist, for example after compaction, even if locked. */
    public void removeMissing(long first, long last) {
        for (UnfinishedRange range : ranges.overlapping(first, last)) {
            failures.missing(first, ranges.remove(range, first, last));
        }
    }

    /**
     * Moves the read position back to the end of a log that has lost committed records in a forced recovery. Does
     * nothing if the read position is not beyond it. Never pass the high watermark, which can lag on a new leader.
     */
    public void rewindTo(long logEndOffset) {
        if (logEndOffset < readPosition) {
            removeMissing(logEndOffset, readPosition - 1);
            deferred.forgetKeys();
            deferred.remove(logEndOffset, readPosition - 1);
            readPosition = logEndOffset;
            writes.request();
        }
    }

    /** Returns how many records could be locked, as of the last call that took the time. */
    public int available() {
        return held ? 0 : Math.min(ranges.availableRecords(), freeLocks());
    }

    private int freeLocks() {
        return Math.max(0, settings.maxLocks() - inFlight());
    }

    /**
     * Returns the lowest available offsets, without locking them. Use one result for one request: a record that may
     * have killed its workers is returned alone, so that it does not take other records with it to the delivery limit.
     */
    public List<OffsetRange> peek(int maxRecords, ShareTime now) {
        advance(now);
        List<OffsetRange> found = new ArrayList<>();
        long left = held ? 0 : Math.min(maxRecords, freeLocks());
        for (UnfinishedRange range : ranges.available()) {
            if (left <= 0) {
                break;
            }
            if (failures.needsIsolation(range)) {
                return found.isEmpty() ? List.of(new OffsetRange(range.first, range.first)) : found;
            }
            long count = Math.min(left, range.count());
            left -= count;
            boolean adjacent = !found.isEmpty() && found.get(found.size() - 1).last() + 1 == range.first;
            long first = adjacent ? found.remove(found.size() - 1).first() : range.first;
            found.add(new OffsetRange(first, range.first + count - 1));
        }
        return found;
    }

    /**
     * Locks those records of the ranges that are available, up to the limit on locks. The ranges may be a stale,
     * shortened or extended result of {@link #peek}.
     *
     * @param wanted in offset order
     * @param member null for a native worker
     * @param lockMillis 0 for the group's setting
     */
    public LockGrant acquire(List<OffsetRange> wanted, @Nullable String member, int lockMillis, ShareTime now) {
        advance(now);
        int free = held ? 0 : freeLocks();
        return locks.acquire(wanted, free, member, lockMillis > 0 ? lockMillis : settings.lockMillis(), now);
    }

    /**
     * Starts the locks of a grant whose ticket is stored. Call it once, directly before the records are sent. If it is
     * not called within {@link #RESERVATION_MILLIS}, the records become available again, which is not a failure.
     *
     * @return the records to send: all those of a grant without a ticket, and otherwise those that are still reserved
     */
    public List<LockGrant.Locked> deliver(LockGrant grant, ShareTime now) {
        advance(now);
        return locks.deliver(grant, now);
    }

    /** The current locks will not count as failures if they expire, or if a Kafka consumer releases them. */
    public void excuseLocks() {
        ranges.in(State.LOCKED).forEach(range -> range.excused = true);
    }

    /** Applies outcomes. Any offsets and claims are safe to pass. */
    public AckResults acknowledge(List<Acknowledgement> acknowledgements, ShareTime now) {
        advance(now);
        List<AckResult> results = new ArrayList<>(acknowledgements.size());
        for (Acknowledgement acknowledgement : acknowledgements) {
            boolean undelivered =
                    deferred.next(Math.max(0, acknowledgement.firstOffset())) <= acknowledgement.lastOffset();
            results.add(
                    undelivered
                            ? AckResult.LOCK_LOST
                            : locks.acknowledge(acknowledgement, readPosition, settings, now));
        }
        // A repeated accept changes nothing, but the write of the first one may be unconfirmed. A renewal must prove
        // that no other owner has started the lock again, and a refusal that no other owner would apply the outcome.
        // Every result therefore waits for a write.
        return new AckResults(results, results.isEmpty() ? 0 : writes.request());
    }

    /**
     * Ends the locks of a member whose session has ended. As in Kafka, the deliveries count toward the limit.
     *
     * @param orderly if false, the records get a back-off, and the locks of records that are ordered by key run out
     * @return the ticket of the change; 0 if the member had no locks
     */
    public long releaseMember(String member, boolean orderly, ShareTime now) {
        advance(now);
        return locks.releaseMember(member, orderly, now) ? writes.request() : 0;
    }

    /**
     * Returns records whose dead letters must be written, in offset order. Each is returned once until it is reported
     * back; one that is missing from the log is reported with {@link #removeMissing}. Records that have failed before
     * come in smaller lists, and finally alone, so that one that the topic rejects does not hold up the others.
     */
    public List<DyingRecord> takeDying(int maxRecords, ShareTime now) {
        advance(now);
        return failures.takeDying(maxRecords);
    }

    /** Finishes records whose dead letters are acknowledged. */
    public void deadLettersWritten(List<DyingRecord> records) {
        failures.written(records);
    }

    /** Makes {@link #takeDying} return the records again after a back-off. */
    public void deadLettersFailed(List<DyingRecord> records, ShareTime now) {
        failures.notWritten(records, now);
    }

    /** Ends the locks and back-offs whose time is over, and makes scheduled records available that are due. */
    public void advance(ShareTime now) {
        locks.expire(now);
        ranges.wake(now);
        failures.retryDeadLetters(now);
    }

    /** Returns the time until {@link #advance} has something to do: at least 0, and {@code Long.MAX_VALUE} if never. */
    public long millisUntilNextEvent(ShareTime now) {
        return Math.min(ranges.millisUntilNextEvent(now), schedule.millisUntilDue(now));
    }

    /** Returns whether a change should be written without delay, and no write is in progress. */
    public boolean needsWrite() {
        return writes.isNeeded();
    }

    /** Returns whether everything is stored, including the changes that can wait for the periodic write. */
    public boolean isClean() {
        return writes.isClean(readPosition);
    }

    /**
     * Returns the next write, which is empty if nothing has changed. Its rows take about {@link
     * PartitionLimits#maxWriteBytes} at most; larger changes take several writes. Only one write may be in progress.
     */
    public ShareWrite nextWrite() {
        return writes.next(readPosition);
    }

    /** Confirms the write in progress, and applies the settings. A change of order fences the write instead. */
    public void writeStored(ShareWriteResult.Stored result) {
        writes.stored();
        settings = result.settings();
        shardFull = result.shardFull();
        held = result.held();
        if (shardFull) {
            deferred.filter().yieldSpace();
        }
        failures.apply(settings);
    }

    /** Reports that the write in progress may or may not be stored. The next write repeats it. */
    public void writeFailed() {
        writes.failed();
    }

    /** Returns a ticket for all changes so far, and makes a write necessary. */
    public long requestWrite() {
        return writes.request();
    }

    /**
     * Returns the ticket that stores where the group starts; 0 if that is stored. Even a response without records must
     * wait for it, or the next leader of a group that starts at the latest offset would skip records.
     */
    public long startTicket() {
        return writes.startTicket();
    }

    /** Returns whether the changes of a ticket are stored. True for 0. */
    public boolean isStored(long ticket) {
        return writes.isStored(ticket);
    }

    /**
     * Returns the progress. The totals of dead letters, dropped and expired records are stored, and count from the
     * group's start or last reset in this partition.
     *
     * @param unread the number of records from the read position on
     * @param firstUnreadMillis the append time of the first of them, if it is known
     */
    public ShareFigures figures(long unread, OptionalLong firstUnreadMillis, ShareTime now) {
        advance(now);
        long oldest = Math.min(ranges.earliestDueMillis(), firstUnreadMillis.orElse(Long.MAX_VALUE));
        oldest = Math.min(oldest, deferred.earliestMillis());
        ShareTotals totals = failures.totals();
        return new ShareFigures(
                startOffset(),
                ranges.records() + unread + deferred.records(),
                inFlight(),
                schedule.notDue(now) + ranges.count(State.SCHEDULED) + ranges.count(State.BACKING_OFF),
                oldest < now.wallMillis() ? now.wallMillis() - oldest : 0,
                totals.deadLetters,
                totals.dropped,
                totals.expired,
                unread > 0 && room() == 0);
    }

    /** Adds the failures and delays to what the leader knows. Visits all ranges. */
    public ShareDiagnosis diagnosis(long lastReceiveMillis, int waitingWorkers, String problem) {
        int attempts = ranges.maxFailures();
        String error = attempts == 0 ? "" : failures.lastError();
        return new ShareDiagnosis(
                attempts, error, lastReceiveMillis, waitingWorkers, problem, schedule.longestDelayMillis(), 0);
    }
}
