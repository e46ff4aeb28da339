package io.thalweg.broker.tier;

import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.log.StoredLog;
import io.thalweg.broker.record.ChainHash;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSegment;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds a root that a quorum loss has destroyed, from an earlier root and the later segments. Blocks, and throws
 * {@link TierFailure}.
 *
 * @param local the survivor's log of the partition
 */
record RootExtension(
        Partition partition,
        SegmentReader reader,
        LogStore logs,
        @Nullable StoredLog local) {

    /** Returns the partition with the longest tier that these objects complete. */
    Partition with(List<TierKeys.SegmentName> names) {
        List<TierSegment> newer = names.stream()
                .flatMap(name -> Stream.ofNullable(reader.listed().describe(name)))
                .sorted(Comparator.comparingLong(TierSegment::nextOffset)
                        .thenComparingLong(TierSegment::version)
                        .reversed())
                .toList();
        for (TierSegment last : newer) {
            if (last.nextOffset() <= partition.tier().endOffset()) {
                break;
            }
            try {
                TierSegment first = firstBefore(last, newer);
                OptionalLong chain =
                        endChain(new TierLog(new TierRoot(last.version(), last.nextOffset(), 0, first, last), reader));
                if (chain.isPresent()) {
                    return partition.tiered(
                            new TierRoot(
                                    last.version(),
                                    last.nextOffset(),
                                    chain.getAsLong(),
                                    first,
                                    last,
                                    partition.tier().inheritance()),
                            first.baseOffset());
                }
            } catch (DamagedSegment ignored) {
                // Segments are uploaded in parallel, so an interrupted upload can lack a predecessor.
            }
        }
        return partition;
    }

    /** A directory omits the segments that had expired when it was written, and can omit the first of its root. */
    private TierSegment firstBefore(TierSegment last, List<TierSegment> newer) {
        TierRoot old = partition.tier();
        long from = old.first() == null ? old.endOffset() : old.first().nextOffset();
        TierSegment oldest = last;
        TierDirectory directory = reader.directory(last).above(from);
        if (!directory.pages().isEmpty()) {
            oldest = directory.pages().get(0).last();
            directory = reader.directory(oldest).above(from);
        }
        oldest = directory.segments().isEmpty() ? oldest : directory.segments().get(0);
        long base = oldest.baseOffset();
        Stream<TierSegment> known = old.startOffset() < base && base <= old.endOffset()
                ? Stream.of(new TierLog(old, reader).segmentAt(base - 1))
                : Stream.empty();
        Stream<TierSegment> uploaded = base > from ? newer.stream() : Stream.empty();
        return Stream.concat(uploaded, known)
                .filter(each -> each.nextOffset() == base && each.version() <= last.version())
                .findFirst()
                .orElse(oldest);
    }

    /** Reads the added batches. Empty if they are not the committed ones. */
    private OptionalLong endChain(TierLog log) {
        long offset = partition.tier().endOffset();
        OptionalLong chain = OptionalLong.of(partition.tier().endChain());
        for (TierSegment segment : log.segmentsFrom(offset)) {
            // A merged segment has gaps in place of the original batches.
            for (TierBlock block : JobSegment.isMerged(segment)
                    ? List.<TierBlock>of()
                    : reader.index(segment).blocks()) {
                for (RecordBatch batch : RecordBatches.of(reader.block(segment, block))) {
                    if (batch.nextOffset() <= offset) {
                        continue;
                    }
                    chain = chain.isPresent() && batch.baseOffset() == offset
                            ? after(batch, chain)
                            : localChainAfter(batch);
                    offset = batch.nextOffset();

                    if (wasGivenUp(batch) || (isCommittedLocally(offset) && !chain.equals(localChain(offset)))) {
                        return OptionalLong.empty();
                    }
                }
            }
        }
        // If neither the root nor the log leads to these batches, the leader restarts at their end, with any hash.
        long end = log.root().endOffset();
        return OptionalLong.of((offset == end ? chain : localChain(end)).orElse(ChainHash.EMPTY));
    }

    /** Whether a recovery of the partition has elected a log without the batch, and has reused its offsets. */
    private boolean wasGivenUp(RecordBatch batch) {
        return partition.recoveries().stream()
                .filter(recovery -> recovery.epoch() > batch.leaderEpoch())
                .flatMap(recovery -> recovery.evidence().stream()
                        .filter(each -> each.broker().id().equals(recovery.leader())))
                .anyMatch(winner -> winner.logEnd() < batch.nextOffset()
                        || (!winner.incomplete() && winner.lastEpoch() < batch.leaderEpoch()));
    }

    /** A watermark from before the partition's last recovery proves nothing. */
    private boolean isCommittedLocally(long offset) {
        return local != null
                && local.damage() == null
                && local.state().logStart() <= offset
                && offset <= local.state().highWatermark()
                && (partition.awaitsRecovery() || local.state().watermarkEpoch() >= partition.recoveryEpoch());
    }

    private OptionalLong localChain(long offset) {
        return local != null && local.damage() == null ? logs.chainAt(local.id(), offset) : OptionalLong.empty();
    }

    /** Empty unless the local log has the batch, or starts just after it. */
    private OptionalLong localChainAfter(RecordBatch batch) {
        OptionalLong before = localChain(batch.baseOffset());
        OptionalLong stored = localChain(batch.nextOffset());
        boolean startsAfter = local != null && local.state().logStart() == batch.nextOffset();
        return startsAfter || after(batch, before).equals(stored) ? stored : OptionalLong.empty();
    }

    private static OptionalLong after(RecordBatch batch, OptionalLong before) {
        return before.isEmpty()
                ? before
                : OptionalLong.of(ChainHash.next(
                        before.getAsLong(),
                        batch.crc(),
                        batch.baseOffset(),
                        batch.leaderEpoch(),
                        batch.appendTimeMillis()));
    }
}
