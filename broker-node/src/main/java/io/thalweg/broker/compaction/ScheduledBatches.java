package io.thalweg.broker.compaction;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import java.util.function.Consumer;

/**
 * The batches that retention would delete although their timestamps are later than their appends, and have not expired.
 * They may hold scheduled jobs. A log has no holes, so keeping one keeps all later batches.
 * Reads the index, and the expired parts of a clean section.
 */
public final class ScheduledBatches {
    /** A smaller difference between a timestamp and its append time is taken for one between two clocks. */
    private static final long MIN_DELAY_MILLIS = 1_000;

    private final LogicalLog log;
    private final RetentionLimits limits;
    private final RetentionWish wish;
    private long expiredBytes;
    private long scheduledEnd;

    /** @param losesJobs whether the wish still deletes a scheduled batch that a queue has not passed */
    public record Kept(RetentionWish wish, boolean losesJobs) {}

    public ScheduledBatches(LogicalLog log, RetentionLimits limits, RetentionWish wish) {
        this.log = log;
        this.limits = limits;
        this.wish = wish;
        visit(batch -> {
            expiredBytes += batch.length();
            scheduledEnd = isScheduled(batch) ? batch.nextOffset() : scheduledEnd;
        });
    }

    public boolean isEmpty() {
        return scheduledEnd == 0;
    }

    /**
     * Limits the wish to the batches below the first unfinished job. That job need not be scheduled itself, because it
     * may have waited for a scheduled job of its key. The last scheduled batch stays with such jobs, so that the next
     * pass keeps them too.
     *
     * @param maxBytes the most that may stay beyond the retention; nothing stays unless this reaches a scheduled batch
     */
    public Kept keepFrom(long unfinishedOffset, long maxBytes) {
        var search = new Consumer<BatchOutline>() {
            long bytesLeft = expiredBytes;
            long deletedEnd;
            long start = wish.logStart();
            boolean losesJobs;

            @Override
            public void accept(BatchOutline batch) {
                boolean needed = batch.nextOffset() > unfinishedOffset;
                boolean precedesJobs = batch.nextOffset() == scheduledEnd && unfinishedOffset < wish.logStart();
                if (bytesLeft > maxBytes) {
                    deletedEnd = batch.nextOffset();
                    losesJobs |= needed && isScheduled(batch);
                } else if ((needed || precedesJobs) && deletedEnd < scheduledEnd) {
                    start = Math.min(start, batch.baseOffset());
                }
                bytesLeft -= batch.length();
            }
        };
        visit(search);
        return new Kept(search.start < wish.logStart() ? RetentionWish.at(log, search.start) : wish, search.losesJobs);
    }

    private boolean isScheduled(BatchOutline batch) {
        return batch.maxCreateTimeMillis() > batch.appendTimeMillis() + MIN_DELAY_MILLIS
                && batch.maxCreateTimeMillis() >= limits.appendedBeforeMillis();
    }

    private void visit(Consumer<BatchOutline> visitor) {
        long from = log.layout().logStart();
        for (Part part : log.directory().partsFrom(from)) {
            if (part.firstOffset() >= wish.logStart()) {
                return;
            }
            for (RecordBatch batch : RecordBatches.of(log.batchesOf(part))) {
                if (batch.nextOffset() > from && batch.baseOffset() < wish.logStart()) {
                    visitor.accept(new BatchOutline(
                            batch.baseOffset(),
                            batch.nextOffset(),
                            batch.length(),
                            batch.appendTimeMillis(),
                            batch.maxCreateTimeMillis(),
                            false));
                }
            }
        }
        log.outline(from, batch -> {
            boolean expired = batch.baseOffset() < wish.logStart();
            if (expired && !batch.withheld()) {
                visitor.accept(batch);
            }
            return expired;
        });
    }
}
