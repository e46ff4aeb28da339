package io.thalweg.broker.runtime.partition;

import io.thalweg.broker.compaction.LogLayout;
import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.NotCached;
import io.thalweg.broker.record.CompactionRecords;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.CommittedFiles;
import io.thalweg.broker.runtime.access.EpochEnd;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.broker.runtime.access.ReadMode;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.remote.RemoteLog;
import io.thalweg.broker.runtime.remote.RemoteReads;
import io.thalweg.broker.runtime.remote.TierEstimates;
import io.thalweg.broker.runtime.tail.PartitionTail;
import io.thalweg.broker.runtime.tail.TailSlice;
import io.thalweg.broker.tier.TierExpiry;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.broker.transaction.partition.TransactionFilter;
import io.thalweg.metadata.model.BrokerId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads a partition for consumers, from any thread. Returns only committed records, and only while this broker is the
 * leader or, if the mode allows it, a follower that serves. A leader removes records below its high watermark only by
 * advancing the log start, so such a read stays valid within one leader epoch. The same holds for a follower within one
 * match. Both are checked again after each read, in case they were lost and regained during the read.
 *
 * <p>A follower never reports an offset as out of range. It sends the consumer to the leader instead.
 */
public final class PartitionReader {
    private final HostedName name;
    private final PartitionEnvironment environment;
    private final PartitionTail tail;
    private final Supplier<Published> source;
    private final MetadataTrim trim;

    private volatile @Nullable CopyHoles holes;

    PartitionReader(
            HostedName name,
            PartitionEnvironment environment,
            PartitionTail tail,
            Supplier<Published> source,
            MetadataTrim trim) {
        this.name = name;
        this.environment = environment;
        this.tail = tail;
        this.source = source;
        this.trim = trim;
    }

    /** As {@code PartitionAccess.read}, in {@link ReadMode#COMMITTED}. */
    public Outcome<CommittedBatches> read(
            long offset, OptionalLong positionEpoch, int maxBytes, IntFunction<ByteBuffer> memory) {
        return read(offset, positionEpoch, maxBytes, memory, ReadMode.COMMITTED);
    }

    /** As {@code PartitionAccess.read}. */
    public Outcome<CommittedBatches> read(
            long offset, OptionalLong positionEpoch, int maxBytes, IntFunction<ByteBuffer> memory, ReadMode mode) {
        Published now = source.get();
        Outcome<CommittedBatches> outcome;
        try {
            outcome = read(now, new Request(offset, positionEpoch, maxBytes, mode), memory);
        } catch (NotCached miss) {
            return new Outcome.Refused<>(environment.watchers().wakeAfter(miss, name.id()));
        }
        if (now.leading()) {
            return outcome;
        }
        if (outcome instanceof Outcome.Found<CommittedBatches> found) {
            environment.listener().servedAsFollower(found.value().bytes());
        } else if (outcome instanceof Outcome.Refused<CommittedBatches> refused
                && refused.refusal() instanceof Refusal.OffsetOutOfRange) {
            return new Outcome.Refused<>(new Refusal.ByReplica(now.notLeader()));
        }
        return outcome;
    }

    public boolean isLeading() {
        return source.get().leading();
    }

    /** As {@code PartitionAccess.followerPositions}, without the conditions on the image. */
    public Outcome<PartitionPositions> followerPositions(long offset) {
        Published now = source.get();
        return servesAsFollower(now, offset)
                ? new Outcome.Found<>(now.positions(name.id(), false))
                : new Outcome.Refused<>(new Refusal.ByReplica(now.notLeader()));
    }

    /** Without a lease, a follower may have left the holder set without knowing it. */
    private boolean servesAsFollower(Published now, long offset) {
        return now.serving().serves()
                && offset >= now.layout().localStart()
                && offset <= now.positions().logEnd()
                && leased();
    }

