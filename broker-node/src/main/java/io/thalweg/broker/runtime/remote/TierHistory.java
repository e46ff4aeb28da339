package io.thalweg.broker.runtime.remote;

import io.thalweg.broker.producer.ProducerRows;
import io.thalweg.broker.producer.RebuiltProducers;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.runtime.access.EpochEnd;
import io.thalweg.broker.tier.SegmentProducers;
import io.thalweg.broker.tier.TierBlock;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierLog;
import io.thalweg.metadata.model.TierSegment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Derives from the uploaded batches what a replica knows only of its local log. The methods wait for the bucket. */
final class TierHistory {
    /** Three times the longest default delivery timeout of the supported clients. */
    private static final long PRODUCER_WINDOW_MILLIS = TimeUnit.MINUTES.toMillis(15);

    /** The partition is unavailable while these bytes are read. */
    private static final long PRODUCER_WINDOW_BYTES = 256L << 20;

    private TierHistory() {}

    /**
     * Finds the end of an epoch by a binary search over the blocks below an offset, at most the tier end. Lost blocks
     * count toward the epoch before them, so that no valid position appears truncated.
     */
    static EpochEnd endOfEpoch(TierLog log, long epoch, long below) {
        long found = epoch;
        long end = below;
        long low = log.root().startOffset();
        long high = below;
        while (low < high) {
            long middle = low + (high - low) / 2;
            ByteBuffer block = firstIntactBlock(log, middle, high);
            if (block == null) {
                high = middle;
                continue;
            }
            for (RecordBatch batch : RecordBatches.of(block)) {
                if (batch.leaderEpoch() > epoch) {
                    end = batch.baseOffset();
                    high = Math.min(middle, end);
                    break;
                }
                found = batch.leaderEpoch();
                low = batch.nextOffset();
            }
        }
        return new EpochEnd(found, end);
    }

    private static @Nullable ByteBuffer firstIntactBlock(TierLog log, long from, long to) {
        for (long offset = from; offset < to; ) {
            TierSegment segment = log.segmentAt(offset);
            long next = segment.nextOffset();
            try {
                TierBlock block = log.parts().index(segment).blockAt(offset);
                next = block.nextOffset();
                return log.parts().block(segment, block);
            } catch (TierFailure failure) {
                requireDamage(failure);
                offset = next;
            }
        }
        return null;
    }

    /**
     * The producers at the tier end. If the last segment's table is missing or began only recently, as after an upgrade
     * from 0.4.0, they are derived from the newest batches.
     *
     * @param partial first receives the state from the last segment alone, in case the others take too long
     */
    static ProducerRows producers(TierLog log, Consumer<ProducerRows> partial) {
        TierSegment last = log.root().last();
        SegmentProducers stored = log.parts().producersAtEnd(log.root());
        if (last == null) {
            return stored == null ? ProducerRows.NONE : stored.table().rows();
        }
        ProducerRows ofLast = stored == null
                ? producersIn(log, List.of(last))
                : stored.table().rows();
        long covered = stored == null ? last.baseOffset() : stored.fromOffset();
        if (covered <= log.root().startOffset()) {
            return ofLast;
        }
        partial.accept(ofLast);
        Deque<TierSegment> segments = newestSegments(log);
        return covered <= segments.getFirst().baseOffset() ? ofLast : producersIn(log, segments);
    }

    private static ProducerRows producersIn(TierLog log, Iterable<TierSegment> segments) {
        var producers = new RebuiltProducers();
        for (TierSegment segment : segments) {
            try {
                for (TierBlock block : log.parts().index(segment).blocks()) {
                    RecordBatches.of(log.parts().block(segment, block)).forEach(producers::add);
                }
            } catch (TierFailure failure) {
                requireDamage(failure);
                // The sequences so far may be outdated.
                producers = new RebuiltProducers();
            }
        }
        return producers.rows();
    }

    private static Deque<TierSegment> newestSegments(TierLog log) {
        TierSegment last = Objects.requireNonNull(log.root().last());
        Deque<TierSegment> segments = new ArrayDeque<>(List.of(last));
        try {
            while (segments.getFirst().baseOffset() > log.root().startOffset()) {
                TierSegment earlier = log.segmentAt(segments.getFirst().baseOffset() - 1);
                if (last.totals().bytesEnd() - earlier.totals().bytesEnd() >= PRODUCER_WINDOW_BYTES
                        || last.times().maxAppendMillis() - earlier.times().maxAppendMillis()
                                > PRODUCER_WINDOW_MILLIS) {
                    break;
                }
                segments.addFirst(earlier);
            }
        } catch (TierFailure failure) {
            requireDamage(failure);
        }
        return segments;
    }

    private static void requireDamage(TierFailure failure) {
        if (!failure.isDamage()) {
            throw failure;
        }
    }
}
