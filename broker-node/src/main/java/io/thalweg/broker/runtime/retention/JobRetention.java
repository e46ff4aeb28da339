package io.thalweg.broker.runtime.retention;

import io.thalweg.broker.compaction.LogicalLog;
import io.thalweg.broker.compaction.RetentionWish;
import io.thalweg.broker.compaction.ScheduledBatches;
import io.thalweg.broker.log.RetentionLimits;
import io.thalweg.metadata.model.PartitionId;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps scheduled jobs beyond their topic's retention, during one pass. Producers cannot send a job that is known to
 * expire, but a queue may be newer than its jobs, and nobody knows in advance when a size limit will reach a job.
 */
final class JobRetention {
    /** For each partition, so that a distant job does not keep a busy log. */
    static final long MAX_KEPT_BYTES = 64 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(JobRetention.class);

    private final Supplier<ToLongFunction<PartitionId>> queues;
    private @Nullable ToLongFunction<PartitionId> unfinishedOffsets;

    /**
     * @param queues returns the lowest offset of each partition that a scheduled queue may need. It waits for the
     *     coordinators, so it is called at most once, and only if a scheduled batch is about to expire
     */
    JobRetention(Supplier<ToLongFunction<PartitionId>> queues) {
        this.queues = queues;
    }

    RetentionWish limit(
            PartitionId partition, String name, LogicalLog log, RetentionLimits limits, RetentionWish wish) {
        if (wish.logStart() <= log.layout().logStart() || log.layout().hasTier()) {
            return wish;
        }
        var scheduled = new ScheduledBatches(log, limits, wish);
        if (scheduled.isEmpty()) {
            return wish;
        }
        if (unfinishedOffsets == null) {
            unfinishedOffsets = queues.get();
        }
        ScheduledBatches.Kept kept = scheduled.keepFrom(unfinishedOffsets.applyAsLong(partition), MAX_KEPT_BYTES);
        if (kept.losesJobs()) {
            LOG.warn(
                    "Retention deletes scheduled records of partition {} that a queue may not have finished, because"
                            + " they would keep over {} MiB of expired records. Raise the topic's retention.",
                    name,
                    MAX_KEPT_BYTES >> 20);
        }
        return kept.wish();
    }
}