    /**
     * Whether this broker leads and expects a follower to serve an offset. A leader without a lease does not, because
     * the followers probably have none either.
     */
    public boolean mayRedirect(BrokerId follower, long offset) {
        Published now = source.get();
        Long followerStart = now.serving().followerStarts().get(follower);
        return followerStart != null
                && now.leading()
                && now.positions().servesLatest()
                && offset >= now.layout().localStart()
                && offset <= now.positions().highWatermark()
                && followerStart <= Math.max(offset, now.layout().storedStart())
                && leased();
    }

    /** The offset below which replication has asked for a release of the uploaded records. */
    public long requestedStart() {
        return source.get().positions().requestedStart();
    }

    private record Request(long offset, OptionalLong positionEpoch, int maxBytes, ReadMode mode) {}

    private Outcome<CommittedBatches> read(Published before, Request request, IntFunction<ByteBuffer> memory) {
        long offset = request.offset();
        boolean asFollower = request.mode().allowsFollower() && servesAsFollower(before, offset);
        Refusal refusal = before.leading() || asFollower
                ? refusal(before, offset, request.positionEpoch())
                : new Refusal.ByReplica(before.notLeader());
        if (refusal == null && needsTierToValidate(before, offset, request.positionEpoch())) {
            refusal = tierRefusal(before, offset, request.positionEpoch().getAsLong());
        }
        if (refusal != null) {
            return new Outcome.Refused<>(refusal);
        }
        long end = request.mode().committed()
                ? logOf(before).stableEnd()
                : before.positions().highWatermark();
        if (offset >= end) {
            return new Outcome.Found<>(data(before, List.of(), offset));
        }
        if (before.layout().isInTier(offset)) {
            return fromTier(before, request, Math.min(end, before.layout().storedStart()), memory);
        }
        TailSlice recent = recent(before.layout(), offset, end, request.maxBytes());
        CommittedBatches stored = recent != null
                ? data(before, recent.batches(), recent.nextOffset())
                : fromStore(before, offset, end, request.maxBytes(), memory);
        environment.listener().read(recent != null, stored.bytes());
        CommittedBatches visible = visible(before, request, stored);
        Published after = source.get();
        if (!stillServes(before, after, asFollower)) {
            return new Outcome.Refused<>(new Refusal.ByReplica(after.notLeader()));
        }
        boolean empty = stored.batches().isEmpty();
        if (!empty && !mayHaveMissedAborts(before, after, offset)) {
            return new Outcome.Found<>(visible == null ? stored : recent == null ? into(memory, visible) : visible);
        }
        if (empty && !wasCleaned(before, after)) {
            // A release reaches the store before it is published.
            boolean released = after.leading()
                    && offset >= after.layout().logStart()
                    && offset < after.layout().tierEnd();
            return released
                    ? fromTier(after, request, Math.min(end, after.layout().tierEnd()), memory)
                    : emptyBelow(after, offset);
        }
        Outcome<CommittedBatches> again = read(after, request, ByteBuffer::allocate);
        return again instanceof Outcome.Found<CommittedBatches> data
                ? new Outcome.Found<>(into(memory, data.value()))
                : again;
    }

    /** The epoch history ends at the stored start. A read from there needs the bucket only across a recovery. */
    private static boolean needsTierToValidate(Published now, long offset, OptionalLong positionEpoch) {
        LogLayout layout = now.layout();
        return positionEpoch.isPresent()
                && offset > layout.logStart()
                && layout.isInTier(offset - 1)
                && (layout.isInTier(offset) || now.epochs().mayHaveLost(offset, positionEpoch.getAsLong()));
    }

    private @Nullable Refusal tierRefusal(Published now, long offset, long positionEpoch) {
        if (!now.leading()) {
            return new Refusal.ByReplica(now.notLeader());
        }
        long logStart = now.layout().logStart();
        Outcome<Boolean> other = environment.remote().isOtherHistory(remoteLog(now), offset, positionEpoch);
        if (other instanceof Outcome.Refused<Boolean> refused) {
            return refused.refusal();
        }
        return other instanceof Outcome.Found<Boolean> found && found.value()
                ? new Refusal.OffsetOutOfRange(offset, logStart, now.positions().highWatermark())
                : null;
    }

    /** Uploaded batches are final, so the leadership need not be checked again. */
    private Outcome<CommittedBatches> fromTier(
            Published now, Request request, long end, IntFunction<ByteBuffer> memory) {
        RemoteLog log = remoteLog(now);
        RemoteReads remote = environment.remote();
        return remote.read(log, request.offset(), end, request.maxBytes(), request.mode(), memory)
                .map(slice -> data(now, List.of(slice.batches()), slice.nextOffset())
                        .withMidBlock(slice.nextOffset() < end && remote.continuesBlock(log, slice)));
    }

    private RemoteLog remoteLog(Published now) {
        return new RemoteLog(
                name.uid(),
                name.text(),
                name.seed(),
                now.layout().tier(),
                () -> environment.watchers().wake(name.id()));
    }

    private static boolean stillServes(Published before, Published after, boolean asFollower) {
        boolean sameRole =
                asFollower ? after.serving().match() == before.serving().match() : after.leading();
        return sameRole && sameEpoch(before, after);
    }

    /** As {@code PartitionAccess.openFiles}. It leaves out transactions and marks, which may have to be rewritten. */
    public @Nullable CommittedFiles openFiles(long offset, OptionalLong positionEpoch, int maxBytes, ReadMode mode) {
        Published before = source.get();
        boolean asFollower = mode.allowsFollower() && servesAsFollower(before, offset);
        long end = mode.committed()
                ? logOf(before).stableEnd()
                : before.positions().highWatermark();
        if (!(before.leading() || asFollower)
                || offset >= end
                || before.layout().isInTier(offset)
                || needsTierToValidate(before, offset, positionEpoch)
                || refusal(before, offset, positionEpoch) != null
                || before.transactions().hasBatchesFrom(offset)
                || (mode.plain() && offset < before.layout().erasures().markEnd())
                || tail.read(offset, end, 1) != null) {
            return null;
        }
        BatchFiles files = logOf(before).openFiles(offset, end, maxBytes);
        if (files == null) {
            return null;
        }
        if (!stillServes(before, source.get(), asFollower)) {
            files.close();
            return null;
        }
        environment.listener().read(false, files.bytes());
        if (asFollower) {
            environment.listener().servedAsFollower(files.bytes());
        }
        return new CommittedFiles(files, data(before, List.of(), files.nextOffset()));
    }

    /** The batches as the reader may see them, in new memory; null if it may see them as stored. */
    private @Nullable CommittedBatches visible(Published now, Request request, CommittedBatches stored) {
        ReadMode mode = request.mode();
        if ((!mode.hidesAborted() && !mode.plain()) || !now.transactions().hasBatchesFrom(request.offset())) {
            return null;
        }
        ByteBuffer filtered = new TransactionFilter(now.transactions(), name.seed(), mode.hidesAborted(), mode.plain())
                .apply(stored.batches());
        return filtered == null ? null : stored.with(List.of(filtered), stored.nextOffset());
    }

    /** The record of an abort is removed once the stored start has passed it, perhaps in the middle of a read. */
    private static boolean mayHaveMissedAborts(Published before, Published after, long offset) {
        long start = after.layout().storedStart();
        return start > offset
                && start > before.layout().storedStart()
                && before.transactions().hasBatchesFrom(offset);
    }

    /** The attempt before may have asked for the caller's memory, and then the data must be there. */
    private static CommittedBatches into(IntFunction<ByteBuffer> memory, CommittedBatches data) {
        ByteBuffer target = memory.apply(data.bytes());
        data.batches().forEach(batches -> target.put(batches.duplicate()));
        return data.with(List.of(target.flip()), data.nextOffset());
    }

    /** What the tail has from an offset up to the first withheld batch; null if that is nothing. */
    private @Nullable TailSlice recent(LogLayout layout, long offset, long end, int maxBytes) {
        TailSlice slice = layout.isInCleanSection(offset) ? null : tail.read(offset, end, maxBytes);
        if (slice == null || offset >= layout.withheldEnd()) {
            return slice;
        }
        for (int index = 0; index < slice.batches().size(); index++) {
            RecordBatch batch = RecordBatch.wrap(slice.batches().get(index));
            if (CompactionRecords.isWithheld(batch)) {
                return index == 0 ? null : new TailSlice(slice.batches().subList(0, index), batch.baseOffset());
            }
        }
        return slice;
    }

    /** As {@code PartitionAccess.offsetForTime}. */
    public Outcome<Long> offsetForTime(long timeMillis) {
        Published now = source.get();
        if (!now.leading()) {
            return new Outcome.Refused<>(new Refusal.ByReplica(now.notLeader()));
        }
        long end = now.positions().highWatermark();
        if (!now.positions().servesLatest()) {
            return new Outcome.Refused<>(new Refusal.OffsetNotYetAvailable(end, end));
        }
        Outcome<Long> offset = offsetForTime(now, timeMillis);
        Published after = source.get();
        boolean moved = wasCleaned(now, after)
                || after.layout().tierEnd() != now.layout().tierEnd();
        return moved ? offsetForTime(timeMillis) : offset;
    }

    /** The store can drop batches below the tier end at any time, so a search there counts only if they are left. */
    private Outcome<Long> offsetForTime(Published now, long timeMillis) {
        LogLayout layout = now.layout();
        long start = layout.logStart();
        long end = layout.highWatermark();
        if (!layout.isInTier(start)) {
            long offset = logOf(now).offsetForTime(timeMillis);
            if (!layout.hasTier()
                    || !environment.store().read(now.log(), start, end, 1).isEmpty()) {
                return new Outcome.Found<>(offset);
            }
        }
        return environment
                .remote()
                .offsetForTime(remoteLog(now), timeMillis, start)
                .map(found -> Math.min(
                        end,
                        found.orElseGet(() ->
                                environment.store().offsetForTime(now.log(), timeMillis, layout.tierEnd(), end))));
    }

    /** As {@code PartitionAccess.epochBefore}. */
    public OptionalLong epochBefore(long offset) {
        Published now = source.get();
        long epoch = offset > now.layout().cut() || now.layout().hasTier()
                ? now.epochs().epochAt(offset - 1)
                : EpochHistory.UNKNOWN;
        return epoch == EpochHistory.UNKNOWN ? OptionalLong.empty() : OptionalLong.of(epoch);
    }

    /** As {@link CommittedBatches#expiredEnd}, for a read from this offset of a topic that is not compacted. */
    public long expiredEnd(long offset) {
        Published now = source.get();
        long inTier = TierExpiry.mergedEnd(now.layout().tier());
        return offset < inTier ? inTier : logOf(now).expiredEnd(offset);
    }

    /** The log as clients see it now. */
    public LogicalLog log() {
        return logOf(source.get());
    }

    private LogicalLog logOf(Published now) {
        return new LogicalLog(environment.store(), now.log(), now.layout(), now.transactions());
    }

    /** Then what was read in between may lack what has moved to the newer clean section. */
    private static boolean wasCleaned(Published before, Published after) {
        return !Objects.equals(before.layout().cleanSection(), after.layout().cleanSection());
    }

    /** As {@code PartitionAccess.recordsFrom}. */
    public OptionalLong recordsFrom(long offset, boolean compactedTopic) {
        Published now = source.get();
        if (!now.leading() || !now.positions().knowsEnd()) {
            return OptionalLong.empty();
        }
        long epoch = now.positions().leaderEpoch().value();
        CopyHoles known = holes;
        if (known == null || known.leaderEpoch() != epoch) {
            known = new CopyHoles(epoch);
            holes = known;
        }
        return OptionalLong.of(RecordCount.from(offset, logOf(now), now.epochs(), known, compactedTopic));
    }

    /** As {@code PartitionAccess.openTransactions}. */
    public List<OpenTransaction> openTransactions() {
        return source.get().transactions().open();
    }

    /** As {@code PartitionAccess.sizeBytes}. */
    public long sizeBytes() {
        return environment.store().sizeBytes(source.get().log());
    }

    /** As {@code PartitionAccess.totalBytes}. */
    public long totalBytes() {
        LogLayout layout = layout();
        return sizeBytes()
                + TierEstimates.bytesFrom(layout.tier(), layout.logStart())
                - TierEstimates.bytesFrom(layout.tier(), layout.localStart());
    }

    public LogLayout layout() {
        return source.get().layout();
    }

    /** As {@code PartitionAccess.endOfEpoch}. */
    public Outcome<EpochEnd> endOfEpoch(long epoch) {
        Published now = source.get();
        if (!now.leading()) {
            return new Outcome.Refused<>(new Refusal.ByReplica(now.notLeader()));
        }
        EpochEnd local = now.epochs().endOf(epoch, now.positions().logEnd());
        return now.layout().hasTier()
                        && local.offset() <= now.layout().tierEnd()
                        && now.epochs().mayEndEarlier(epoch)
                ? environment.remote().endOfEpoch(remoteLog(now), epoch, local.offset())
                : new Outcome.Found<>(local);
    }

    /** Where the replica stands. */
    public PartitionPositions positions() {
        Published now = source.get();
        return now.positions(name.id(), leased());
    }

    private CommittedBatches fromStore(
            Published now, long offset, long end, int maxBytes, IntFunction<ByteBuffer> memory) {
        LogSlice slice = logOf(now).readCached(offset, end, maxBytes, memory);
        if (slice.isWithheld()) {
            RecordBatch gap = CopiedBatches.gap(slice.baseOffset(), slice.nextOffset(), name.seed());
            gap.stamp(slice.baseOffset(), Math.max(0, now.epochs().epochAt(slice.baseOffset())), 0);
            return data(now, List.of(gap.bytes()), gap.nextOffset());
        }
        return data(now, slice.isEmpty() ? List.of() : List.of(slice.batches()), slice.nextOffset());
    }

    private static CommittedBatches data(Published now, List<ByteBuffer> batches, long nextOffset) {
        long highWatermark = now.positions().highWatermark();
        return new CommittedBatches(
                batches,
                nextOffset,
                highWatermark,
                now.layout().logStart(),
                now.positions().leaderEpoch().value(),
                Math.max(now.layout().logStart(), now.transactions().stableUpTo(highWatermark)),
                now.transactions().open(),
                false,
                0,
                !now.leading() || now.positions().knowsEnd());
    }

    /** Nothing was found below the high watermark: the log start went by. */
    private Outcome<CommittedBatches> emptyBelow(Published after, long offset) {
        return new Outcome.Refused<>(new Refusal.OffsetOutOfRange(
                offset, after.layout().logStart(), after.positions().highWatermark(), trim.deliberate()));
    }

    private @Nullable Refusal refusal(Published now, long offset, OptionalLong positionEpoch) {
        long logStart = now.layout().logStart();
        long highWatermark = now.positions().highWatermark();
        boolean ahead = positionEpoch.isPresent()
                && positionEpoch.getAsLong() > now.positions().leaderEpoch().value();
        if (ahead && !now.leading()) {
            return new Refusal.ByReplica(now.notLeader());
        }
        if (offset < logStart || (!ahead && beyondEveryLog(now, offset))) {
            return new Refusal.OffsetOutOfRange(offset, logStart, highWatermark, trim.deliberate());
        }
        if (offset > highWatermark || ahead) {
            return new Refusal.OffsetNotYetAvailable(offset, highWatermark);
        }
        long epoch = now.epochs().epochAt(offset - 1);
        boolean otherHistory = positionEpoch.isPresent()
                && offset > Math.max(logStart, now.layout().cut())
                && epoch != EpochHistory.UNKNOWN
                && epoch != positionEpoch.getAsLong();
        return otherHistory ? new Refusal.OffsetOutOfRange(offset, logStart, highWatermark) : null;
    }

    /** Only who surely leads may say so: a newer leader's log may be longer. */
    private boolean beyondEveryLog(Published now, long offset) {
        return offset > now.positions().logEnd() && now.positions().servesLatest() && leased();
    }

    /** To be asked after the positions were looked at. */
    private boolean leased() {
        return environment.lease().get() == LeaseState.HELD;
    }

    private static boolean sameEpoch(Published before, Published after) {
        return before.positions().leaderEpoch().equals(after.positions().leaderEpoch());
    }
}
